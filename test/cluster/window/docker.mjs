/** The Docker of the user's computer. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';

const WRAPPER = `#!/bin/sh
[ ! -e "$STOPPED" ] || export DOCKER_HOST="unix://$STOPPED.sock"
PATH=$REAL_PATH exec docker "$@"
`;

export const docker = (...args) =>
  execFileSync('docker', args, { encoding: 'utf8' }).split('\n').filter(Boolean).sort();

export const listNodes = () => docker('ps', '-aq', '--filter=label=deis.node');

export const inventory = () => [docker('ps', '-aq'), docker('volume', 'ls', '-q'), docker('network', 'ls', '-q')];

/** An environment whose docker command finds no engine while `home` has the file `stopped`. */
export function switchableDocker(home) {
  const bin = path.join(home, 'bin');
  fs.mkdirSync(bin, { recursive: true });
  fs.writeFileSync(path.join(bin, 'docker'), WRAPPER, { mode: 0o755 });
  return { PATH: `${bin}:${process.env.PATH}`, REAL_PATH: process.env.PATH, STOPPED: path.join(home, 'stopped') };
}

/** The real fleet, which no Debian has. Version 0.11 is the one of the guide, and the last whose source has its dependencies. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { cached, source } from './cache.mjs';

const FLEET = 'github.com/coreos/fleet';
const VERSION = '0.11.8';
const SUM = 'h1:xzEWEiTUhsbu2Zk7oHmvLFIC9spf3o2MSqFSW18bQK4=';
const PROGRAMS = ['fleetd', 'fleetctl'];

/** Gives the files of its programs. */
export function prepareFleet() {
  const folder = cached('fleet', [source(import.meta.url)], build);
  return PROGRAMS.map((name) => path.join(folder, name));
}

function build(folder) {
  console.log('Building fleet (once) …');
  const work = path.join(folder, 'work');
  fs.mkdirSync(work);
  const env = { ...process.env, GOPATH: work, GOCACHE: path.join(work, 'cache'), CGO_ENABLED: '0' };
  const go = (args, more) => execFileSync('go', args, { cwd: work, env: { ...env, ...more }, encoding: 'utf8' });
  const { Dir, Sum } = JSON.parse(go(['mod', 'download', '-modcacherw', '-json', `${FLEET}@v${VERSION}`]));
  if (Sum !== SUM) throw new Error(`The source of fleet ${VERSION} has the checksum ${Sum}, not ${SUM}.`);
  // fleet is older than Go's modules, so it is built in a GOPATH.
  fs.cpSync(Dir, path.join(work, 'src', FLEET), { recursive: true });
  const options = ['-ldflags', `-s -X ${FLEET}/version.Version=${VERSION}`, '-o', `${folder}/`];
  go(['build', ...options, ...PROGRAMS.map((name) => `${FLEET}/${name}`)], { GO111MODULE: 'off' });
  fs.rmSync(work, { recursive: true });
}

import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { freePort } from '../../freePort';

export const SSHD = '/usr/sbin/sshd';

export interface OpenSsh {
  readonly port: number;
  readonly user: string;
  readonly folder: string;
  /** Public halves of its host keys, by type. */
  readonly hostKeys: Readonly<Record<'ed25519' | 'rsa' | 'ecdsa', string>>;
  stop(): Promise<void>;
}

/** Why OpenSSH's server cannot be used here; undefined when it can. It must be there where CI says so. */
export function whyNot(): string | undefined {
  if (!existsSync(SSHD)) return `${SSHD} is not installed`;
  if (process.getuid?.() !== 0) return 'sshd wants root to switch users';
  return undefined;
}

/**
 * OpenSSH's own server, unprivileged in nothing but its port: a config, host keys and a log of its own. Its home folder is empty,
 * because bash reads `.bashrc` before each command that sshd starts, and that file may be slow or wait for a lock (pyenv's does).
 */
export async function startOpenSsh(authorizedKey: string, extra = ''): Promise<OpenSsh> {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-sshd-'));
  mkdirSync('/run/sshd', { recursive: true, mode: 0o755 });
  const hostKeys = {
    ed25519: makeHostKey(folder, 'ed25519'),
    rsa: makeHostKey(folder, 'rsa'),
    ecdsa: makeHostKey(folder, 'ecdsa'),
  };
  writeFileSync(path.join(folder, 'authorized_keys'), `${authorizedKey}\n`, { mode: 0o600 });
  const config = `ListenAddress 127.0.0.1
${Object.keys(hostKeys)
  .map((type) => `HostKey ${folder}/host_${type}`)
  .join('\n')}
AuthorizedKeysFile ${folder}/authorized_keys
StrictModes no
UsePAM no
PermitRootLogin yes
PasswordAuthentication no
PidFile ${folder}/pid
SetEnv HOME=${folder}
AllowStreamLocalForwarding yes
${extra}
`;
  writeFileSync(path.join(folder, 'config'), config);
  const { port, child, ended } = await listen(path.join(folder, 'config'));
  return {
    port,
    folder,
    hostKeys,
    user: os.userInfo().username,
    async stop() {
      child.kill();
      await ended;
      rmSync(folder, { recursive: true, force: true, maxRetries: 50, retryDelay: 100 });
    },
  };
}

function makeHostKey(folder: string, type: string): string {
  const file = path.join(folder, `host_${type}`);
  spawnSync('ssh-keygen', ['-q', '-t', type, '-N', '', '-f', file]);
  return readFileSync(`${file}.pub`, 'utf8').split(' ', 2).join(' ');
}

interface Listening {
  readonly port: number;
  readonly child: ChildProcess;
  readonly ended: Promise<unknown>;
}

/** sshd takes no port 0, and ends if another program takes the free port first. */
async function listen(config: string, attempts = 5): Promise<Listening> {
  const port = await freePort();
  const child = spawn(SSHD, ['-D', '-e', '-f', config, '-p', String(port)], { stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(child, 'exit');
  // A failing test must not leave it behind.
  process.once('exit', () => child.kill());
  let words = '';
  child.stderr.on('data', (data: Buffer) => (words += data.toString()));
  while (!words.includes('Server listening')) {
    if (child.exitCode !== null) {
      if (attempts === 1) throw new Error(`sshd on port ${port} ended: ${words}`);
      return await listen(config, attempts - 1);
    }
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  return { port, child, ended };
}

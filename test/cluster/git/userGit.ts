/** A user with a home folder and a repository of their own. Importing this file changes HOME. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { stage } from '../rig/stage';

const home = mkdtempSync(path.join(stage.folder, 'home-'));
export const folder = path.join(home, 'pushed');
Object.assign(process.env, { HOME: home, SSH_AUTH_SOCK: path.join(home, 'no-agent') });

/** ssh takes its home from the system, not from HOME. */
const SSH_OPTIONS = [
  `IdentityFile=${home}/.ssh/id_ed25519`,
  'IdentitiesOnly=yes',
  'BatchMode=yes',
  `UserKnownHostsFile=${home}/.ssh/known_hosts`,
  'GlobalKnownHostsFile=/dev/null',
  'StrictHostKeyChecking=yes',
].flatMap((option) => ['-o', option]);
export const SSH = ['ssh', '-F', '/dev/null', ...SSH_OPTIONS];

/** Gives the output, then the exit code. Interrupts the program, as Ctrl-C does, once its output has `stopAt`. */
export async function run([program = '', ...words]: readonly string[], stopAt?: string): Promise<string> {
  const env = { ...process.env, GIT_SSH_COMMAND: SSH.join(' ') };
  const child = spawn(program, words, { cwd: home, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  const add = (chunk: Buffer): void => {
    const hasStopped = stopAt === undefined || output.includes(stopAt);
    output += chunk.toString();
    if (!hasStopped && output.includes(stopAt) && child.pid !== undefined) process.kill(-child.pid, 'SIGINT');
  };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', add);
  const [code] = (await once(child, 'close')) as [number | null];
  return `${output}exit ${code}`;
}

export const git = (...words: string[]): Promise<string> =>
  run(['git', '-C', folder, '-c', 'user.name=Ann', '-c', 'user.email=ann@example.com', ...words]);

export async function commit(page: string, more = ''): Promise<void> {
  const dockerfile = `FROM busybox\nCOPY index.html /www/\nEXPOSE 8080\nCMD ["httpd", "-f", "-p", "8080", "-h", "/www"]\n${more}`;
  writeFileSync(path.join(folder, 'Dockerfile'), dockerfile);
  writeFileSync(path.join(folder, 'index.html'), page);
  await git('add', '--all');
  await git('commit', '--message', page);
}

/** A user with a home folder and repositories of their own. Importing this file changes HOME. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { stage } from '../rig/stage';
import { context, type OpenCluster } from '../rig/window';

const home = mkdtempSync(path.join(stage.folder, 'home-'));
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

export const remoteAt = ({ address }: { readonly address: string }, app: string): string =>
  `ssh://deis-git@${address}:2222/${app}.git`;

let userKey: ReturnType<OpenCluster['operator']['git']['ownKeys']['createKey']> | undefined;

export async function createRepository({ operator, id }: OpenCluster, app: string) {
  const folder = path.join(home, app);
  await run(['git', 'init', '--initial-branch=main', folder]);
  userKey ??= operator.git.ownKeys.createKey();
  const key = await userKey;
  const git = (...words: string[]): Promise<string> =>
    run(['git', '-C', folder, '-c', 'user.name=Ann', '-c', 'user.email=ann@example.com', ...words]);

  async function commitFiles(files: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
    await git('add', '--all');
    await git('commit', '--message=Change');
  }

  return {
    folder,
    key,
    git,
    commitFiles,
    /** Commits a static page. `more` ends its Dockerfile. */
    commit: (page: string, more = '') =>
      commitFiles({
        Dockerfile: `FROM busybox\nCOPY index.html /www/\nEXPOSE 8080\nCMD ["httpd", "-f", "-p", "8080", "-h", "/www"]\n${more}`,
        'index.html': page,
      }),
    /** Adds the remote `deis`, and creates the app if it is missing. */
    async addRemote() {
      const plan = await operator.git.planRemote(id, { app, folder, name: 'deis' }, context.signal);
      return await operator.git.addRemote(id, plan, key, context);
    },
  };
}

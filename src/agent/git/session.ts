/** What sshd runs for every login. Each push gets an empty repository, so no node is special and no history is kept. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { formatSize } from '../../core/model/format';
import { AgentError } from '../errors';
import { AGENT_PATH } from '../../protocol';
import { appNameProblem, LIMITS } from '../../protocol/rules';
import { readDisk } from '../system/files';
import { mustRun } from '../system/program';
import { askAgent, say } from './askAgent';
import { KEY_VARIABLE } from './sshd';

/** This folder is private to the unit, and is on disk. Each push has a subfolder named after its process id. */
const FOLDER = '/var/tmp/pushes';
export const APP_VARIABLE = 'DEIS_APP';

/** The app in what git asks for: `git-receive-pack '/shop.git'`. */
export function appOfCommand(command: string): string {
  // Git LFS asks first, and its hook ends the push.
  if (command.startsWith('git-lfs-'))
    throw new AgentError('invalidInput', 'The cluster stores no Git LFS files. Push with --no-verify.');
  const [, verb, repository = ''] = /^git[- ]([a-z-]+) '([^']*)'$/.exec(command) ?? [];
  if (verb !== 'receive-pack')
    throw new AgentError('invalidInput', 'This key can only push, because the cluster keeps no repository.');
  const app = repository.replace(/^\//, '').replace(/(?:\.git)?\/?$/, '');
  const problem = appNameProblem(app);
  if (problem !== undefined) throw new AgentError('invalidInput', `The remote must end with /APP.git. ${problem}`);
  return app;
}

/** Also removes the folders of sessions that were killed. */
async function nameFolder(): Promise<string> {
  await mkdir(FOLDER, { recursive: true });
  for (const name of await readdir(FOLDER))
    if (name === `${process.pid}` || !existsSync(`/proc/${name}`))
      await rm(`${FOLDER}/${name}`, { recursive: true, force: true });
  return `${FOLDER}/${process.pid}`;
}

/** Resolves with the exit code. */
export async function runSession(): Promise<number> {
  const app = appOfCommand(process.env['SSH_ORIGINAL_COMMAND'] ?? '');
  const gone = new AbortController();
  // git writes every second while the hook runs, so a client that has left is noticed here.
  process.stdout.removeAllListeners('error').on('error', () => gone.abort());
  process.stderr.on('error', () => gone.abort());
  await askAgent({ operation: 'begin', app, fingerprint: process.env[KEY_VARIABLE] ?? '' });

  const folder = await nameFolder();
  const { freeBytes } = await readDisk(FOLDER);
  const most = Math.min(LIMITS.pushBytes, Math.floor((freeBytes - LIMITS.diskReserveBytes) / 2));
  if (most <= 0)
    throw new AgentError(
      'diskFull',
      `This node has only ${formatSize(freeBytes)} of free disk space. Push to another node.`,
    );
  try {
    await mustRun(['git', 'init', '--quiet', '--bare', '--template=', folder]);
    await mkdir(`${folder}/hooks`);
    const hook = `#!/bin/sh\nexec /usr/bin/node ${AGENT_PATH} git-hook\n`;
    await writeFile(`${folder}/hooks/pre-receive`, hook, { mode: 0o755 });
    return await receive(folder, app, most, gone.signal);
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 10 });
  }
}

async function receive(folder: string, app: string, mostBytes: number, gone: AbortSignal): Promise<number> {
  const settings = {
    'receive.maxInputSize': mostBytes,
    // CI systems clone without the history.
    'receive.shallowUpdate': true,
    // For `-o force`.
    'receive.advertisePushOptions': true,
    'receive.keepAlive': 1,
    'receive.autoGC': false,
    'receive.unpackLimit': 1,
    // For nodes with 512 MB.
    'pack.threads': 1,
    'core.deltaBaseCacheLimit': '16m',
    'core.bigFileThreshold': '16m',
  };
  const words = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  // git and the hook run in their own process group. Once the hook is gone, the agent undoes the deploy.
  const git = spawn('git', [...words, 'receive-pack', folder], {
    detached: true,
    stdio: ['inherit', 'pipe', 'inherit'],
    env: { ...process.env, [APP_VARIABLE]: app },
  });
  const stop = (): void => {
    if (git.pid !== undefined && git.exitCode === null && git.signalCode === null) process.kill(-git.pid, 'SIGKILL');
  };
  gone.addEventListener('abort', stop);
  if (gone.aborted) stop();
  let tail = '';
  git.stdout.on('data', (chunk: Buffer) => {
    tail = (tail + chunk.toString('latin1')).slice(-1_000);
    if (tail.includes('pack exceeds maximum allowed size')) {
      tail = '';
      say(
        `The push is larger than the ${formatSize(mostBytes)} that this node accepts. Push the same commit from a shallow clone, which has no history, or use Deploy App.`,
      );
    }
    if (!gone.aborted) process.stdout.write(chunk);
  });
  const [code] = (await once(git, 'close')) as [number | null];
  return code ?? 1;
}

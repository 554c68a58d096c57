/**
 * Saves the keys of a Redis as Valkey's snapshot, and loads them again. A throw-away server turns the snapshot into plain commands, so the
 * keys reach all copies as an app's writes do, and a long list needs no command of its size.
 */
import { createReadStream, existsSync } from 'node:fs';
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import pLimit from 'p-limit';
import { formatSize } from '../../core/model/format';
import type { Store } from '../cluster/redisRecord';
import { runInBackground } from '../database/programs';
import { AgentError, hasCode, messageOf } from '../errors';
import { MB } from '../limits/budget';
import { encode, mustSend, type Command, type Login } from '../redis/client';
import { loginOf, OWN_DATABASE } from '../redis/settings';
import { PROGRAM } from '../redis/units';
import { readDisk } from '../system/files';
import { mustRun, type RunOptions } from '../system/program';
import { isBusy, runUnlessAborted } from '../system/queue';
import { sleep } from '../system/timing';
import { fallBackTo } from '../system/unexpected';

const SCRATCH = '/var/lib/deis-redis-scratch';
const SNAPSHOT = `${SCRATCH}/dump.rdb`;
const COMMANDS = `${SCRATCH}/appendonlydir/appendonly.aof.1.base.aof`;
const SOCKET = `${SCRATCH}/socket`;
/** The disk space that the files may take, as a multiple of the memory limit. */
const ROOM = { snapshot: 2, withCommands: 4 } as const;
const POLL_MS = 100;

/** It has no port and no rights, and is the first to be killed for memory. */
const SCRATCH_SERVER =
  `choom -n 1000 -- setpriv --reuid=nobody --regid=nogroup --clear-groups --no-new-privs ${SCRATCH}/valkey-server
  --port 0 --unixsocket ${SOCKET} --dir ${SCRATCH} --databases ${OWN_DATABASE + 1} --aof-use-rdb-preamble no --loglevel warning`
    .split(/\s+/)
    .concat('--save', '');

const oneAtATime = pLimit(1);

/** Without `login`, it is the scratch server. */
export interface Server {
  readonly login?: Login;
  readonly signal: AbortSignal;
}

const failure = (lines: readonly string[]): AgentError => new AgentError('failed', lines.slice(-2).join(' '));

const serverFailure = (_: unknown, code: number): AgentError =>
  new AgentError(
    'failed',
    `Valkey ended with the code ${code}, so the snapshot is damaged, or the node lacks the memory for it.`,
  );

async function runCli({ login, signal }: Server, words: readonly string[], stdin: RunOptions['stdin'] = []) {
  const target = login ? ['-h', login.host, '-p', `${login.port}`, '--user', login.user] : ['-s', SOCKET];
  const env = login ? { REDISCLI_AUTH: login.password } : {};
  const lines: string[] = [];
  // A load prints a line for each command that is refused.
  const onLine = (line: string): void => {
    if (lines.length < 200) lines.push(line.trim());
  };
  const explain = (last: string[]): AgentError => failure(words[0] === '--pipe' ? lines.slice(0, 1) : last);
  await runInBackground(['valkey-cli', '-e', ...target, ...words], { signal, env, stdin, onLine }, explain);
  return lines;
}

async function requireRoom(folder: string, neededMb: number): Promise<void> {
  const { freeBytes } = await readDisk(folder);
  if (freeBytes < neededMb * MB)
    throw new AgentError(
      'diskFull',
      `The keys of Redis need ${formatSize(neededMb * MB)} of free disk, and the node has ${formatSize(freeBytes)}. Free some space, or use larger disks.`,
    );
}

/** The file comes before the upload, because the primary can give no replica a new copy while it sends a snapshot. */
export async function saveKeys(store: Store, file: string, signal: AbortSignal): Promise<void> {
  try {
    await requireRoom(dirname(file), ROOM.snapshot * store.memoryMb);
    const [[, primary] = []] = (await mustSend(loginOf(store), ['CONFIG', 'GET', 'bind'])) as string[][];
    await runCli({ login: loginOf(store, primary), signal }, ['--rdb', file]);
  } catch (error) {
    signal.throwIfAborted();
    await rm(file, { force: true });
    const code = hasCode(error, 'diskFull') ? 'diskFull' : 'busy';
    throw new AgentError(code, `The keys of the Redis of ${store.app} were not saved. ${messageOf(error)}`);
  }
}

/** Counts in the databases of the app. `lasting` are the keys that don't expire. */
export async function countKeys(server: Server): Promise<{ all: number; lasting: number }> {
  const counts = { all: 0, lasting: 0 };
  const info = (await runCli(server, ['INFO', 'keyspace'])).join('\n');
  for (const [, database, keys, expiring] of info.matchAll(/^db(\d+):keys=(\d+),expires=(\d+)/gm)) {
    if (Number(database) === OWN_DATABASE) continue;
    counts.all += Number(keys);
    counts.lasting += Number(keys) - Number(expiring);
  }
  return counts;
}

/** Deletes the keys and the functions of the app. */
export const EMPTY: readonly Command[] = [
  ...Array.from({ length: OWN_DATABASE }, (_, database) => [['SELECT', database], ['FLUSHDB']]).flat(),
  ['FUNCTION', 'FLUSH'],
];

export const sendCommands = (server: Server, commands: readonly Command[]): Promise<unknown> =>
  runCli(server, ['--pipe'], commands.map(encode));

/** Gives the fields of `INFO persistence` once they include `wanted`. */
async function waitForScratch(server: Server, wanted: string): Promise<string[]> {
  for (;;) {
    const fields = await runCli(server, ['INFO', 'persistence']).catch(fallBackTo<string[]>([]));
    if (fields.includes(wanted)) return fields;
    await sleep(POLL_MS, server.signal);
  }
}

/** Call it only within `withSavedKeys`, where the server starts empty. */
export async function withScratchServer<T>(signal: AbortSignal, work: (server: Server) => Promise<T>): Promise<T> {
  signal.throwIfAborted();
  const ended = new AbortController();
  const cancel = (): void => ended.abort(signal.reason);
  signal.addEventListener('abort', cancel);
  const server = { signal: ended.signal };
  const running = runInBackground(SCRATCH_SERVER, server, serverFailure).catch((error: unknown) => ended.abort(error));
  try {
    await waitForScratch(server, 'loading:0');
    return await work(server);
  } catch (error) {
    ended.signal.throwIfAborted();
    throw error;
  } finally {
    signal.removeEventListener('abort', cancel);
    ended.abort();
    await running;
  }
}

/** Resolves with the number of lasting keys. */
async function writeCommands(server: Server): Promise<number> {
  await sendCommands(server, [['SELECT', OWN_DATABASE], ['FLUSHDB'], ['BGREWRITEAOF']]);
  if (!(await waitForScratch(server, 'aof_rewrite_in_progress:0')).includes('aof_last_bgrewrite_status:ok'))
    throw new AgentError('diskFull', "The keys of Redis could not be written to the node's disk. Free some space.");
  return (await countKeys(server)).lasting;
}

async function loadCommands(server: Server, lasting: number): Promise<number> {
  await runCli(server, ['--pipe'], createReadStream(COMMANDS));
  const loaded = await countKeys(server);
  if (loaded.lasting !== lasting)
    throw new AgentError(
      'failed',
      `The backup has ${lasting} keys that don't expire, but ${loaded.lasting} came back.`,
    );
  return loaded.all;
}

const removeScratch = (): Promise<void> => rm(SCRATCH, { recursive: true, force: true });

/** The agent or its node may have died during a restore or a test. */
export async function removeLeftoverKeys(): Promise<void> {
  if (!isBusy(oneAtATime) && existsSync(SCRATCH)) await oneAtATime(removeScratch);
}

interface SavedKeys {
  readonly memoryMb: number;
  readonly read: () => AsyncIterable<Buffer>;
  readonly signal: AbortSignal;
}

/** `load` writes the keys into an empty server, checks their number, and resolves with it. */
export function withSavedKeys<T>(
  { memoryMb, read, signal }: SavedKeys,
  work: (load: (server: Server) => Promise<number>) => Promise<T>,
): Promise<T> {
  async function run(): Promise<T> {
    await removeScratch();
    await mkdir(SCRATCH, { mode: 0o700 });
    await requireRoom(SCRATCH, ROOM.withCommands * memoryMb);
    await symlink(PROGRAM, `${SCRATCH}/valkey-server`);
    await writeFile(SNAPSHOT, read());
    await mustRun(['chown', '-hR', 'nobody', SCRATCH]);
    const lasting = await withScratchServer(signal, writeCommands);
    await rm(SNAPSHOT);
    return await work((server) => loadCommands(server, lasting));
  }
  return runUnlessAborted(oneAtATime, () => run().finally(removeScratch), signal);
}

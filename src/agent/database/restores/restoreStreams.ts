/** The streams that get data back into a database. */
import { appOfDatabase, databaseNameOf } from '../../../protocol/appDatabases';
import type { Agent } from '../../apps/agent';
import { withLock } from '../../apps/change';
import { readState } from '../../cluster/records';
import { AgentError } from '../../errors';
import type { Stream } from '../../stream';
import type { Input, Result } from '../../../protocol';
import { Queue, SECOND } from '../../system/timing';
import { readDatabaseLogin } from '../apps/appDatabases';
import { isPrimary } from '../primary';
import { commonRoom, ROOM } from '../server/sizing';
import { readCopies } from '../server/status';
import { openRepository } from '../backups/backupStreams';
import { dropLeftovers, restore, undoRestore } from './restore';

/** The reports of the nodes are some seconds old. */
const LEAST_FREE_BYTES = ROOM.readOnly + 2 ** 28;

const oneAtATime = new Queue();

/** A connection that is cut can look like the end of the file. */
async function* receive({ body }: Stream, bytes: number): AsyncGenerator<Buffer> {
  let received = 0;
  for await (const chunk of body) {
    received += chunk.length;
    yield chunk;
  }
  if (received !== bytes)
    throw new AgentError('interrupted', 'The upload was interrupted, or the file changed during it.');
}

/** PostgreSQL may store a dump's data in less space, so only a clear lack of room counts. */
const lacksRoom = (agent: Agent, dumpBytes = 0): boolean =>
  commonRoom(readCopies(agent).flatMap(({ freeBytes }) => freeBytes ?? [])) < LEAST_FREE_BYTES + dumpBytes / 3;

const noRoom = (): AgentError =>
  new AgentError(
    'diskFull',
    "The nodes' disks have no room for both the restored data and the current data. Free some space first.",
  );

type Dump = Exclude<Input<'restoreDatabase'>['source'], { kind: 'undo' }>;

async function openDump(stream: Stream, source: Dump): Promise<{ bytes: number; chunks: AsyncIterable<Buffer> }> {
  if (source.kind === 'file') return { bytes: source.bytes, chunks: receive(stream, source.bytes) };
  const repository = await openRepository(source.bucket, stream.signal);
  const [backup] = await repository.list(source.id);
  if (backup === undefined)
    throw new AgentError('notFound', `The bucket has no backup ${source.id}. It may have expired.`);
  return { bytes: backup.bytes, chunks: repository.readDump(backup) };
}

/** Stops `work` before it fills the disks so far that the apps can't write. */
async function whileDisksHaveRoom<T>(
  agent: Agent,
  stream: Stream,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const ended = new AbortController();
  const check = (): void => {
    if (stream.signal.aborted) ended.abort(stream.signal.reason);
    if (lacksRoom(agent)) ended.abort(noRoom());
  };
  stream.signal.addEventListener('abort', check);
  const timer = setInterval(check, SECOND);
  try {
    check();
    return await work(ended.signal);
  } finally {
    clearInterval(timer);
    ended.abort();
  }
}

export async function restoreDatabase(
  agent: Agent,
  stream: Stream,
  { app, source }: Input<'restoreDatabase'>,
): Promise<Result<'restoreDatabase'>> {
  const login = { name: databaseNameOf(app), password: (await readDatabaseLogin(agent, app)).password };
  const replace = async (): Promise<string[]> => {
    if (source.kind === 'undo') return await undoRestore(login.name).then(() => []);
    const { bytes, chunks } = await openDump(stream, source);
    if (lacksRoom(agent, bytes)) throw noRoom();
    return await whileDisksHaveRoom(agent, stream, (signal) => restore(login, chunks, signal));
  };
  const inTurn = (): Promise<string[]> => oneAtATime.run(replace, stream.signal);
  // The lock keeps a release from migrating the data that is about to be replaced.
  const hasApp = (await readState()).apps.some(({ name }) => name === appOfDatabase(app));
  return {
    notes: await (hasApp
      ? withLock(agent, { app: appOfDatabase(app), what: 'restore', signal: stream.signal }, inTurn)
      : inTurn()),
  };
}

/** Removes what a restore left when its node died, and replaced data that has expired. */
export async function tidyAfterRestores({ view, address }: Agent): Promise<void> {
  if (view.known.state.databaseServer?.isSetUp === true && (await isPrimary(address)))
    await oneAtATime.run(() => dropLeftovers());
}

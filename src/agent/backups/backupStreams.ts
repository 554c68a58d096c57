/** The streams that list backups and get data out of a database. */
import type { Bucket } from '../../core/model/data/backups';
import type { Input, Result } from '../../protocol';
import { databaseNameOf } from '../../protocol/database/apps';
import type { Agent } from '../apps/agent';
import { AgentError, hasCode } from '../errors';
import type { Stream } from '../stream';
import { readDatabaseLogin } from '../database/apps/appDatabases';
import { PG_DUMP, runInBackground } from '../database/programs';
import { CACHE } from './cache';
import { dumpGivingWay, explainDump } from './giveWay';
import { Repository } from './repository';
import { readSettings } from './settings';

export async function openRepository(
  bucket: Bucket | undefined,
  signal: AbortSignal,
  cache?: string,
): Promise<Repository> {
  const repository = new Repository(bucket ?? (await readSettings()).bucket, signal, cache);
  await repository.open();
  return repository;
}

/** Without quorum, the cluster's bucket is the one that this node last knew. */
const bucketOf = ({ view }: Agent, given: Bucket | undefined): Bucket | undefined =>
  given ?? (view.hasQuorum ? undefined : view.known.state.backups?.bucket);

export async function listBackups(
  agent: Agent,
  { signal }: Stream,
  { bucket }: Input<'listBackups'>,
): Promise<Result<'listBackups'>> {
  // Without the cache, each backup in the list is a download.
  const cache = bucket === undefined ? CACHE : undefined;
  try {
    return { backups: await (await openRepository(bucketOf(agent, bucket), signal, cache)).list() };
  } catch (error) {
    if (bucket !== undefined && hasCode(error, 'notFound')) return { backups: [] };
    throw error;
  }
}

async function sendChunk(stream: Stream, chunk: Buffer): Promise<void> {
  stream.send({ event: 'output', text: chunk.toString('base64') });
  await stream.drained();
}

/** Dumps a database of this node's PostgreSQL. */
async function writeDump(
  agent: Agent,
  id: string,
  signal: AbortSignal,
  onData: (chunk: Buffer) => Promise<void>,
): Promise<void> {
  await readDatabaseLogin(agent, id);
  const explain = (lines: string[]): AgentError =>
    explainDump(lines) ?? new AgentError('failed', `The dump failed. ${lines[0]}`);
  await dumpGivingWay(databaseNameOf(id), signal, (options) =>
    runInBackground(PG_DUMP, { ...options, onData }, explain),
  );
}

/** Each dump takes two of the connections that apps leave free, for as long as its reader likes. A backup needs two of them as well. */
const MAX_TERMINAL_DUMPS = 2;
let terminalDumps = 0;

/** For `pg:dump`, which all nodes ask of the primary. @throws AgentError busy */
export async function writeTerminalDump(...dump: Parameters<typeof writeDump>): Promise<void> {
  if (terminalDumps >= MAX_TERMINAL_DUMPS)
    throw new AgentError(
      'busy',
      `The cluster already serves ${MAX_TERMINAL_DUMPS} commands of "pg:dump", which is its limit. End one of them, or try again later.`,
    );
  terminalDumps += 1;
  try {
    await writeDump(...dump);
  } finally {
    terminalDumps -= 1;
  }
}

export const dumpDatabase = (agent: Agent, stream: Stream, { app }: Input<'dumpDatabase'>): Promise<void> =>
  writeDump(agent, app, stream.signal, (chunk) => sendChunk(stream, chunk));

export async function downloadBackup(
  agent: Agent,
  stream: Stream,
  { id, app, bucket }: Input<'downloadBackup'>,
): Promise<void> {
  const repository = await openRepository(bucketOf(agent, bucket), stream.signal);
  const [backup] = await repository.list(id);
  if (backup === undefined) throw new AgentError('notFound', `The bucket has no backup ${id}. It may have expired.`);
  if (app !== undefined && app !== backup.app)
    throw new AgentError('invalidInput', `The backup ${id} is of ${backup.app}, not of ${app}. Choose another one.`);
  for await (const chunk of repository.readDump(backup)) await sendChunk(stream, chunk);
}

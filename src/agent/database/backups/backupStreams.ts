/** The streams that list backups and get data out of a database. */
import type { Bucket } from '../../../core/model/backups';
import type { Input, Result } from '../../../protocol';
import { databaseNameOf } from '../../../protocol/appDatabases';
import type { Agent } from '../../apps/agent';
import { AgentError, hasCode } from '../../errors';
import type { Stream } from '../../stream';
import { readDatabaseLogin } from '../apps/appDatabases';
import { PG_DUMP, runInBackground } from '../programs';
import { SUPERUSER_ENV } from '../sql';
import { Repository } from './repository';
import { readSettings } from './settings';

export async function openRepository(bucket: Bucket | undefined, signal: AbortSignal): Promise<Repository> {
  const repository = new Repository(bucket ?? (await readSettings()).bucket, signal);
  await repository.open();
  return repository;
}

export async function listBackups(
  _: Agent,
  { signal }: Stream,
  { bucket }: Input<'listBackups'>,
): Promise<Result<'listBackups'>> {
  try {
    return { backups: await (await openRepository(bucket, signal)).list() };
  } catch (error) {
    if (bucket !== undefined && hasCode(error, 'notFound')) return { backups: [] };
    throw error;
  }
}

export async function dumpDatabase(agent: Agent, stream: Stream, { app }: Input<'dumpDatabase'>): Promise<void> {
  await readDatabaseLogin(agent, app);
  const onData = async (chunk: Buffer): Promise<void> => {
    stream.send({ event: 'output', text: chunk.toString('base64') });
    await stream.drained();
  };
  const options = { env: { ...SUPERUSER_ENV, PGDATABASE: databaseNameOf(app) }, signal: stream.signal, onData };
  await runInBackground(PG_DUMP, options, ([line]) => new AgentError('failed', `The dump failed. ${line}`));
}

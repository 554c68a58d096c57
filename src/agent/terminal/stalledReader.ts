/** A command waits for its reader, and keeps its locks in the database meanwhile. A forgotten pager must not block a migration or a backup. */
import { askDatabase, connectionOf } from '../apps/sql/emptyDatabase';
import { withLogins } from '../apps/containers/oneOff';
import { urlsOf } from '../cluster/databaseLinks';
import type { AppRecord } from '../cluster/appRecord';
import { AgentError } from '../errors';
import { TERMINAL_LIMITS } from '../git/sshd';
import type { Stream } from '../stream';
import { now, SECOND, sleep } from '../system/timing';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';
import type { Operation } from './operation';

/** The command's sessions can't be told from the app's, so this looks for any wait that is longer than the usual ones. */
const IS_WAITING = `SELECT EXISTS (SELECT FROM pg_catalog.pg_locks JOIN pg_catalog.pg_stat_activity USING (pid)
  WHERE datname = current_database() AND waitstart < now() - interval '1 second')`;

async function waitsForLock(app: AppRecord): Promise<boolean> {
  for (const url of urlsOf(await withLogins(app)).values())
    if ((await askDatabase(connectionOf(url), IS_WAITING)).at(-1) === 't') return true;
  return false;
}

/** Ends `work` if its reader has stalled while a statement waits for a lock in one of the app's databases. @throws AgentError busy */
export async function unlessStalled<T>({ stream, app }: Operation, work: (stream: Stream) => Promise<T>): Promise<T> {
  const { stalledSeconds } = TERMINAL_LIMITS;
  const ended = new AbortController();
  const cancel = (): void => ended.abort(stream.signal.reason);
  let waitingSince = Infinity;
  const drained = async (): Promise<void> => {
    waitingSince = Math.min(waitingSince, now());
    await stream.drained();
    waitingSince = Infinity;
  };
  const watch = async (): Promise<void> => {
    const isStalled = (): boolean => now() - waitingSince > stalledSeconds * SECOND;
    for (;;) {
      await sleep(2 * SECOND, ended.signal);
      if (isStalled() && (await waitsForLock(app).catch(fallBackTo(false))))
        ended.abort(
          new AgentError(
            'busy',
            `The command was ended, because its output had not been read for ${stalledSeconds} seconds while a statement waited for a lock in the database. Run it again, and send its output to a file.`,
          ),
        );
    }
  };
  stream.signal.throwIfAborted();
  stream.signal.addEventListener('abort', cancel);
  watch().catch(reportIfUnexpected);
  try {
    return await work({ ...stream, signal: ended.signal, drained });
  } finally {
    stream.signal.removeEventListener('abort', cancel);
    ended.abort();
  }
}

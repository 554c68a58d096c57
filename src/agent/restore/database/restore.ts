/** A restore fills a new database beside the app's own, and then switches to it. */
import { POSTGRES_PROGRAMS } from '../../../protocol/database/server';
import { loadDump, type Login } from '../../database/dumps/load';
import { runSql, SUPERUSER_ENV } from '../../database/sql';
import { AgentError, messageOf } from '../../errors';
import { runProgram } from '../../system/program';
import { Changes, now, SECOND } from '../../system/timing';
import { findKept, newKeptId, SLOW, withUnfinished, readReport, storeReportScript } from './keptData';
import { storePathScript } from './searchPath';
import { switchTo } from './switchTo';

// Every commit waits until the standbys have all earlier log. So a restore that outruns them would stall the other apps.

const MOST_LAG_BYTES = 4 * 2 ** 20;
/** Standbys that get no further for this long are not slow but stuck. Waiting for them would not help. */
const STUCK_MS = 10 * SECOND;

/** The position that enough standbys have for a commit, and their lag. Both are empty if too few are connected, or none is awaited. */
const WATCH = String.raw`SELECT max(flush_lsn), pg_current_wal_lsn() - max(flush_lsn) FROM (
  SELECT flush_lsn FROM pg_stat_replication WHERE sync_state IN ('quorum', 'sync') AND flush_lsn IS NOT NULL
  ORDER BY flush_lsn DESC LIMIT 1
  OFFSET coalesce(substring(current_setting('synchronous_standby_names') FROM '^(?:ANY |FIRST )?(\d+) ?\(')::int, 1) - 1
) awaited \watch 0.05
`;

/** Passes `dump` on, and pauses while the standbys that commits wait for are behind. */
export async function* atPaceOfStandbys<T>(dump: AsyncIterable<T>, signal: AbortSignal): AsyncGenerator<T> {
  const readings = new Changes();
  const ended = new AbortController();
  let last = { position: '', movedAt: now(), lag: 0 };
  const onLine = (line: string): void => {
    const [, position, lag] = /^([\dA-F/]*)\|(-?\d*)$/.exec(line) ?? [];
    if (position === undefined) return;
    const isWaiting = position === last.position && last.lag > MOST_LAG_BYTES;
    last = { position, movedAt: isWaiting ? last.movedAt : now(), lag: Number(lag) };
    readings.announce();
  };
  const end = (): void => ended.abort();
  // A reader that has failed may never come back for the next chunk.
  signal.addEventListener('abort', end);
  const env = { ...SUPERUSER_ENV, PGDATABASE: 'postgres' };
  // If the watch ends, the standbys soon count as stuck, and the restore goes on.
  void runProgram([`${POSTGRES_PROGRAMS}/psql`, '-XqAtw'], { stdin: [WATCH], env, signal: ended.signal, onLine }).catch(
    () => undefined,
  );
  try {
    for await (const chunk of dump) {
      while (last.lag > MOST_LAG_BYTES && now() - last.movedAt < STUCK_MS && !signal.aborted)
        await readings.after(readings.count, SECOND);
      signal.throwIfAborted();
      yield chunk;
    }
  } finally {
    signal.removeEventListener('abort', end);
    end();
  }
}

const NAMED_OBJECTS = 3;

export interface Choices {
  /** Goes on although objects without rows could not be created. */
  readonly allowMissing?: boolean;
  /** What is loaded, for the list of kept data. */
  readonly title?: string;
}

function requireComplete(missing: readonly string[]): void {
  if (missing.length === 0) return;
  const named = missing.slice(0, NAMED_OBJECTS);
  const more = missing.length > NAMED_OBJECTS ? ' More are missing.' : '';
  throw new AgentError(
    'failed',
    `The rows can be restored, but not everything else. ${named.join(' ')}${more} To restore anyway, run Restore Database in the newest extension, or pass "allowMissing": true.`,
  );
}

function unchanged(error: unknown): never {
  throw new AgentError(
    error instanceof AgentError ? error.code : 'failed',
    `${messageOf(error)} The app's data was not changed.`,
  );
}

/** Loads a dump as kept data, and resolves with its id. Abort `signal` afterwards: that stops the programs that still read a refused dump. */
export const load = (
  login: Login,
  dump: AsyncIterable<Buffer>,
  signal: AbortSignal,
  { allowMissing = false, title }: Choices = {},
): Promise<string> =>
  withUnfinished(async (database) => {
    const loaded = await loadDump({ database, login }, dump, signal, (sql) => atPaceOfStandbys(sql, signal));
    if (!allowMissing) requireComplete(loaded.missing);
    const id = await newKeptId('loaded', login.name);
    await runSql(
      `BEGIN;
ALTER DATABASE ${database} RENAME TO ${id};
ALTER DATABASE ${id} RESET ALL;
${loaded.searchPath === undefined ? '' : storePathScript(id, loaded.searchPath)}
${storeReportScript(id, { title, notes: [...loaded.notes], missing: [...loaded.missing] })}
COMMIT;`,
      SLOW,
    );
    return id;
  }).catch(unchanged);

/** Switches to kept data, and resolves with notes on what it lacks. Without `id`, that is the data that was replaced last. */
export async function restoreKept(
  name: string,
  id?: string,
  { allowMissing = false }: Choices = {},
): Promise<string[]> {
  const kept = await findKept(name, id);
  const { notes, missing } = await readReport(kept);
  try {
    if (!allowMissing) requireComplete(missing);
  } catch (error) {
    unchanged(error);
  }
  await switchTo(name, kept.id);
  return [...notes, ...missing];
}

/** Loads and switches. Resolves with notes on what was left out. */
export async function restore(login: Login, dump: AsyncIterable<Buffer>, signal: AbortSignal): Promise<string[]> {
  return await restoreKept(login.name, await load(login, dump, signal));
}

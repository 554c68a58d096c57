/** Every commit waits until the standbys have all earlier log. So a restore that outruns them would stall the other apps. */
import { POSTGRES_PROGRAMS } from '../../../protocol/database/server';
import { SUPERUSER_ENV } from '../../database/sql';
import { runProgram } from '../../system/program';
import { Changes, now, SECOND } from '../../system/timing';
import { reportIfUnexpected } from '../../system/unexpected';

const MAX_LAG_BYTES = 4 * 2 ** 20;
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
    const isWaiting = position === last.position && last.lag > MAX_LAG_BYTES;
    last = { position, movedAt: isWaiting ? last.movedAt : now(), lag: Number(lag) };
    readings.announce();
  };
  const end = (): void => ended.abort();
  // A reader that has failed may never come back for the next chunk.
  signal.addEventListener('abort', end);
  const env = { ...SUPERUSER_ENV, PGDATABASE: 'postgres' };
  // If the watch ends, the standbys soon count as stuck, and the restore goes on.
  void runProgram([`${POSTGRES_PROGRAMS}/psql`, '-XqAtw'], { stdin: [WATCH], env, signal: ended.signal, onLine }).catch(
    reportIfUnexpected,
  );
  try {
    for await (const chunk of dump) {
      while (last.lag > MAX_LAG_BYTES && now() - last.movedAt < STUCK_MS && !signal.aborted)
        await readings.after(readings.count, SECOND);
      signal.throwIfAborted();
      yield chunk;
    }
  } finally {
    signal.removeEventListener('abort', end);
    end();
  }
}

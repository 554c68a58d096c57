/** The app's queries wait behind a statement that waits for a table. So a project's SQL may shorten that wait, but not lengthen it. */
import { askDatabase, type Connection } from '../../apps/sql/emptyDatabase';
import { SECOND, sleep } from '../../system/timing';
import { fallBackTo } from '../../system/unexpected';
import { starting } from './names';

export const LOCK_SECONDS = 20;

/** It takes one line. */
export const LIMIT_WAITING = `SELECT pg_catalog.set_config('lock_timeout', '${LOCK_SECONDS}s', true) WHERE pg_catalog.current_setting('lock_timeout')::interval NOT BETWEEN '1ms' AND '${LOCK_SECONDS}s';`;

const SHORT_LIMIT = starting(
  String.raw`SET (?:LOCAL |SESSION )?lock_timeout\s*(?:=|TO)\s*'?([1-9]\d*)\s*(ms|s)?'?\s*;`,
);

export function mayLiftLimit(statement: string): boolean {
  const [, amount, unit] = SHORT_LIMIT.exec(statement) ?? [];
  if (amount !== undefined) return Number(amount) * (unit === 's' ? SECOND : 1) > LOCK_SECONDS * SECOND;
  return /^RESET\s+ALL\b|^(?:SET|RESET|SELECT|DO)\b.*\block_timeout\b/is.test(statement);
}

/**
 * A DO block or a function can lift the limit, and wait before it is set again. This cancels each such wait of the transaction that holds
 * the advisory lock `mark`, which no statement can give up. It rejects when `signal` aborts.
 */
export async function cancelLongWaits(
  connection: Connection,
  mark: number,
  signal: AbortSignal,
  onFound: () => void,
): Promise<never> {
  const waiting = `FROM pg_catalog.pg_locks WHERE waitstart < pg_catalog.now() - interval '${LOCK_SECONDS + 1}s'
    AND pid IN (SELECT pid FROM pg_catalog.pg_locks WHERE locktype = 'advisory' AND classid = 0 AND objid = ${mark})`;
  const ask = (query: string): Promise<string[]> => askDatabase(connection, query).catch(fallBackTo([]));
  await sleep(LOCK_SECONDS * SECOND, signal);
  for (;;) {
    await sleep(SECOND, signal);
    if ((await ask(`SELECT pid ${waiting}`)).length === 0) continue;
    onFound();
    // The spare login acts as the app's role, which may not cancel that login's statements.
    await ask(`SET ROLE NONE; SELECT pg_catalog.pg_cancel_backend(pid) ${waiting}`);
  }
}

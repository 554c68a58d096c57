/** A dump locks every table until it ends. A migration would wait for it, and the app's queries would wait behind the migration. */
import { newId } from '../cluster/records';
import { AgentError } from '../errors';
import { MINUTE, SECOND, sleep } from '../system/timing';
import { quoteText, runSql, SUPERUSER_ENV } from '../database/sql';

/** Like every `busy`, it is no failure: the same dump can succeed a little later. */
export class GaveWay extends AgentError {
  constructor() {
    super(
      'busy',
      'The dump was stopped, because a statement such as ALTER TABLE or TRUNCATE was waiting for it. Try again when that has ended.',
    );
  }
}

/**
 * Ends the dump once it has kept others waiting for two seconds in all, because a migration with a lock_timeout waits in short tries.
 * A dump that is itself waiting ends at once: after one second, PostgreSQL would resolve that deadlock by failing the migration.
 */
const watchScript = (session: string): string => `SET client_connection_check_interval = '1s';
DO $$ DECLARE dump int; seen int := 0; BEGIN
  LOOP
    COMMIT;
    PERFORM pg_sleep(0.2);
    SELECT pid INTO dump FROM pg_stat_activity WHERE usename = 'postgres' AND application_name = ${quoteText(session)}
      AND pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_locks WHERE NOT granted);
    CONTINUE WHEN dump IS NULL;
    seen := seen + 1;
    EXIT WHEN seen >= 10 OR cardinality(pg_blocking_pids(dump)) > 0;
  END LOOP;
  PERFORM pg_terminate_backend(dump);
END $$`;

/** Resolves when it has ended the dump's session, or when `signal` has aborted. */
async function watch(session: string, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      await runSql(watchScript(session), { signal, timeoutMs: 60 * MINUTE });
      return;
    } catch {
      await sleep(SECOND, signal).catch(() => undefined);
    }
  }
}

/** `run` starts pg_dump with these options. @throws GaveWay */
export async function dumpGivingWay(
  database: string,
  signal: AbortSignal,
  run: (options: { env: Record<string, string>; signal: AbortSignal }) => Promise<void>,
): Promise<void> {
  signal.throwIfAborted();
  const session = `pg_dump ${newId()}`;
  const ended = new AbortController();
  const cancel = (): void => ended.abort(signal.reason);
  signal.addEventListener('abort', cancel);
  // A pg_dump that waits for a slow reader would not notice that its session is gone.
  const watching = watch(session, ended.signal).then(() => ended.abort(new GaveWay()));
  try {
    await run({ env: { ...SUPERUSER_ENV, PGDATABASE: database, PGAPPNAME: session }, signal: ended.signal });
  } catch (error) {
    // pg_dump may fail before the watch has told why.
    await sleep(2 * SECOND, ended.signal).catch(() => undefined);
    ended.signal.throwIfAborted();
    throw error;
  } finally {
    signal.removeEventListener('abort', cancel);
    ended.abort();
    await watching;
  }
}

/** Undefined if the lines have no error of pg_dump. */
export function explainDump(lines: readonly string[]): AgentError | undefined {
  const [reason] = lines.flatMap((line) => /pg_dump: error: (.*)/.exec(line)?.[1] ?? []);
  if (reason === undefined) return undefined;
  if (reason.includes('statement timeout'))
    return new AgentError(
      'failed',
      'pg_dump failed, because a transaction has kept a table locked for a minute. Wait for that transaction, or end it.',
    );
  // A restore and a switchover end all sessions.
  const wasEnded = lines.some((line) => line.includes('due to administrator command'));
  return new AgentError(wasEnded ? 'busy' : 'failed', `pg_dump failed: ${reason}`);
}

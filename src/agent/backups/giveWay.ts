/** A dump locks every table until it ends. A migration would wait for it, and the app's queries would wait behind the migration. */
import { newId } from '../cluster/recordStore';
import { AgentError } from '../errors';
import { MINUTE, SECOND, sleep } from '../system/timing';
import { runSql, SUPERUSER_ENV, withArguments } from '../database/sql';
import watchScript from './giveWay.sql';
import { reportIfUnexpected } from '../system/unexpected';

/** Like every `busy`, it is no failure: the same dump can succeed a little later. */
export class GaveWay extends AgentError {
  constructor() {
    super(
      'busy',
      'The dump was stopped, because a statement such as ALTER TABLE or TRUNCATE was waiting for it. Try again when that has ended.',
    );
  }
}

/** Resolves when it has ended the dump's session, or when `signal` has aborted. */
async function watch(session: string, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      await runSql(withArguments(watchScript, { dump_name: session }), { signal, timeoutMs: 60 * MINUTE });
      return;
    } catch (error) {
      reportIfUnexpected(error);
      await sleep(SECOND, signal).catch(reportIfUnexpected);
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
    await sleep(2 * SECOND, ended.signal).catch(reportIfUnexpected);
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

/** A restore fills a new database beside the app's own. One transaction then exchanges their names. */
import * as v from 'valibot';
import { UNDO_HOURS } from '../../../core/model/backups';
import { AgentError, messageOf } from '../../errors';
import { MINUTE, sleep } from '../../system/timing';
import { quoteName, quoteText, readRows, runSql } from '../sql';
import { loadDump, type Loaded, type Login } from '../dumps/load';

/** Each is followed by a time. The app's role owns these databases, but can't reach them through the proxy. */
const [UNFINISHED, REPLACED] = ['deis_restore_', 'deis_replaced_'];
const SLOW = { timeoutMs: 5 * MINUTE };

/** Newest first. */
async function listDatabases(prefix: string, owner?: string): Promise<string[]> {
  const owned = owner === undefined ? '' : `AND pg_get_userbyid(datdba) = ${quoteText(owner)}`;
  const select = `SELECT datname FROM pg_database WHERE datname ~ '^${prefix}[0-9]+$' ${owned} ORDER BY 1 DESC`;
  return (await readRows(v.object({ datname: v.string() }), select)).map(({ datname }) => datname);
}

async function drop(databases: readonly string[]): Promise<void> {
  for (const database of databases) await runSql(`DROP DATABASE IF EXISTS ${database} WITH (FORCE)`, SLOW);
}

/** Call it only while no restore runs. */
export async function dropLeftovers(time = Date.now()): Promise<void> {
  const isExpired = (name: string): boolean => time - Number(name.slice(REPLACED.length)) > UNDO_HOURS * 60 * MINUTE;
  await drop([...(await listDatabases(UNFINISHED)), ...(await listDatabases(REPLACED)).filter(isExpired)]);
}

/** The rename keeps new sessions out while it waits for the old ones to end. So a crash here can't leave the app locked out. */
async function switchTo(database: string, name: string): Promise<void> {
  const replaced = `${REPLACED}${Date.now()}`;
  const oid = (of: string): string => `(SELECT oid FROM pg_database WHERE datname = ${quoteText(of)})`;
  const [old = '0'] = await runSql(oid(name));
  const ended = new AbortController();
  const endSessions = async (): Promise<void> => {
    for (;;) {
      await runSql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datid = ${Number(old)}`);
      await sleep(200, ended.signal);
    }
  };
  const ending = endSessions().catch(() => undefined);
  const exchange = `BEGIN;
ALTER DATABASE ${quoteName(name)} RENAME TO ${replaced};
ALTER DATABASE ${database} RENAME TO ${quoteName(name)};
-- What was set with ALTER DATABASE stays with the name.
DELETE FROM pg_db_role_setting WHERE setdatabase = ${oid(name)};
UPDATE pg_db_role_setting SET setdatabase = ${oid(name)} WHERE setdatabase = ${oid(replaced)};
COMMIT;`;
  try {
    await runSql(exchange, SLOW);
  } catch (error) {
    throw new AgentError(
      'failed',
      `The switch to the restored data was not confirmed (${messageOf(error)}). The app has either all of the old data or all of the new. Check which, then try again.`,
    );
  } finally {
    ended.abort();
    await ending;
  }
  // If this fails, they expire later.
  await listDatabases(REPLACED, name)
    .then((all) => drop(all.filter((each) => each !== replaced)))
    .catch(() => undefined);
}

/** Resolves with notes on what was left out. Abort `signal` afterwards: that stops the programs that still read a refused dump. */
export async function restore(login: Login, dump: AsyncIterable<Buffer>, signal: AbortSignal): Promise<string[]> {
  const database = `${UNFINISHED}${Date.now()}`;
  let loaded: Loaded;
  try {
    loaded = await loadDump({ database, login }, dump, signal);
  } catch (error) {
    await drop([database]).catch(() => undefined);
    const code = error instanceof AgentError ? error.code : 'failed';
    throw new AgentError(code, `${messageOf(error)} The app's data was not changed.`);
  }
  await switchTo(database, login.name);
  return [...loaded.notes];
}

/** Exchanges the app's data with the data that the last restore has replaced. */
export async function undoRestore(name: string): Promise<void> {
  const [replaced] = await listDatabases(REPLACED, name);
  if (replaced === undefined)
    throw new AgentError(
      'notFound',
      `There is nothing to undo: the database was not restored in the last ${UNDO_HOURS} hours.`,
    );
  await switchTo(replaced, name);
}

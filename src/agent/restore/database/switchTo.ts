/** One transaction exchanges the names of the app's database and of a kept one. */
import { AgentError, messageOf } from '../../errors';
import { sleep } from '../../system/timing';
import { catalogChanges, quoteName, runSql } from '../../database/sql';
import { findKept, newKeptId, oidOf, SLOW, type Kept } from './keptData';
import { searchPathScript } from './searchPath';
import { reportIfUnexpected } from '../../system/unexpected';

/** The rename keeps new sessions out while it waits for the old ones to end. So a crash here can't leave the app locked out. */
async function exchange(name: string, incoming: Kept): Promise<void> {
  const replaced = await newKeptId('replaced', name);
  const script = `BEGIN;
ALTER DATABASE ${quoteName(name)} RENAME TO ${replaced};
ALTER DATABASE ${incoming.id} RENAME TO ${quoteName(name)};
${incoming.kind === 'loaded' ? `COMMENT ON DATABASE ${quoteName(name)} IS NULL;` : ''}
-- What was set with ALTER DATABASE stays with the name.
DELETE FROM pg_db_role_setting WHERE setdatabase = ${oidOf(name)};
UPDATE pg_db_role_setting SET setdatabase = ${oidOf(name)} WHERE setdatabase = ${oidOf(replaced)};
${await searchPathScript(name, incoming, replaced)}
COMMIT;`;
  const [old = '0'] = await runSql(oidOf(name));
  const ended = new AbortController();
  const endSessions = async (): Promise<void> => {
    for (;;) {
      await runSql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE datid = ${Number(old)} OR datname = '${incoming.id}'`);
      await sleep(200, ended.signal);
    }
  };
  const ending = endSessions().catch(reportIfUnexpected);
  try {
    await runSql(script, SLOW);
  } catch (error) {
    throw new AgentError(
      'failed',
      `The switch to the restored data was not confirmed (${messageOf(error)}). The app has either all of the old data or all of the new. Check which, then try again.`,
    );
  } finally {
    ended.abort();
    await ending;
  }
}

/** The app's present data is kept in turn, and no other kept data is touched. Without `id`, the app gets what was replaced last. */
export const switchTo = (name: string, id?: string): Promise<void> =>
  catalogChanges(async () => await exchange(name, await findKept(name, id)));

/** The connections of apps, on one real PostgreSQL. The proxy and the release command are in drills/appDatabases. */
import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { after, afterEach, describe, it } from 'node:test';
import { shareConnections } from '../../../../src/agent/database/apps/connections';
import { createRole, dropRoleScript } from '../../../../src/agent/database/apps/roles';
import { chooseLogin, sparePasswordOf, spareRoleOf } from '../../../../src/agent/apps/variables/spareLogin';
import { runSql, SOCKET_ENV } from '../../../../src/agent/database/sql';
import { runProgram } from '../../../../src/agent/system/program';
import { databaseNameOf } from '../../../../src/protocol/database/apps';
import { APPS_ROLE, POSTGRES_PROGRAMS } from '../../../../src/protocol/database/server';
import { eventually } from '../../rig/eventually';
import { mountBackupPrograms } from '../../rig/s3Server';
import { DEADLINE, startPostgres, stopPostgres } from './lab';

await startPostgres(await mountBackupPrograms());
after(stopPostgres);

/** An app's share of these is 6. */
const CONNECTIONS = 8;
const LONGEST = `${'a'.repeat(40)}.${'b'.repeat(15)}`;
const shop = databaseNameOf('shop');
const cache = databaseNameOf('shop.cache');
const other = databaseNameOf(LONGEST);
await runSql(`CREATE ROLE ${APPS_ROLE}`);
for (const role of [shop, cache, other]) await createRole(role, 'secret', 6);

const share = () => shareConnections(CONNECTIONS, 'key', []);
const own = (user: string) => ({ user, password: 'secret' });
const choose = (role: string) => chooseLogin(SOCKET_ENV, own(role), sparePasswordOf('key', role));

async function psql(database: string, { user, password }: ReturnType<typeof own>, stdin: string[] | PassThrough) {
  const lines: string[] = [];
  const env = { ...SOCKET_ENV, PGDATABASE: database, PGUSER: user, PGPASSWORD: password };
  const onLine = (line: string) => void lines.push(line);
  await runProgram([`${POSTGRES_PROGRAMS}/psql`, '-XqAtw'], { stdin, env, signal: DEADLINE, onLine });
  return lines.join('\n');
}

const sessions: (() => Promise<unknown>)[] = [];
const countIs = (condition: string, count: number) =>
  eventually(async () =>
    assert.deepEqual(await runSql(`SELECT count(*) FROM pg_stat_activity WHERE ${condition}`), [`${count}`]),
  );

async function hold(role: string, count: number): Promise<void> {
  for (let index = 0; index < count; index++) {
    const stdin = new PassThrough();
    stdin.write('BEGIN;\n');
    const ended = psql(role, own(role), stdin);
    sessions.push(() => (stdin.end(), ended));
  }
  await countIs(`usename = '${role}' AND state = 'idle in transaction'`, count);
}

describe('The connections of an app', () => {
  afterEach(async () => {
    await Promise.all(sessions.splice(0).map((end) => end()));
    await countIs(`usename <> 'postgres'`, 0);
    assert.deepEqual(await share(), []);
  });

  it("are the app's own while some are free, and while there is no spare login", async () => {
    assert.deepEqual(await choose(shop), own(shop));
    await hold(shop, 6);
    assert.deepEqual(await choose(shop), own(shop));
  });

  it('leave a spare login, which acts as the app and has its settings', async () => {
    await psql(shop, own(shop), [`CREATE SCHEMA "a b"; ALTER ROLE CURRENT_USER SET search_path = "a b", public;`]);
    await hold(shop, 6);
    assert.deepEqual(await share(), [{ app: 'shop', kind: 'connections', count: 6, most: 6 }]);
    assert.match(await psql(shop, own(shop), []), /too many connections for role/);
    const script = `CREATE TABLE one (); RESET ROLE; CREATE TABLE two (); DISCARD ALL; CREATE TABLE three ();
      SELECT DISTINCT schemaname, tableowner FROM pg_tables WHERE tablename IN ('one', 'two', 'three');`;
    const spare = await choose(shop);
    assert.equal(await psql(shop, spare, [script]), 'a b|app_shop');
    for (const database of [cache, other]) assert.match(await psql(database, spare, []), /permission denied/);
    assert.match(await psql(shop, { ...spare, password: 'secret' }, []), /password authentication failed/);
  });

  it('are shared by its databases, and not with other apps', async () => {
    await hold(shop, 2);
    await share();
    await hold(cache, 4);
    assert.match(await psql(cache, own(cache), []), /too many connections for role/);
    await share();
    assert.match(await psql(shop, own(shop), []), /too many connections for role/);
    await hold(other, 2);
    const holders = [
      { app: 'shop', count: 6 },
      { app: 'a'.repeat(40), count: 2 },
    ];
    assert.deepEqual((await share()).at(-1), { app: '', kind: 'connections', count: 8, most: 8, holders });
    assert.equal(
      await psql(other, await choose(other), ['SELECT current_user, session_user']),
      `${other}|${spareRoleOf(other)}`,
    );
  });

  it('cause no writes while nothing changes', async () => {
    const versions = () => runSql('SELECT xmin FROM pg_authid UNION ALL SELECT xmin FROM pg_db_role_setting');
    const before = await versions();
    await share();
    assert.deepEqual(await versions(), before);
  });

  it('are shared out while a request changes the same role', async () => {
    for (let round = 0; round < 15; round++) {
      await runSql(`ALTER ROLE ${shop} CONNECTION LIMIT 1`);
      const added = Promise.all([1, 2].map(() => createRole(shop, 'secret', 2)));
      await Promise.all([added, share().then(share)]);
    }
  });

  it('belong to a role that several requests create at once', async () => {
    for (let round = 0; round < 5; round++) {
      await Promise.all([1, 2, 3].map(() => createRole('app_new', 'secret', 2)));
      await runSql(dropRoleScript('app_new'));
    }
  });

  it('have no spare login once the database is destroyed', async () => {
    await runSql(dropRoleScript(cache) + dropRoleScript(spareRoleOf(cache)));
    await share();
    assert.deepEqual(await runSql(`SELECT rolname FROM pg_roles WHERE rolname ~ 'cache'`), []);
  });
});

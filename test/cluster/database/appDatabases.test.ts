/** The life of an app's database, with node-postgres as the client. Django is in test/cluster/window. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { it } from 'node:test';
import { DATABASE_PORTS, DATABASE_PROXY } from '../../../src/protocol/database/server';
import { clusterTag } from '../../../src/core/model/cluster';
import { connectionsOfApp } from '../../../src/core/model/database';
import { leavesReleaseCommand } from '../../../src/core/model/errors';
import { visit } from '../apps/apps';
import { deployWritten, fixturePath } from '../deploy/written';
import { eventually } from '../rig/eventually';
import { containers } from '../rig/nodes';
import { NPM_PACKAGES, serveNpmPackages } from '../rig/npmPackages';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

interface Client {
  on(event: 'error', listener: () => void): Client;
  connect(): Promise<void>;
  end(): Promise<void>;
  query(sql: string, values?: unknown[]): Promise<{ rows: unknown[] }>;
}
const pg = createRequire(`${NPM_PACKAGES}/sql/`)('pg') as { Client: new (url: string) => Client };

async function logIn(url: string): Promise<Client> {
  const client = new pg.Client(url).on('error', () => undefined);
  await client.connect();
  return client;
}

it('The databases of apps', { timeout: 900_000 }, async (t) => {
  const [operator, npm] = await Promise.all([openOperator('rows'), serveNpmPackages()]);
  t.after(() => operator.dispose());
  t.after(() => npm.close());
  const { id, nodes } = await operator.clusters.create(swarmSpec('rows', { instances: 3 }), context);
  t.after(() => containers.destroy(clusterTag(id)));
  const cluster = openCluster(operator, id);
  const { apps, databases } = operator;
  const psql = async (app: string, sql: string) => (await databases.runPsql(id, app, sql, context)).output.trim();
  const inShop = async (command: string) => (await apps.run(id, 'my-shop', command, context)).output.trim();
  const list = async () =>
    (await databases.read(id, context.signal))?.databases.map(({ app, state }) => `${app} ${state}`);
  const files = { 'package-lock.json': npm.lockOf(fixturePath('sql')) };
  const OWN_URL = 'postgres://127.0.0.1:9/own';
  const address = await deployWritten(cluster, 'my-shop', {
    fixture: 'sql',
    files: { ...files, Procfile: 'web: node server.js' },
    values: { DATABASE_URL: OWN_URL },
  });

  await t.test("the user's DATABASE_URL is replaced only with consent, and a cancelled setup resumes", async () => {
    await assert.rejects(databases.add(id, 'my-shop', context), /"replace": true/);
    await assert.rejects(databases.add(id, 'missing', context), { code: 'notFound' });
    assert.deepEqual([await list(), await inShop('echo $DATABASE_URL')], [undefined, OWN_URL]);

    const cancel = new AbortController();
    const report = (_: string, fraction = 0) => (fraction >= 0.5 ? cancel.abort() : undefined);
    await assert.rejects(databases.add(id, 'my-shop', { signal: cancel.signal, report }, { replace: true }), {
      name: 'AbortError',
    });
    await databases.add(id, 'my-shop', context, { replace: true });
    assert.equal(await visit(address), '500 relation "visits" does not exist');
  });

  await t.test('the release command, the processes and Run Command reach the database', async () => {
    await deployWritten(cluster, 'my-shop', { fixture: 'sql', files });
    assert.equal(await visit(address), '200 app_my_shop');
    assert.equal(await inShop(`node query.js 'SELECT count(*) > 0 AS found FROM visits'`), '[{"found":true}]');
  });

  await t.test('neither a rollback, a new value nor a second Add Database changes the address', async () => {
    const url = await inShop('echo $DATABASE_URL');
    assert.match(url, /^postgresql:\/\/app_my_shop:/);
    await apps.rollBack(id, 'my-shop', 2, context);
    for (const value of [OWN_URL, null])
      await assert.rejects(apps.setConfig(id, 'my-shop', { DATABASE_URL: value }, context), /nothing was changed/);
    await databases.add(id, 'my-shop', context);
    assert.deepEqual([await inShop('echo $DATABASE_URL'), await visit(address)], [url, '200 app_my_shop']);
  });

  await t.test('an app keeps the scheme that its user has chosen', async () => {
    await operator.ask(id, 'databases', 'setUrlScheme', { app: 'my-shop', scheme: 'postgres' }, context);
    await databases.add(id, 'my-shop', context);
    assert.match(await inShop('echo $DATABASE_URL'), /^postgres:\/\//);
    assert.match((await databases.connect(id, 'my-shop', context.signal)).url, /^postgres:\/\//);
    assert.equal(await visit(address), '200 app_my_shop');
  });

  // Its release command runs the SQL in its configuration, with the URL that is composed there.
  const migrate = (SQL: string, signal = context.signal) =>
    apps.setConfig(id, 'my-shop', { SQL }, { ...context, signal });
  const warnings = async () => (await cluster.look()).database?.warnings.join('\n') ?? '';

  await t.test('further databases come with one release, and values refer to them', async () => {
    const newest = async () => (await apps.readDetails(id, 'my-shop', context.signal)).releases[0]?.version ?? 0;
    const before = await newest();
    await databases.add(id, 'my-shop', context, { names: ['cache', 'queue'] });
    assert.equal(await newest(), before + 1);
    assert.deepEqual(await list(), ['my-shop attached', 'my-shop.cache attached', 'my-shop.queue attached']);
    assert.equal(await psql('my-shop.cache', 'SELECT current_user'), 'current_user\napp__my_shop_cache');

    const COMPOSED =
      'postgresql://${{database.user}}:${{database.password}}@${{database.host}}:${{database.port}}/${{database.name}}';
    await apps.setConfig(id, 'my-shop', { COMPOSED, QUEUE: '${{database.queue.url}}', SQL: 'SELECT 1' }, context);
    const Procfile = 'release: node query.js "$SQL" "$COMPOSED"\nweb: DATABASE_URL="$COMPOSED" node server.js';
    await deployWritten(cluster, 'my-shop', { fixture: 'sql', files: { ...files, Procfile } });
    assert.equal(await visit(address), '200 app_my_shop');
    assert.equal(
      await inShop(`for url in $CACHE_DATABASE_URL $QUEUE; do node query.js 'SELECT current_user AS u' $url; done`),
      '[{"u":"app__my_shop_cache"}]\n[{"u":"app__my_shop_queue"}]',
    );
  });

  await t.test(
    'the databases of an app share its connections, and psql and a migration work without a free one',
    async () => {
      const share = connectionsOfApp((await cluster.look()).database?.connections ?? 0);
      const urls = [];
      for (const name of ['cache', 'queue'])
        urls.push((await databases.connect(id, `my-shop.${name}`, context.signal)).url);
      const clients = await Promise.allSettled(urls.flatMap((url) => Array.from({ length: share }, () => logIn(url))));
      await eventually(async () =>
        assert.match(await warnings(), new RegExp(`my-shop uses 3\\d of its ${share} database`)),
      );
      const count = `SELECT count(*) <= ${share} AS fits FROM pg_stat_activity WHERE usename ~ '^app_'`;
      await eventually(async () => assert.equal(await psql('my-shop', count), 'fits\nt'));
      await migrate('CREATE TABLE made AS SELECT session_user::text AS login');
      const made = `SELECT login, tableowner FROM made, pg_tables WHERE tablename = 'made'`;
      assert.equal(await psql('my-shop', made), 'login,tableowner\nadm_my_shop,app_my_shop');
      assert.ok(clients.filter(({ status }) => status === 'fulfilled').length > share / 2);
      for (const name of ['cache', 'queue']) databases.disconnect(id, `my-shop.${name}`);
      await eventually(async () => assert.doesNotMatch(await warnings(), /connections/));
    },
  );

  await t.test('a cancelled migration that waits for a lock can be stopped, and the site answers again', async () => {
    const reader = await logIn((await databases.connect(id, 'my-shop', context.signal)).url);
    await reader.query('BEGIN; TABLE visits');
    const cancel = new AbortController();
    const cancelled = assert.rejects(migrate('ALTER TABLE visits ADD late int', cancel.signal), leavesReleaseCommand);
    const waiting = () => psql('my-shop', 'SELECT count(*) FROM pg_locks WHERE NOT granted');
    await eventually(async () => assert.equal(await waiting(), 'count\n1'));
    cancel.abort();
    await cancelled;
    await eventually(async () => assert.match(await warnings(), /waited for a lock.*Stop Release Command/));

    const stop = () => operator.ask(id, 'databases', 'stopReleaseCommand', { app: 'my-shop' }, context);
    assert.deepEqual([await stop(), await stop()], [{ wasRunning: true }, { wasRunning: false }]);
    await eventually(async () => assert.equal(await waiting(), 'count\n0'));
    assert.equal(await visit(address), '200 app_my_shop');
    await reader.end();
    assert.match(await psql('my-shop', 'SELECT late FROM visits'), /does not exist/);
  });

  await t.test('a destroyed further database takes its values with it, and leaves the others', async () => {
    await databases.destroy(id, 'my-shop.queue', context);
    assert.equal(await inShop('echo "$QUEUE$QUEUE_DATABASE_URL" ${CACHE_DATABASE_URL##*/}'), 'app__my_shop_cache');
    await databases.destroy(id, 'my-shop.cache', context);
    assert.equal(await psql('my-shop', `SELECT rolname FROM pg_roles WHERE rolname ~ '__'`), 'rolname');
    await migrate('SELECT 1');
  });

  await t.test('an app reaches no other database, no file of the server, and neither etcd nor Patroni', async () => {
    await apps.create(id, 'postgres', context);
    await databases.add(id, 'postgres', context);
    for (const other of ['app_postgres', 'postgres', 'template1']) {
      assert.match(await inShop(`node query.js 'SELECT 1' \${DATABASE_URL%/*}/${other}`), /no pg_hba.conf entry/);
      assert.match(await psql('my-shop', `\\connect ${other}`), /permission denied|no pg_hba.conf entry/);
    }
    for (const sql of [
      'SET ROLE app_postgres',
      "SELECT pg_read_file('PG_VERSION')",
      'CREATE DATABASE more',
      'ALTER ROLE app_my_shop CONNECTION LIMIT -1',
    ])
      assert.match(await psql('my-shop', sql), /permission denied/, sql);
    const hosts = [DATABASE_PROXY.host, ...nodes.map(({ privateAddress }) => privateAddress)].join(' ');
    const ports = [DATABASE_PROXY.port, ...Object.values(DATABASE_PORTS)].join(' ');
    assert.equal(
      await inShop(
        `for h in ${hosts}; do for p in ${ports}; do nc -w 3 $h $p -e true 2> /dev/null && echo $h:$p & done; done; wait`,
      ),
      `${DATABASE_PROXY.host}:${DATABASE_PROXY.port}`,
    );
  });

  await t.test('this computer connects, up to a limit that leaves connections for other apps', async () => {
    const { url } = await databases.connect(id, 'postgres', context.signal);
    const limit = connectionsOfApp((await cluster.look()).database?.connections ?? 0);
    const clients = await Promise.all(Array.from({ length: limit }, () => logIn(url)));
    const text = 'ü'.repeat(3_000_000);
    assert.deepEqual((await clients[0]?.query('SELECT $1::text AS text', [text]))?.rows, [{ text }]);
    await assert.rejects(logIn(url), /too many connections for role/);
    assert.equal(await inShop(`node query.js 'SELECT 1 AS one'`), '[{"one":1}]');
    await Promise.all(clients.map((client) => client.query('BEGIN')));
    await eventually(async () =>
      assert.equal(await psql('postgres', 'SELECT current_user'), 'current_user\napp_postgres'),
    );
    databases.disconnect(id, 'postgres');
    const count = 'SELECT count(*) FROM pg_stat_activity WHERE usename = current_user';
    await eventually(async () => assert.equal(await psql('postgres', count), 'count\n1'));
  });

  await t.test('pgvector can be turned on', async () => {
    const distance = `CREATE EXTENSION IF NOT EXISTS vector; SELECT '[0,3]'::vector <-> '[4,0]' AS distance`;
    assert.match(await psql('postgres', distance), /permission denied/);
    await operator.ask(id, 'databases', 'enableVector', { app: 'postgres' }, context);
    assert.match(await psql('postgres', distance), /^distance\n5/);
  });

  await t.test('Destroy App keeps the data, and a new app inherits it only with consent', async () => {
    await psql('postgres', `CREATE TABLE kept AS SELECT 'grüße' AS word`);
    await apps.destroy(id, 'postgres', context);
    await apps.create(id, 'postgres', context);
    await assert.rejects(databases.add(id, 'postgres', context), /"inherit": true/);
    assert.deepEqual(await list(), ['my-shop attached', 'postgres kept']);
    await databases.add(id, 'postgres', context, { inherit: true });
    assert.equal(await psql('postgres', 'TABLE kept'), 'word\ngrüße');
  });

  await t.test(
    'Destroy Database ends its sessions and takes the address away, and the next database is empty',
    async () => {
      await logIn((await databases.connect(id, 'my-shop', context.signal)).url);
      await databases.destroy(id, 'my-shop', context);
      assert.deepEqual([await list(), await inShop('echo $DATABASE_URL')], [['postgres attached'], '']);
      await databases.add(id, 'my-shop', context);
      assert.equal(await visit(address), '500 relation "visits" does not exist');
    },
  );

  await t.test('Destroy Cluster names the databases, also when all nodes are off', async () => {
    await assert.rejects(
      operator.clusters.destroy(id, context),
      /"deleteDatabases": true.*my-shop.*postgres \(\d+ MB\)/,
    );
    for (const { name } of nodes) await operator.nodes.power(id, name, 'power_off', context, { breakQuorum: true });
    await assert.rejects(operator.clusters.destroy(id, context), /my-shop, postgres .*out of date/);
    await operator.clusters.destroy(id, { ...context, deleteDatabases: true });
  });
});

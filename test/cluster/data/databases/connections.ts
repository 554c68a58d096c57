/** What an app can reach and hold, and what stays for others. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { connectionsOfApp } from '../../../../src/core/model/data/database';
import { leavesReleaseCommand } from '../../../../src/core/model/errors';
import { DATABASE_PORTS, DATABASE_PROXY } from '../../../../src/protocol/database/server';
import { visit } from '../../apps/apps';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { subtestsOf } from '../cluster';
import { logIn } from './client';
import type { MyShop } from './myShop';

/** It needs the additional databases and the release command of `testDatabaseValues`. */
export async function testConnections(t: TestContext, { cluster, address, psql, inShop }: MyShop) {
  const { operator, id } = cluster;
  const { apps, databases } = operator;
  const step = subtestsOf(t, cluster);

  // Its release command runs the SQL in its configuration, with the URL that is composed there.
  const migrate = (SQL: string, signal = context.signal) =>
    apps.setConfig(id, 'my-shop', { SQL }, { ...context, signal });
  const warnings = async () => (await cluster.look()).database?.warnings.join('\n') ?? '';

  await step(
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

  await step('a cancelled migration that waits for a lock can be stopped, and the site answers again', async () => {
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

  await step('a destroyed additional database takes its variables with it, and leaves the others', async () => {
    await databases.destroy(id, 'my-shop.queue', context);
    assert.equal(await inShop('echo "$QUEUE$QUEUE_DATABASE_URL" ${CACHE_DATABASE_URL##*/}'), 'app__my_shop_cache');
    await databases.destroy(id, 'my-shop.cache', context);
    assert.equal(await psql('my-shop', `SELECT rolname FROM pg_roles WHERE rolname ~ '__'`), 'rolname');
    await migrate('SELECT 1');
  });
}

export async function testIsolation(t: TestContext, { cluster, psql, inShop }: MyShop) {
  const { operator, id } = cluster;
  const { apps, databases } = operator;
  const step = subtestsOf(t, cluster);

  await step('an app reaches no other database, no file of the server, and neither etcd nor Patroni', async () => {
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
    const { nodes } = await cluster.look();
    const hosts = [DATABASE_PROXY.host, ...nodes.map(({ privateAddress }) => privateAddress)].join(' ');
    const ports = [DATABASE_PROXY.port, ...Object.values(DATABASE_PORTS)].join(' ');
    assert.equal(
      await inShop(
        `for h in ${hosts}; do for p in ${ports}; do nc -w 3 $h $p -e true 2> /dev/null && echo $h:$p & done; done; wait`,
      ),
      `${DATABASE_PROXY.host}:${DATABASE_PROXY.port}`,
    );
  });

  await step('this computer connects, up to a limit that leaves connections for other apps', async () => {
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

  await step('pgvector can be turned on', async () => {
    const distance = `CREATE EXTENSION IF NOT EXISTS vector; SELECT '[0,3]'::vector <-> '[4,0]' AS distance`;
    assert.match(await psql('postgres', distance), /permission denied/);
    await operator.ask(id, 'databases', 'enableVector', { app: 'postgres' }, context);
    assert.match(await psql('postgres', distance), /^distance\n5/);
  });
}

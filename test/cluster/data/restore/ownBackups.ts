/** Restores on the cluster that has taken the backups. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { OperationContext } from '../../../../src/core/model/cluster/requests';
import { folderOf } from '../../apps/apps';
import { sqlAsApp, sqlOn, waitForDatabase } from '../../rig/database';
import { eventually } from '../../rig/eventually';
import { context, keepingWork } from '../../rig/window';
import { subtestsOf } from '../cluster';
import type { OldCluster } from './oldCluster';
import { cancelAt, SITE, siteOn } from './site';

export async function testRepeatedRestores(t: TestContext, { cluster, bucket, older, newer }: OldCluster) {
  const { sql, rows, key, shell, isPaused, restoreRows, restoreApp, undo } = siteOn(cluster, bucket);
  const step = subtestsOf(t, cluster);

  await step('a cancelled Restore Database leaves the old or the new rows, and can be repeated', async () => {
    await cancelAt(/ of /, (on) => restoreRows(older, on));
    assert.match((await rows()) ?? '', /^1( 2)?$/);
    await eventually(() => restoreRows(older), 60_000);
    assert.equal(await rows(), '1');
  });

  await step('a second Restore Database loads the backup again, and keeps what it replaces', async () => {
    await sql('INSERT INTO t VALUES (3)');
    await restoreRows(older);
    assert.equal(await rows(), '1');
    await undo();
    assert.equal(await rows(), '1 3');
  });

  await step(
    'a cancelled Restore Cluster is resumed, and gives a destroyed app its kept rows, keys and files',
    async () => {
      await cluster.operator.apps.destroy(cluster.id, SITE, context);
      await cancelAt(/Downloading the image/, (on) => restoreApp(newer, { isOldClusterGone: true }, on));
      assert.match(await restoreApp(older, { isOldClusterGone: true }), /^skipped: .*choose its backup/);
      assert.match(await restoreApp(newer, { isOldClusterGone: true }), /^restored: .*that was kept/);
      assert.deepEqual([await rows(), await shell('cat /data/file'), await isPaused()], ['1 3', 'first', false]);
      assert.match(await key(), /first/);
    },
  );

  await step('a second Restore Cluster changes nothing, and says so', async () => {
    assert.match(await restoreApp(newer, {}), /^skipped: .*nothing was loaded.*Destroy App/);
    assert.deepEqual([await rows(), await isPaused()], ['1 3', false]);
  });
}

export async function testRestoreInFailover({ cluster }: OldCluster) {
  const { operator, id } = cluster;
  const { backups } = operator;
  const app = 'shop.cache';
  const rows = () => sqlAsApp(cluster, app, 'TABLE entries');
  const fileWith = (sql: string) =>
    ({ kind: 'file', path: `${folderOf({ 'dump.sql': sql }).folder}/dump.sql` }) as const;
  const { primary } = await waitForDatabase(cluster);
  const source = fileWith("CREATE TABLE entries AS SELECT 'waited' AS body;");
  const waiting = await backups.loadRestore(id, app, { source, title: 'a text' }, context);
  assert.ok('id' in waiting);
  const { basis } = await operator.ask(id, 'databases', 'reviewRestore', { app, id: waiting.id }, context);
  const finish = (on: OperationContext) =>
    operator.ask(id, 'databases', 'finishRestore', { app, id: waiting.id, basis }, on);
  await assert.rejects(finish(context), /shop has scheduled jobs.* workers\./);

  const slow = fileWith('CREATE TABLE entries (body text); SELECT pg_sleep(300);');
  const failing = assert.rejects(backups.restore(id, app, slow, keepingWork));
  const SLEEPING = "SELECT usename FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
  await eventually(async () => assert.equal(await sqlOn(cluster, primary, SLEEPING), 'app__shop_cache'), 60_000);
  await operator.nodes.power(id, primary, 'power_off', context);
  const [next] = await Promise.all([waitForDatabase(cluster, 2), failing]).finally(() =>
    operator.nodes.power(id, primary, 'power_on', context),
  );
  assert.match(await rows(), /cached/);

  const LEFT = "SELECT datname FROM pg_database WHERE datname ~ '^deis_restore'";
  await eventually(async () => assert.equal(await sqlOn(cluster, next.primary, LEFT), ''), 120_000, 2_000);
  await eventually(async () => assert.deepEqual(await finish(keepingWork), { isSwitched: true }), 120_000, 2_000);
  assert.match(await rows(), /waited/);
  await backups.restore(id, app, { kind: 'undo' }, context);
  assert.match(await rows(), /cached/);
}

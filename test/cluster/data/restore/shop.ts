/** Restore Cluster on nodes that have neither PostgreSQL nor Redis yet. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { OperationContext } from '../../../../src/core/model/cluster/requests';
import { sqlAsApp } from '../../rig/database';
import { visitRouter } from '../../rig/visitRouter';
import { context } from '../../rig/window';
import { runInApp } from '../cluster';
import type { NewCluster } from './newCluster';
import type { OldCluster } from './oldCluster';
import { cancelAt } from './site';

export async function restoreShop(t: TestContext, old: OldCluster, { cluster, routers }: NewCluster) {
  const { countedBucket: bucket, newer, gitKey } = old;
  const { operator, id } = cluster;
  const { clusterRestores } = operator;
  const { signal } = context;
  const source = { bucket, id: newer.apps };
  const restore = (on: OperationContext) => clusterRestores.restore(id, source, on);
  const readStates = async () => (await clusterRestores.read(id, source, context)).apps.map(({ state }) => state);

  await t.test('the passphrase alone opens the backups', async () => {
    await assert.rejects(clusterRestores.list(id, { ...bucket, passphrase: 'wrong' }, context), {
      code: 'wrongPassphrase',
    });
    const backups = await clusterRestores.list(id, bucket, context);
    assert.equal(backups.find((each) => each.cluster === old.cluster.id)?.id, newer.apps);
  });

  await t.test('it is resumed after two cancels, and ends with the app answering', async () => {
    await cancelAt(/^shop: Loading the database shop\.cache/, restore);
    assert.deepEqual(await readStates(), ['needsData', 'exists']);
    await cancelAt(/^shop: Downloading the image/, restore);
    assert.deepEqual(await readStates(), ['needsStart', 'exists']);
    const [shop = assert.fail(), site] = (await restore(context)).apps;
    assert.deepEqual([shop.outcome, shop.status], ['restored', 200], shop.notes.join());
    assert.match(shop.notes.join(), /^The Redis of shop starts empty/);
    assert.equal(site?.outcome, 'skipped');
  });

  await t.test("it leaves the user's own app of the same name alone", async () => {
    assert.equal(await visitRouter(routers[0] ?? '', 'site.new.test'), 'another site');
  });

  await t.test('the rows are back before the release command runs', async () => {
    for (const router of routers) assert.equal(await visitRouter(router, 'shop.new.test'), 'app_shop');
    assert.match(await sqlAsApp(cluster, 'shop', "SELECT string_agg(notes::text, ' ') FROM releases"), /^500 500$/m);
  });

  await t.test('the app has the configuration, with the values of the new cluster', async () => {
    const script = 'printf "%s|" "$KEY" "${REDIS_URL%%:*}"; node query.js "TABLE entries" "$COPY"';
    assert.match(await runInApp(cluster, 'shop', script), /^grüße\n\$1\|redis\|.*cached/);
    assert.equal((await operator.redis.list(id, signal))[0]?.isCache, true);
    assert.deepEqual(
      (await operator.git.listKeys(id, signal)).map((key) => key.fingerprint),
      [gitKey.fingerprint],
    );
  });

  await t.test('it never replaces an app that exists', async () => {
    await sqlAsApp(cluster, 'shop', 'DELETE FROM notes');
    const again = await clusterRestores.restore(id, { ...source, apps: ['shop'], isOldClusterGone: true }, context);
    assert.equal(again.apps[0]?.outcome, 'skipped');
    assert.match(await sqlAsApp(cluster, 'shop', 'SELECT count(*) FROM notes'), /^0$/m);
    await assert.rejects(clusterRestores.restore(id, { ...source, apps: ['blog'] }, context), /no app named blog/);
  });
}

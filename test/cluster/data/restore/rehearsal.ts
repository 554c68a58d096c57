/** The site comes to the new cluster: first its rows, then as a paused rehearsal, and then for good. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { eventually, eventuallyInCloud } from '../../rig/eventually';
import type { Pebble } from '../../rig/pebble';
import { readNodePage, visitRouter } from '../../rig/visitRouter';
import { context } from '../../rig/window';
import type { NewCluster } from './newCluster';
import type { OldCluster } from './oldCluster';
import { DOMAIN, OTHER_DOMAIN, SITE, siteOn } from './site';

const FOR_GOOD = { apps: [SITE], isOldClusterGone: true };

async function visitSecurely(host: string, { root: ca }: Pebble): Promise<string> {
  const options = { host, servername: DOMAIN, ca, headers: { host: DOMAIN }, agent: false };
  const [reply] = (await once(get({ ...options, signal: AbortSignal.timeout(10_000) }), 'response')) as [
    IncomingMessage,
  ];
  return await text(reply);
}

async function testNamesake(t: TestContext, old: OldCluster, { cluster }: NewCluster) {
  const { countedBucket: bucket, newer } = old;
  const { operator, id } = cluster;
  const { rows, key, shell, addFolder, restoreRows } = siteOn(cluster, bucket);

  await t.test('an app of the same name gets no row, key or file of the old one without a question', async () => {
    await operator.apps.scale(id, SITE, { web: 1 }, context);
    await operator.databases.add(id, SITE, context);
    await assert.rejects(rows(), /relation "t" does not exist/);
    await operator.redis.add(id, SITE, context);
    assert.doesNotMatch(await key(), /first/);
    assert.match((await addFolder(false)) ?? '', /shared-folders\/site/);
    assert.match(await shell('cat /data/file'), /No such file/);
  });

  await t.test("Restore Database loads the old cluster's rows", async () => {
    await assert.rejects(operator.backups.list(id, context, { ...bucket, passphrase: 'wrong' }), {
      code: 'wrongPassphrase',
    });
    const dumps = await operator.backups.list(id, context, bucket);
    assert.equal(dumps.find((dump) => dump.id === newer.dump)?.cluster, old.cluster.id);
    await restoreRows(newer);
    assert.equal(await rows(), '1 2');
  });
}

async function testPause(t: TestContext, old: OldCluster, { cluster, routers }: NewCluster) {
  const { countedBucket: bucket, older, newer, pebble, receiver, requests } = old;
  const { operator, id } = cluster;
  const { rows, shell, isPaused, restoreApp } = siteOn(cluster, bucket);
  const countOrders = () => pebble.log().split('Added order').length - 1;
  const orders = countOrders();

  await t.test('the data of a destroyed app is replaced only on request', async () => {
    await operator.apps.destroy(id, SITE, context);
    assert.match(await restoreApp(older, {}), /^skipped: .*name site in "apps"/);
    const { apps, records } = await operator.clusterRestores.restore(
      id,
      { bucket, id: older.apps, apps: [SITE] },
      context,
    );
    assert.match(apps[0]?.notes.join() ?? '', /^The backup replaces the rows.*The shared folder of site stays/);
    assert.deepEqual([apps[0]?.outcome, apps[0]?.status], ['restored', 200]);
    assert.equal(await rows(), '1');
    assert.deepEqual(new Set(records), new Set([DOMAIN, OTHER_DOMAIN].map((name) => ({ name, addresses: routers }))));
  });

  await t.test('every router serves the page with the old certificate', async () => {
    for (const router of routers)
      assert.equal(await eventually(() => visitSecurely(router, pebble), 20_000), 'site is up');
    assert.ok(orders > 0, pebble.log());
    assert.equal(countOrders(), orders);
  });

  await t.test('a rehearsal is never taken for the chosen backup', async () => {
    assert.match(await restoreApp(newer, FOR_GOOD), /^skipped: .*stays paused.*Destroy App and Destroy Redis/);
    assert.deepEqual([await rows(), await isPaused()], ['1', true]);
  });

  await t.test('the pause holds back workers, jobs, alerts and the redirect to the primary domain', async () => {
    const [shop, site] = await operator.apps.list(id, context.signal);
    assert.deepEqual([shop?.isPaused, shop?.structure, site?.structure], [true, { web: 1, worker: 0 }, { web: 2 }]);
    assert.deepEqual(
      shop?.jobs?.map(({ nextAt }) => nextAt),
      [undefined],
    );
    assert.deepEqual([receiver.requests, (await cluster.look()).alerts], [[], undefined]);
    assert.equal(await visitRouter(routers[0] ?? '', OTHER_DOMAIN), 'site is up');
  });

  await t.test('nothing is written to the backups or the shared folder', async () => {
    assert.match(await shell('cat /data/file; rm /data/file'), /first.*Read-only/s);
    assert.deepEqual(
      requests.filter((line) => !/^(GET|HEAD) /.test(line)),
      [],
    );
  });
}

async function testEndOfPause(
  t: TestContext,
  { countedBucket: bucket, newer, receiver }: OldCluster,
  { cluster, routers }: NewCluster,
) {
  const { operator, id } = cluster;
  const { apps } = operator;
  const { rows, key, shell, isPaused, restoreApp, undo } = siteOn(cluster, bucket);
  const endedAt = Date.now();

  await t.test('after the pause, the shared folder takes writes', async () => {
    await operator.clusterRestores.endPause(id, context);
    await shell('echo more >> /data/file');
    assert.equal(await shell('cat /data/file'), 'first\nmore');
    assert.equal(await isPaused(), false);
  });

  await t.test('the chosen backup replaces a destroyed rehearsal, which can be undone', async () => {
    await apps.destroy(id, SITE, context);
    await operator.redis.destroy(id, SITE, context);
    assert.match(await restoreApp(newer, FOR_GOOD), /^restored: /);
    assert.deepEqual([await rows(), await isPaused()], ['1 2', false]);
    assert.match(await key(), /first/);
    await assert.rejects(readNodePage(routers[0] ?? '', OTHER_DOMAIN), /status 30\d/);
    await undo();
    assert.equal(await rows(), '1');
  });

  await t.test('after the pause, workers, jobs and alerts run', async () => {
    await eventuallyInCloud(async () => {
      const { processes } = await apps.readDetails(id, 'shop', context.signal);
      assert.ok(processes.some(({ type, state }) => type === 'worker' && state === 'up'));
      const paths = receiver.requests.map(({ url = '' }) => url);
      const dueTimes = paths.flatMap((path) => (path.startsWith('/job/') ? Date.parse(path.slice(5)) : []));
      assert.ok(paths.includes('/beat') && dueTimes.length > 0 && dueTimes.every((due) => due > endedAt), paths.join());
    }, 120_000);
  });
}

/** The shop must be restored, and still paused. */
export async function testRehearsal(t: TestContext, old: OldCluster, next: NewCluster) {
  await testNamesake(t, old, next);
  await testPause(t, old, next);
  await testEndOfPause(t, old, next);
}

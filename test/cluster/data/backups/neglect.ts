/** What an absent owner is told, and can still get back. test/integration/scenarios/agent/alerts has the alerts that take longer. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Message } from '../../../../src/agent/cluster/alertsRecord';
import { DAY } from '../../../../src/core/model/measures';
import { startReceiver } from '../../../webhookReceiver';
import { eventually } from '../../rig/eventually';
import { INTERNET } from '../../rig/stage';
import { context } from '../../rig/window';
import { backUp } from '../cluster';
import { APP, APP_KEY, CONTENT, ORDERS, type Orders } from './orders';
import { moveRows, readConfigInBucket, recipeWith } from './recipes';

const UPDATE_FAILURE = '/var/lib/deis/update-failure.json';

export async function survivesNeglect(t: TestContext, orders: Orders) {
  const { cluster, primary, sql, history, listBackups, readContent } = orders;
  const { operator, id } = cluster;
  const webhook = await startReceiver(t, INTERNET);
  const kinds = () => webhook.requests.map(({ body }) => (JSON.parse(body) as Message).kind);
  const waitForAlert = (kind: string) =>
    eventually(async () => assert.ok(kinds().includes(kind), kinds().join()), 90_000);
  await operator.alerts.setUp(id, { url: webhook.origin, format: 'json' }, context);
  const failure = JSON.stringify({ since: Date.now() - 3 * DAY, reason: 'apt failed' });
  await cluster.onNode(primary, 'sudo', 'sh', '-c', `echo '${failure}' > ${UPDATE_FAILURE}`);
  t.after(() => cluster.onNode(primary, 'sudo', 'rm', UPDATE_FAILURE));

  const content = await readContent();
  await sql("DELETE FROM orders WHERE id > 100; INSERT INTO orders (note) VALUES ('newer')");
  await backUp(cluster);

  await t.test('one table is brought back, beside the newer rows', async () => {
    const { completeAt } = await eventually(
      async () => (await history())?.shrinkage ?? assert.fail('The loss went unnoticed.'),
      10_000,
    );
    const complete = (await listBackups()).find(({ takenAt }) => takenAt === completeAt) ?? assert.fail();
    await operator.backups.loadRestore(id, APP, { source: { kind: 'backup', id: complete.id }, title: '' }, context);
    await sql(recipeWith('\\connect :loaded'));
    assert.match(await sql("DELETE FROM orders WHERE note = 'newer' RETURNING id"), new RegExp(`${ORDERS + 1}`));
    assert.equal(await readContent(), content);
  });
  await t.test('an alert reports the DELETE', () => waitForAlert('shrinkage'));
  await t.test('an alert reports updates that keep failing', () => waitForAlert('updates'));
}

export async function letsOwnerLeave({ cluster, root, bucket, readContent }: Orders) {
  assert.equal((await readConfigInBucket(root, bucket, APP))?.['APP_KEY'], APP_KEY);
  assert.equal(await moveRows(cluster, root, CONTENT), await readContent());
}

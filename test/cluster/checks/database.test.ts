import assert from 'node:assert/strict';
import { it } from 'node:test';
import { deploy, visit } from '../apps/apps';
import { context } from '../rig/window';
import { sendFormWithoutTable } from './failingForm';
import { checkedCluster, fixture, waitForWarnings } from './warnings';

it('An app that gets requests is warned until it connects, however briefly', { timeout: 900_000 }, async (t) => {
  const cluster = await checkedCluster();
  const { operator, id } = cluster;
  t.after(() => operator.dispose());
  await operator.apps.create(id, 'orders', context);
  await operator.databases.add(id, 'orders', context);
  const { address, findings } = await deploy(cluster, 'orders', fixture('orders'));
  assert.equal(findings, undefined);

  for (let count = 0; count < 10; count++) assert.equal(await visit(address), '200 No orders');
  await waitForWarnings(cluster, 'orders', ['unusedDatabase DATABASE_URL']);

  assert.equal(await visit(`${address}/count`), '200 0');
  await waitForWarnings(cluster, 'orders', []);

  await t.test('One form that fails is named with its cause, until it works', async (step) => {
    step.diagnostic(`The warning took ${await sendFormWithoutTable(cluster, 'orders', address)} ms.`);
  });
});

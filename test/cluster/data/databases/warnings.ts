/** The warnings about running apps that need a database. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { deploy, visit } from '../../apps/apps';
import { fixture, waitForWarnings } from '../../checks/warnings';
import { context, type OpenCluster } from '../../rig/window';
import { subtestsOf } from '../cluster';

/** Half a minute, less the pause between two polls of a window. */
const LIMIT_MS = 20_000;

/** For an app from the fixture `orders`. Resolves with the time from the failure to its warning. */
async function sendFormWithoutTable(cluster: OpenCluster, app: string, address: string): Promise<number> {
  const send = () => visit(`${address}/signup`, undefined, 'POST');
  assert.match(await send(), /^500/);
  const sentAt = Date.now();
  assert.match(await visit(`${address}/signup`), /^200/);
  const [{ text, at = 0 } = assert.fail()] = await waitForWarnings(cluster, app, ['failingPath POST /signup']);
  const tookMs = Date.now() - sentAt;
  assert.match(text, /^POST \/signup fails with error 500\. A table that \S+ needs does not exist\./);
  assert.ok(tookMs < LIMIT_MS, `The warning took ${tookMs} ms.`);

  const moment = { since: at - 2_000, until: at + 2_000, text: '', lines: 100 };
  const { lines } = await cluster.operator.apps.searchLogs(cluster.id, app, moment, context);
  assert.match(lines.map((line) => line.text).join('\n'), /relation "users" does not exist/);

  await visit(`${address}/setup`);
  assert.equal(await send(), '200 Done');
  await visit(`${address}/pay`, undefined, 'POST');
  const [quoted] = await waitForWarnings(cluster, app, ['failingPath POST /pay']);
  assert.match(quoted?.text ?? '', /"ValueError: No prices in \[hidden\]" at app\.py:\d+/);
  return tookMs;
}

export async function testDatabaseWarnings(t: TestContext, cluster: OpenCluster) {
  const { operator, id } = cluster;
  const step = subtestsOf(t, cluster);
  await operator.apps.create(id, 'orders', context);
  await operator.databases.add(id, 'orders', context);
  const { address, findings } = await deploy(cluster, 'orders', fixture('orders'));

  await step('an app that gets requests is warned until it connects, however briefly', async () => {
    assert.equal(findings, undefined);

    for (let count = 0; count < 10; count++) assert.equal(await visit(address), '200 No orders');
    await waitForWarnings(cluster, 'orders', ['unusedDatabase DATABASE_URL']);

    assert.equal(await visit(`${address}/count`), '200 0');
    await waitForWarnings(cluster, 'orders', []);
  });

  await step('one form that fails is named with its cause, until it works', async (test) => {
    test.diagnostic(`The warning took ${await sendFormWithoutTable(cluster, 'orders', address)} ms.`);
  });
}

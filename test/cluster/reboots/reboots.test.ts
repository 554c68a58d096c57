import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { WEEKDAYS } from '../../../src/core/model/reboots';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import { startReceiver } from '../../webhookReceiver';
import { giveToken, holderId } from '../setup/movingAddress';
import { deploy, siteOf } from '../apps/apps';
import { setUpDatabaseServer, sqlOn, waitForDatabase } from '../rig/database';
import { startDigitalOcean } from '../rig/digitalOcean';
import { eventually, eventuallyInCloud } from '../rig/eventually';
import { recordChange } from '../rig/records';
import { INTERNET } from '../rig/stage';
import { visitRouter } from '../rig/visitRouter';
import { context, openCluster, openOperator, secretsOf, swarmSpec } from '../rig/window';

const MINUTE = 60_000;
const MAKE_LATE = recordChange(
  'deis.reboots',
  '(text) => { const record = JSON.parse(text); record.current.since -= 3e5; return JSON.stringify(record); }',
);

function windowOf(hoursAgo: number) {
  const start = new Date(Date.now() - hoursAgo * 60 * MINUTE);
  return { window: { day: WEEKDAYS[start.getUTCDay()] ?? assert.fail(), hour: start.getUTCHours() } };
}

it('Weekly reboots on droplets with a database', { timeout: 30 * MINUTE }, async (story) => {
  const rig = await startDigitalOcean();
  story.after(() => rig.close());
  await secretsOf('reboots').store(tokenSecret('digitalocean'), rig.token);
  let operator = await openOperator('reboots', rig.apiUrl);
  story.after(() => operator.dispose());
  const spec = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-1gb', instances: 3 } as const;
  const { id } = await operator.clusters.create(swarmSpec('ocean', { ...spec, reservedIp: true }), context);
  let cluster = openCluster(operator, id);
  const webhook = await startReceiver(story, INTERNET);
  const alerts = () =>
    webhook.requests
      .map(({ body }) => JSON.parse(body) as Record<string, string>)
      .map(({ status, kind, subject }) => `${status} ${kind} ${subject}`);
  await giveToken(rig, cluster);
  await Promise.all([setUpDatabaseServer(cluster), deploy(cluster, 'site', siteOf('up'))]);
  await operator.alerts.setUp(id, { url: webhook.origin, format: 'json' }, context);
  webhook.requests.length = 0;
  const { nodes, domain = '' } = await cluster.look();
  const names = nodes.map(({ name }) => name);
  const makeDue = () => Promise.all(names.map((name) => cluster.onNode(name, 'sudo', 'touch', '/run/reboot-required')));

  const events: string[] = [];
  const startedAt = performance.now();
  let bootsAgain = true;
  for (const machine of rig.machines.values())
    machine.onEnd = (wish) => {
      story.diagnostic(`${machine.spec.name}: ${wish} after ${Math.round((performance.now() - startedAt) / 1000)} s`);
      events.push(machine.spec.name);
      if (bootsAgain) void machine.powerOn();
    };

  await story.test('the list for production is the same on a second computer', async (test) => {
    await operator.production.change(id, { dismiss: 'drill' }, context);
    await secretsOf('second').store(tokenSecret('digitalocean'), rig.token);
    const second = await openOperator('second', rig.apiUrl);
    test.after(() => second.dispose());
    await second.access.import(await operator.access.export(id, 'a long passphrase'), 'a long passphrase');
    for (const each of [openCluster(second, id), cluster]) {
      const { dismissed, accessNodes } = (await each.look()).production ?? {};
      assert.deepEqual([dismissed, accessNodes], [['drill'], nodes.map(({ instanceId }) => instanceId)]);
    }
  });

  await story.test('with no editor open, the nodes reboot one at a time while the app answers', async (test) => {
    await sqlOn(cluster, (await waitForDatabase(cluster)).primary, 'CREATE TABLE kept AS SELECT 42');
    await makeDue();
    await operator.ask(id, 'updates', 'scheduleReboots', windowOf(0), context);
    operator.dispose();
    const visits = { sent: 0, failed: 0, mostDown: 0 };
    let end = performance.now() + 12 * MINUTE;
    const answers = async ({ publicAddress = '' }) => (await visitRouter(publicAddress, `site.${domain}`)) === 'up';
    async function visitReservedIp(): Promise<void> {
      for (; performance.now() < end; await sleep(200)) {
        visits.sent += 1;
        if (!(await answers(nodes.find(({ instanceId }) => instanceId === holderId(rig)) ?? {}))) visits.failed += 1;
      }
    }
    async function countDown(): Promise<void> {
      for (; performance.now() < end; await sleep(1_000)) {
        const haveAllRebooted = events.length >= names.length;
        const down = (await Promise.all(nodes.map(answers))).filter((isUp) => !isUp).length;
        visits.mostDown = Math.max(visits.mostDown, down);
        if (haveAllRebooted && down === 0) end = 0;
      }
    }
    try {
      await Promise.all([visitReservedIp(), countDown()]);
    } finally {
      operator = await openOperator('reboots', rig.apiUrl);
      cluster = openCluster(operator, id);
    }
    test.diagnostic(JSON.stringify(visits));
    assert.deepEqual(events.toSorted(), names);
    assert.deepEqual([visits.failed, visits.mostDown], [0, 1]);
    assert.equal(await sqlOn(cluster, (await waitForDatabase(cluster)).primary, 'TABLE kept'), '42');
    await eventuallyInCloud(async () =>
      assert.deepEqual(
        (await cluster.look()).nodes.flatMap(({ upkeep }) => upkeep ?? []),
        [],
      ),
    );
    assert.deepEqual(alerts(), []);
  });

  await story.test('a node that does not return stops the round, and raises an alert', async () => {
    [bootsAgain, events.length] = [false, 0];
    await makeDue();
    // Another start makes it a new round.
    await operator.ask(id, 'updates', 'scheduleReboots', windowOf(2), context);
    const lost = await eventually(() => Promise.resolve(events[0] ?? assert.fail('No node reboots.')), 5 * MINUTE);
    const other = names.find((name) => name !== lost) ?? '';
    const readRecord = () =>
      cluster.onNode(other, 'docker', 'config', 'inspect', '--format={{.Spec.Labels}}', 'deis.reboots');
    await eventually(() => cluster.onNode(other, 'sudo', 'node', '-e', MAKE_LATE));

    await eventually(() => Promise.resolve(assert.ok(alerts().includes(`problem reboot ${lost}`), alerts().join())));
    await eventuallyInCloud(async () => assert.equal((await cluster.look()).production?.reboots?.lateNode, lost));
    await [...rig.machines.values()].find((machine) => machine.spec.name === lost)?.powerOn();
    await eventually(() => Promise.resolve(assert.ok(alerts().includes(`resolved reboot ${lost}`), alerts().join())));
    assert.match(await readRecord(), /"isStopped":true/);
    assert.deepEqual(events, [lost]);
  });
});

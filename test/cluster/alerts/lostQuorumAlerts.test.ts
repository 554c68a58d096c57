import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Message } from '../../../src/agent/cluster/alertsRecord';
import { startReceiver } from '../../webhookReceiver';
import { eventually } from '../rig/eventually';
import { containers } from '../rig/nodes';
import { INTERNET } from '../rig/stage';
import { context, sharedCluster } from '../rig/window';

it('Nodes that boot without a quorum report it, and retry the message about its return after a 429', async (t) => {
  const statuses = [404, 200, 200, 429];
  const { origin, requests } = await startReceiver(t, INTERNET, (reply) =>
    reply.writeHead(statuses.shift() ?? 200).end(),
  );
  const messages = () => requests.slice(2).map(({ body }) => JSON.parse(body) as Message);
  const waitForMessages = (count: number) => eventually(() => Promise.resolve(assert.ok(messages().length >= count)));
  const cluster = await sharedCluster();
  const { operator, id } = cluster;
  t.after(async () => {
    for (const { time, text } of messages()) t.diagnostic(`${time} ${text}`);
    await operator.ask(id, 'alerts', 'turnOffAlerts', {}, context).finally(() => operator.dispose());
  });
  const setUp = () => operator.alerts.setUp(id, { url: origin, format: 'json' }, context);
  await assert.rejects(setUp(), /status 404/);
  assert.equal((await cluster.look()).alerts, undefined);
  await setUp();
  const { nodes } = await cluster.look();
  for (const { name } of nodes)
    await eventually(() => cluster.onNode(name, 'sudo', 'grep', '-qF', origin, '/var/lib/deis/known.json'));
  const power = (some: typeof nodes, action: 'power_on' | 'power_off') =>
    Promise.all(some.map(({ instanceId }) => containers.power(instanceId, action)));

  t.diagnostic(`${new Date().toISOString()} Powering off all nodes, and two on again.`);
  await power(nodes, 'power_off');
  await power(nodes.slice(0, 2), 'power_on');
  await waitForMessages(1).finally(() => power(nodes.slice(2), 'power_on'));
  await waitForMessages(3);

  assert.deepEqual(
    messages().map(({ status, kind }) => `${status} ${kind}`),
    ['problem quorum', 'resolved quorum', 'resolved quorum'],
  );
  assert.equal(messages()[1]?.id, messages()[2]?.id);
});

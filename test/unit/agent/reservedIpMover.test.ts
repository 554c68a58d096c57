import assert from 'node:assert/strict';
import { it } from 'node:test';
import { storeMover } from '../../../src/agent/cluster/moverRecord';
import { reservedIpApi } from '../../../src/agent/reservedIp/reservedIpApi';
import { ReservedIpMover } from '../../../src/agent/reservedIp/reservedIpMover';
import { repeat, SECOND } from '../../../src/agent/system/timing';
import { FakeCluster } from './fakes/fakeCluster';

it('A split moves the reserved IP once, although the old leader has it and still answers', async (test) => {
  const cluster = new FakeCluster(test, '10.0.0.');
  const holders = [1];
  test.mock.method(reservedIpApi, 'read', async () => ({ instanceId: holders.at(-1), isLocked: false }));
  test.mock.method(reservedIpApi, 'assign', async (_access: unknown, id: number) => void holders.push(id));
  await cluster.start((agent) => {
    const mover = new ReservedIpMover(agent);
    repeat('reserved IP', SECOND, () => mover.run());
  });
  const droplets = { '10.0.0.1': 1, '10.0.0.2': 2, '10.0.0.3': 3 };
  await cluster.run(() => storeMover({ ip: '192.0.2.1', droplets, apiUrl: 'https://api.example', token: 'a' }));
  await cluster.pass(5);

  cluster.formerLeader = cluster.nodes[0];
  cluster.cutOff = [cluster.formerLeader];
  await cluster.pass(45);
  assert.deepEqual(holders, [1, 2]);

  cluster.cutOff = [];
  await cluster.pass(30);
  assert.deepEqual(holders, [1, 2]);
});

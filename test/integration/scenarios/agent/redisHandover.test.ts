import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';
import { PassThrough } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import type { Store } from '../../../../src/agent/cluster/redisRecord';
import { encode } from '../../../../src/agent/redis/client';
import { OwnParts } from '../../../../src/agent/redis/ownParts';
import { SentinelCopy, type Departure } from '../../../../src/agent/redis/sentinelCopy';
import { peerPasswordOf } from '../../../../src/agent/redis/settings';
import { repeat, SECOND } from '../../../../src/agent/system/timing';
import { REDIS_HOST, REDIS_SETTINGS } from '../../../../src/protocol/redis';
import { FakeSystem, type Machine } from '../../../unit/agent/fakes/fakeSystem';

const OWN = '10.0.0.1';
const OTHER = '10.0.0.2';
const STORE: Store = {
  id: 'shop-1',
  app: 'shop',
  slot: 0,
  password: 'a',
  secret: 'b',
  memoryMb: 32,
  isCache: false,
  members: [OWN, OTHER, '10.0.0.3'],
  generation: 'first',
};
const LEAVING: Departure = { isSpare: true, canOthersElect: true };

const bulk = (text: string): string => encode([text]).slice('*1\r\n'.length);

/** A node whose server runs as systemctl was last told. It is the primary until it stops, and then the test chooses one. */
async function startNode(test: TestContext) {
  const system = new FakeSystem<Machine>(test);
  const links = ['server', 'sentinel'].map((part) => [`${REDIS_SETTINGS}/${STORE.id}/valkey-${part}`, ''] as const);
  const machine: Machine = { isOn: true, files: new Map(links), commands: [], log: [] };
  const verbs = () => machine.commands.flatMap((line) => /^systemctl (\w+) .*redis-server/.exec(line)?.[1] ?? []);
  const node = {
    departure: undefined as Departure | undefined,
    successor: undefined as string | undefined,
    priority: 0,
    runId: 'a',
    isLoading: false,
    isRunning: () => verbs().at(-1) === 'start',
    stops: () => verbs().filter((verb) => verb === 'stop').length,
    pass: (seconds: number) => system.pass(seconds),
    restartAgent: () => (copy = new SentinelCopy(OWN, new OwnParts(OWN, () => Promise.resolve()))),
  };

  function answer(host: string, request: string): string | undefined {
    const primary = node.stops() === 0 && node.isRunning() ? OWN : node.successor;
    if (host === REDIS_HOST)
      return primary && bulk('role:master') + encode(['bind', primary]) + encode(['primaryauth', 'a']);
    if (!node.isRunning()) return undefined;
    const priority = /replica-priority\r\n\S+\r\n(\d+)/.exec(request)?.[1];
    if (priority !== undefined) node.priority = Number(priority);
    if (!request.includes('INFO')) return '+OK\r\n';
    const role = primary === OWN ? 'role:master' : `role:slave\nmaster_link_status:up\nmaster_host:${primary}`;
    const info = `run_id:${node.runId}\nloading:${Number(node.isLoading)}\nslave_priority:${node.priority}\n${role}`;
    return `${encode(['primaryauth', peerPasswordOf(STORE)])}${bulk(info)}+OK\r\n${bulk('1')}`;
  }
  system.replace(net, 'connect', (_, { host }: { host: string }) => {
    const socket = new PassThrough();
    const write = (request: string) => [`+OK\r\n${answer(host, request) ?? ''}`, null].map((each) => socket.push(each));
    return Object.assign(socket, { setTimeout: () => undefined, write });
  });
  syncBuiltinESMExports();

  let copy: SentinelCopy;
  node.restartAgent();
  system.on(machine, () => repeat('Redis', SECOND, () => copy.run(STORE, node.departure)));
  await node.pass(3);
  assert.ok(node.isRunning(), machine.log.join('\n'));
  return node;
}

describe('The primary of a Redis with Sentinels, on a node that is being drained', () => {
  for (const seconds of [0, 20, 24, 26])
    it(`stays down until it has a successor, also ${seconds} s after its start and if the agent restarts`, async (test) => {
      const node = await startNode(test);
      await node.pass(seconds);
      node.departure = LEAVING;
      await node.pass(35);
      node.restartAgent();
      await node.pass(5);
      assert.deepEqual([node.stops(), node.isRunning()], [1, false]);
      node.successor = OTHER;
      await node.pass(3);
      assert.deepEqual([node.stops(), node.isRunning()], [1, true]);
    });

  it('is not given up while its copy is needed for writes', async (test) => {
    const node = await startNode(test);
    node.departure = { ...LEAVING, isSpare: false };
    await node.pass(90);
    assert.equal(node.stops(), 0);
  });

  for (const [when, departure] of [
    ['the drain ends', undefined],
    ['the others become too few for an election', { isSpare: false, canOthersElect: false }],
  ] as const)
    it(`returns at once when ${when}`, async (test) => {
      const node = await startNode(test);
      node.departure = LEAVING;
      await node.pass(3);
      assert.equal(node.isRunning(), false);
      node.departure = departure;
      await node.pass(2);
      assert.equal(node.isRunning(), true);
    });

  it('is no candidate for the Sentinels until the drain ends', async (test) => {
    const node = await startNode(test);
    [node.departure, node.successor] = [LEAVING, OTHER];
    const priorities = [];
    for (const next of [undefined, LEAVING, undefined]) {
      await node.pass(10);
      priorities.push(node.priority);
      node.departure = next;
    }
    assert.deepEqual(priorities, [0, 100, 0]);
  });
});

describe('A Redis server that loads its log', () => {
  it('gets as long as it needs', async (test) => {
    const node = await startNode(test);
    node.isLoading = true;
    await node.pass(300);
    assert.equal(node.stops(), 0);
  });

  it('is stopped if it begins again and again, and then gets the time for a whole load', async (test) => {
    const node = await startNode(test);
    node.isLoading = true;
    for (let start = 0; start < 9 && node.stops() === 0; start++) {
      node.runId = `start${start}`;
      await node.pass(10);
    }
    assert.equal(node.stops(), 1);
    await node.pass(300);
    assert.equal(node.stops(), 1);
  });
});

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { describeRedis } from '../../../../src/agent/redis/status';
import { createRandom } from '../../../faults/random.mjs';
import { IS_LONG } from '../../../form';
import { RedisNodes, type RedisNode } from './fakes/redisNodes';

const explain = ({ log, store }: RedisNodes): string => [...log, JSON.stringify(store)].join('\n');

async function assertWritesWithin(cluster: RedisNodes, seconds: number): Promise<void> {
  // Replies that were held before the fault don't count.
  await cluster.pass(1);
  const before = cluster.acknowledged.length;
  await cluster.pass(seconds - 1, () => cluster.acknowledged.length > before);
  assert.ok(cluster.acknowledged.length > before, `No write within ${seconds} s.\n${explain(cluster)}`);
  assert.deepEqual([...cluster.lost], [], explain(cluster));
}

/** Waits until exactly these nodes are members, and each has caught up. */
async function settle(cluster: RedisNodes, nodes = cluster.nodes): Promise<void> {
  const isSettled = (): boolean =>
    cluster.store.members.join() === nodes.map(({ address }) => address).join() &&
    nodes.every(({ server }) => server?.isWitness === true && server.term === cluster.store.term?.toString());
  await cluster.pass(90, isSettled);
  assert.ok(isSettled(), explain(cluster));
  await assertWritesWithin(cluster, 30);
}

async function start(test: TestContext, { seed = 1, size = 5, agentVersion = 10 } = {}) {
  const random = createRandom(seed);
  const cluster = new RedisNodes(test, random, size, agentVersion);
  await settle(cluster);
  await cluster.pass(3);
  const primary = cluster.primary ?? assert.fail();
  const replicas = cluster.nodes.filter((node) => node !== primary) as [RedisNode, RedisNode, RedisNode, RedisNode];
  const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)] as T;
  return { cluster, primary, replicas, random, pick };
}

const FAULTS = {
  dies: (cluster, node) => cluster.powerOff(node),
  reboots(cluster, node) {
    cluster.powerOff(node);
    cluster.mend(node);
  },
  'is cut off': (cluster, node) => void (cluster.cutOff = [...cluster.cutOff, node]),
  'loses its server': (cluster, node) => cluster.killServer(node),
  stalls: (_, { server }) => void Object.assign(server ?? {}, { isStalled: true }),
  'has a full disk': (_, { server }) => void Object.assign(server ?? {}, { hasFullDisk: true }),
  'loses its agent': (cluster, node) => cluster.killAgent(node),
} satisfies Record<string, (cluster: RedisNodes, node: RedisNode) => void>;
const { 'loses its agent': killAgent, ...OF_PRIMARY } = FAULTS;

function recover(cluster: RedisNodes, gone: readonly RedisNode[]): void {
  for (const node of gone) {
    cluster.powerOff(node, 0);
    cluster.remove(node);
  }
  cluster.putRecord('deis.cluster', { kind: 'cluster', secret: 'a', recoveredAt: Date.now() });
}

/** The node becomes the primary with all that it can read, and says what has happened. */
async function assertCutsLog(cluster: RedisNodes, node: RedisNode): Promise<void> {
  const before = cluster.acknowledged.length;
  await cluster.pass(150, () => cluster.acknowledged.length > before);
  assert.ok(cluster.acknowledged.length > before, explain(cluster));
  assert.equal(cluster.primary?.address, node.address);
  assert.deepEqual(node.server?.writes.slice(0, node.beforeDamage.length), node.beforeDamage);
  const { warnings } = describeRedis(node.process?.agent ?? assert.fail())[0] ?? assert.fail();
  assert.match(warnings.join(), /log was damaged.*appendonlydir\.damaged/);
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);
/** An election has about as many steps. */
const STEPS = 30;

describe('A Redis on five nodes', () => {
  for (const [name, cause] of Object.entries(OF_PRIMARY))
    it(`takes writes again within 15 s if the primary ${name} while another node is off`, async (test) => {
      const { cluster, primary, replicas } = await start(test);
      cluster.powerOff(replicas[0]);
      cause(cluster, primary);
      await assertWritesWithin(cluster, name === 'reboots' ? 45 : 15);
    });

  it('takes writes again within 9 s if the node of the primary is silent, which leaves clients time to reconnect', async (test) => {
    const { cluster, primary } = await start(test);
    cluster.cutOff = [primary];
    await assertWritesWithin(cluster, 9);
  });

  for (const seed of upTo(4))
    it(`keeps its primary while a script runs (seed ${seed})`, async (test) => {
      const { cluster, primary, random } = await start(test, { seed });
      const { term } = cluster.store;
      const server = primary.server ?? assert.fail();
      await cluster.pass(random() * 2);
      server.isStalled = true;
      await cluster.pass(5);
      server.isBusy = true;
      cluster.mend(primary);
      await cluster.pass(seed * 5);
      server.isBusy = false;
      await assertWritesWithin(cluster, 2);
      await cluster.pass(10);
      assert.equal(cluster.store.term, term, explain(cluster));
    });

  it('shows no primary from the moment that an election begins', async (test) => {
    const { cluster, primary, replicas } = await start(test);
    const { agent } = primary.process ?? assert.fail();
    const { term } = cluster.store;
    assert.equal(describeRedis(agent)[0]?.primary, primary.address);
    cluster.remove(replicas[0]);
    await cluster.pass(15, () => agent.view.known.state.redis?.stores[0]?.term !== term);
    const { members, copies } = describeRedis(agent)[0] ?? assert.fail();
    assert.deepEqual([members.length, copies], [4, []]);
  });

  // DEIS_TEST_SEEDS=2000 plays more.
  for (const seed of upTo(Number(process.env['DEIS_TEST_SEEDS']) || STEPS * (IS_LONG ? 4 : 1)))
    it(`loses no write if a second node fails at step ${seed % STEPS} of an election (seed ${seed})`, async (test) => {
      const { cluster, primary, replicas, random, pick } = await start(test, { seed });
      // The last writes are on a bare majority.
      for (const node of [pick(replicas), pick(replicas)]) node.speed = 0.1;
      await cluster.pass(3);
      const failed = [primary];
      let steps = seed % STEPS;
      cluster.onStep = (actor) => {
        if (steps-- !== 0) return;
        const node = pick([actor, actor, cluster.primary ?? actor, pick(replicas)]);
        failed.push(node);
        pick([killAgent, ...Object.values(FAULTS)])(cluster, node);
      };
      pick(Object.values(OF_PRIMARY))(cluster, primary);
      if (random() < 0.5) {
        // The former primary returns in the middle of it.
        await cluster.pass(4 + random() * 10);
        cluster.mend(primary);
      }
      for (const node of replicas) node.speed = 0.5;
      await cluster.pass(12);
      await assertWritesWithin(cluster, 45);
      steps = -1;
      for (const node of failed) cluster.mend(node);
      await settle(cluster);
    });

  it('passes over two nodes whose relays are broken', async (test) => {
    const { cluster, primary } = await start(test);
    primary.hasBrokenRelay = true;
    await cluster.pass(15, () => cluster.primary !== undefined && cluster.primary !== primary);
    Object.assign(cluster.primary ?? {}, { hasBrokenRelay: true });
    await assertWritesWithin(cluster, 30);
  });

  it('elects nothing while all agents are down or restart, and goes on taking writes', async (test) => {
    const { cluster } = await start(test);
    const { generation } = cluster.store;
    for (const node of cluster.nodes) cluster.killAgent(node);
    await cluster.pass(30);
    await assertWritesWithin(cluster, 2);
    for (const node of cluster.nodes) cluster.mend(node);
    await cluster.pass(30);
    assert.equal(cluster.store.generation, generation);
  });

  it('does not count a copy that has rebooted, but waits for the one that still has the writes', async (test) => {
    const { cluster, primary, replicas } = await start(test);
    const [rebooted, slow, ...behind] = replicas;
    for (const node of behind) node.speed = 0;
    await cluster.pass(2);
    cluster.powerOff(primary);
    cluster.powerOff(rebooted, 20);
    cluster.mend(rebooted);
    cluster.killAgent(slow);
    for (const node of behind) node.speed = 1;
    await cluster.pass(25);
    cluster.mend(slow);
    await assertWritesWithin(cluster, 15);
  });

  it('elects none of the copies that are behind while only those have voted', async (test) => {
    const { cluster, primary, replicas } = await start(test);
    const current = replicas.slice(0, 2);
    for (const node of replicas.slice(2)) node.speed = 0;
    await cluster.pass(2);
    cluster.powerOff(primary);
    cluster.onStep = () => {
      if (cluster.primary === undefined) for (const node of current) cluster.killAgent(node);
    };
    await cluster.pass(45);
    assert.equal(cluster.primary, undefined);
    cluster.onStep = () => undefined;
    for (const node of replicas) node.speed = 1;
    for (const node of current) cluster.mend(node);
    await assertWritesWithin(cluster, 15);
  });

  it('lets no rebooted copy return to a former primary that it had left', async (test) => {
    const { cluster, primary, replicas } = await start(test);
    const [follower, rebooted] = replicas;
    const known = rebooted.process?.agent.view.known ?? assert.fail();
    const { generation } = cluster.store;
    cluster.cutOff = [primary, follower];
    await assertWritesWithin(cluster, 15);
    assert.notEqual(cluster.store.generation, generation);
    cluster.powerOff(rebooted, 0);
    rebooted.known = known;
    cluster.mend(rebooted);
    cluster.cutOff = [primary, follower, rebooted];
    cluster.hasLeader = false;
    await cluster.pass(20);
    cluster.hasLeader = true;
    for (const node of cluster.nodes) cluster.mend(node);
    await settle(cluster);
  });

  it('takes the newest copy after a power cut, also if that one boots last', async (test) => {
    const { cluster, primary, replicas } = await start(test);
    cluster.powerOff(primary, 0);
    for (const node of replicas) cluster.powerOff(node, 8);
    for (const node of replicas) cluster.mend(node);
    await cluster.pass(15);
    cluster.mend(primary);
    await assertWritesWithin(cluster, 10);
  });

  it('returns with three nodes after a power cut', async (test) => {
    const { cluster, replicas } = await start(test);
    for (const node of cluster.nodes) cluster.powerOff(node, 0);
    for (const node of replicas.slice(1)) cluster.mend(node);
    await assertWritesWithin(cluster, 45);
  });

  it('moves its primary off a node that is being drained', async (test) => {
    const { cluster, primary } = await start(test);
    const turn = { kind: 'turn', address: primary.address, purposes: ['reboot'], drains: true, renewedAt: 0 };
    cluster.putRecord('deis.turn', turn);
    await cluster.pass(6);
    assert.notEqual(cluster.primary, primary);
    await settle(cluster);
  });
});

describe('The members of a Redis', () => {
  for (const seed of upTo(IS_LONG ? STEPS : 5))
    it(`follow a replacement, and lose no write if a node fails at step ${2 * seed}`, async (test) => {
      const { cluster, pick } = await start(test, { seed });
      const old = pick(cluster.nodes);
      let steps = 2 * seed;
      cluster.onStep = (actor) => {
        if (steps-- === 0) pick(Object.values(FAULTS))(cluster, pick([actor, cluster.primary ?? actor]));
      };
      cluster.powerOff(old);
      cluster.remove(old);
      await cluster.pass(pick([0, 5, 15]));
      cluster.addNode();
      await cluster.pass(30);
      await assertWritesWithin(cluster, 45);
      steps = -1;
      const others = cluster.nodes.filter((node) => node !== old);
      for (const node of others) cluster.mend(node);
      await settle(cluster, others);
    });

  it('may be three, of which one may fail', async (test) => {
    const { cluster, primary } = await start(test, { size: 3 });
    cluster.powerOff(primary);
    await assertWritesWithin(cluster, 15);
  });

  it('are not changed by older agents that join after the move, but take them in once they are updated', async (test) => {
    const { cluster, primary, replicas } = await start(test, { size: 3 });
    const old = [cluster.addNode(), cluster.addNode()];
    for (const node of old) Object.assign(node, { agentVersion: 9, speed: 0 });
    // This is what one of them writes as Swarm's leader.
    cluster.editStore({ members: cluster.nodes.map(({ address }) => address) });
    await cluster.pass(5);
    cluster.powerOff(primary);
    await assertWritesWithin(cluster, 15);
    const { warnings } = describeRedis(replicas[0].process?.agent ?? assert.fail())[0] ?? assert.fail();
    assert.match(warnings.join(), /can't reach this Redis.*Run Repair Cluster/);

    cluster.mend(primary);
    for (const node of old) Object.assign(node, { agentVersion: 10, speed: 1 });
    await settle(cluster);
  });

  it('get a primary after Recover Quorum although one of two survivors has a damaged log', async (test) => {
    const { cluster, primary, replicas } = await start(test);
    cluster.damageLog(replicas[0]);
    recover(cluster, replicas.slice(1));
    await assertWritesWithin(cluster, 150);
    assert.equal(cluster.primary, primary);
  });

  it('do not give up a damaged log for an empty copy after Recover Quorum', async (test) => {
    const { cluster, primary, replicas } = await start(test);
    const [empty, ...gone] = replicas;
    cluster.damageLog(primary);
    cluster.killServer(empty);
    empty.disk = [];
    recover(cluster, gone);
    await assertCutsLog(cluster, primary);
  });

  for (const count of [1, 2, 5])
    it(`get a primary after Recover Quorum although all ${count} logs that are left are damaged`, async (test) => {
      const { cluster } = await start(test);
      const left = cluster.nodes.slice(0, count);
      for (const [index, node] of left.entries()) cluster.damageLog(node, 10 - 2 * index);
      recover(cluster, cluster.nodes.slice(count));
      await assertCutsLog(cluster, left.at(-1) ?? assert.fail());
    });

  it('cut no damaged log without Recover Quorum, also after an earlier one', async (test) => {
    const { cluster } = await start(test, { size: 3 });
    recover(cluster, []);
    await cluster.pass(10);
    for (const node of cluster.nodes) cluster.damageLog(node);
    await cluster.pass(150);
    assert.ok(cluster.nodes.every(({ server }) => server === undefined));
  });

  for (const count of [1, 2])
    it(`shrink to the ${count} left by Recover Quorum, whose writes no returning node undoes`, async (test) => {
      const { cluster, replicas } = await start(test);
      const left = replicas.slice(0, count);
      const gone = cluster.nodes.filter((node) => !left.includes(node));
      recover(cluster, gone);
      // The lost nodes have held more elections.
      for (const node of gone) node.disk = [{ number: 0, stamp: '99:1' }];
      await assertWritesWithin(cluster, 75);
      for (const node of gone) {
        node.speed = 0.2;
        cluster.join(node);
        cluster.mend(node);
      }
      await settle(cluster);
    });
});

describe('A Redis with Sentinels', () => {
  const hasSentinel = ({ files }: RedisNode): boolean =>
    [...files.keys()].some((file) => file.endsWith('sentinel.conf'));

  it('moves although one node has a full disk', async (test) => {
    const { cluster, primary } = await start(test, { agentVersion: 9 });
    FAULTS['has a full disk'](cluster, primary);
    await cluster.pass(2);
    for (const node of cluster.nodes) node.agentVersion = 10;
    await assertWritesWithin(cluster, 15);
    assert.equal(cluster.store.term, 1);
  });

  it('keeps them after Recover Quorum, while older agents could return as a majority', async (test) => {
    const { cluster, replicas } = await start(test, { agentVersion: 9 });
    recover(cluster, replicas.slice(1));
    for (const node of cluster.nodes) node.agentVersion = 10;
    await cluster.pass(30);
    assert.deepEqual([cluster.store.members.length, cluster.store.term], [2, undefined]);
  });

  it('keeps them while a node with an older agent is down, and then moves with the writes that only its primary has', async (test) => {
    const { cluster, replicas } = await start(test, { agentVersion: 9 });
    const [old] = replicas;
    cluster.powerOff(old);
    for (const node of cluster.nodes) if (node !== old) node.agentVersion = 10;
    await cluster.pass(320);
    assert.equal(cluster.store.term, undefined);
    assert.ok(cluster.nodes.every(hasSentinel));

    for (const node of replicas) node.speed = 0;
    let haveBothDecided = false;
    cluster.onStep = (actor) => void (haveBothDecided ||= actor.server?.term !== undefined && hasSentinel(actor));
    old.agentVersion = 10;
    cluster.mend(old);
    await cluster.pass(20, () => cluster.store.term !== undefined && cluster.primary !== undefined);
    for (const node of replicas) node.speed = 1;
    await settle(cluster);
    assert.equal(cluster.store.term, 1);
    assert.ok(!cluster.nodes.some(hasSentinel) && !haveBothDecided);
  });
});

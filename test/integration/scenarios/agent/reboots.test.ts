import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { checkReboots } from '../../../../src/agent/alerts/rebootChecks';
import { storeFindings } from '../../../../src/agent/checks/warnings';
import { updateRedis } from '../../../../src/agent/cluster/redisRecord';
import { storeMover } from '../../../../src/agent/cluster/moverRecord';
import { readState } from '../../../../src/agent/cluster/state';
import { createRecord, RECORD } from '../../../../src/agent/cluster/recordStore';
import { Reconciler } from '../../../../src/agent/daemon/reconcile';
import { startRebootRounds } from '../../../../src/agent/reboots/rounds';
import { describeReboots, scheduleReboots } from '../../../../src/agent/reboots/window';
import { LABEL } from '../../../../src/agent/docker/containers';
import { reservedIpApi } from '../../../../src/agent/reservedIp/reservedIpApi';
import { repeat, SECOND } from '../../../../src/agent/system/timing';
import { endTurn, takeTurn } from '../../../../src/agent/upkeep/turn';
import { isOpen, type RebootWindow } from '../../../../src/core/model/cluster/reboots';
import { VERSION } from '../../../../src/protocol';
import { FakeCluster, type FakeNode } from '../../../unit/agent/fakes/fakeCluster';
import { refuse } from '../../../unit/agent/fakes/fakeDocker';

/** The simulated time begins with this window. */
const NOW: RebootWindow = { day: 'Friday', hour: 0 };
const DUE = '/run/reboot-required';

/** All three nodes have a reboot due. A node that is told to reboot is cut off until `boot`. */
async function setUp(test: TestContext, window: RebootWindow | undefined = NOW) {
  const cluster = new FakeCluster(test);
  const rebooted: string[] = [];
  for (const node of cluster.nodes) {
    node.files.set(DUE, '');
    node.report = { agentVersion: VERSION };
  }
  await cluster.start((agent) => {
    const reconciler = new Reconciler(agent);
    repeat('reconcile', 3 * SECOND, () => reconciler.run());
    startRebootRounds(agent);
  });
  const schedule = (given?: RebootWindow) => cluster.run((agent) => scheduleReboots(agent, { window: given }));
  await cluster.pass(2);
  await schedule(window);
  const asking = () => cluster.nodes.filter(({ commands }) => commands.includes('systemctl reboot'));
  const availabilityOf = ({ address }: FakeNode) => cluster.swarm.nodes.find(address).Spec['Availability'];
  return {
    cluster,
    rebooted,
    schedule,
    availabilityOf,
    async nextReboot(): Promise<FakeNode> {
      await cluster.until(() => asking().length > 0);
      const [node = assert.fail(), ...others] = asking();
      assert.deepEqual([availabilityOf(node), others, cluster.cutOff], ['drain', [], []]);
      node.commands.length = 0;
      cluster.cutOff = [node];
      rebooted.push(node.address);
      return node;
    },
    boot(node: FakeNode, { isStillDue = false } = {}): void {
      node.files.clear();
      if (isStillDue) node.files.set(DUE, '');
      cluster.cutOff = [];
    },
    async assertNoReboot(seconds = 90): Promise<void> {
      await cluster.pass(seconds);
      assert.deepEqual(
        asking().map(({ address }) => address),
        [],
      );
    },
    /** The alarms that are due, as a node sees them that stays up. */
    problems: () =>
      cluster
        .on(cluster.nodes[0], checkReboots)
        .flatMap(({ kind, subject, problem }) => (problem ? `${kind} ${subject}` : [])),
  };
}

describe('Weekly reboots', () => {
  it('have a window of four hours, which may cross the end of the week', () => {
    const times = ['02T21:59', '02T22:00', '03T01:59', '03T02:00', '06T23:00', '09T22:00'];
    assert.deepEqual(
      times.map((time) => isOpen({ day: 'Saturday', hour: 22 }, Date.parse(`2027-01-${time}Z`))),
      [false, true, true, false, false, true],
    );
  });

  it('take one drained node at a time, the leader last, and each node once', async (test) => {
    const { cluster, rebooted, nextReboot, boot, assertNoReboot, availabilityOf, problems } = await setUp(test);
    while (rebooted.length < 3) {
      const node = await nextReboot();
      // This is longer than a turn lasts unless it is renewed.
      await assertNoReboot(rebooted.length === 1 ? 150 : 20);
      assert.equal(availabilityOf(node), 'drain');
      boot(node, { isStillDue: true });
    }
    await assertNoReboot();
    assert.equal(rebooted[2], 'node-1');
    assert.deepEqual(cluster.nodes.map(availabilityOf), ['active', 'active', 'active']);
    assert.deepEqual(problems(), []);
  });

  it('leave the nodes alone outside the window, and those that have no reboot due', async (test) => {
    const { cluster, schedule, nextReboot, boot, assertNoReboot } = await setUp(test, { day: 'Friday', hour: 1 });
    for (const node of cluster.nodes.slice(1)) node.files.delete(DUE);
    await assertNoReboot();
    await schedule(NOW);
    assert.equal(await nextReboot(), cluster.nodes[0]);
    boot(cluster.nodes[0]);
    await assertNoReboot();
  });

  it('leave out a node on which an app keeps data, and reboot the others', async (test) => {
    const { cluster, rebooted, nextReboot, boot, assertNoReboot } = await setUp(test);
    const app = await cluster.release('shop');
    await cluster.run(() => storeFindings(app, ['sqlite'], [{ kind: 'sqlite', subject: '/app/shop.db', text: '' }]));
    cluster.nodes[1].report.containers = [{ id: 'a', app: 'shop', type: 'web', number: 1, version: 1, state: 'up' }];
    while (rebooted.length < 2) boot(await nextReboot());
    await assertNoReboot();
    assert.deepEqual(rebooted, ['node-3', 'node-1']);
  });

  it('stop at a node that does not return, and stay stopped when it is back', async (test) => {
    const { cluster, nextReboot, boot, assertNoReboot, problems } = await setUp(test);
    const node = await nextReboot();
    await assertNoReboot(280);
    assert.deepEqual(problems(), []);
    await assertNoReboot(40);
    assert.deepEqual(problems(), [`reboot ${node.address}`]);
    const { state, members } = cluster.nodes[0].agent.view.known;
    assert.equal(describeReboots(state, members).lateNode, node.address);
    assert.equal((await cluster.run(() => readState())).turn?.address, undefined);
    boot(node);
    await assertNoReboot();
    assert.deepEqual(problems(), []);
  });

  for (const [name, report] of [
    ['copies images', { missingImages: 1 }],
    ['has a full disk', { isFull: true }],
    ['changes an app', { changes: ['deploy'] }],
    ['is down', undefined],
  ] as const)
    it(`wait while another node ${name}`, async (test) => {
      const { cluster, nextReboot, assertNoReboot } = await setUp(test);
      const [, , third] = cluster.nodes;
      third.files.delete(DUE);
      if (report === undefined) cluster.cutOff = [third];
      else third.report = report as FakeNode['report'];
      await assertNoReboot();
      [cluster.cutOff, third.report] = [[], {}];
      await nextReboot();
    });

  it('wait until every copy of the database is current', async (test) => {
    const { cluster, nextReboot, assertNoReboot } = await setUp(test);
    const members = [1, 2, 3].map((n) => ({ address: `10.0.0.${n}`, name: `n${n}`, seat: 's' }));
    const passwords = { etcd: 'a', patroni: 'a', replication: 'a', rewind: 'a' };
    const server = {
      generation: 1,
      firstSeat: 's',
      heirs: [],
      members,
      nodes: 3,
      isSetUp: true,
      passwords,
      authority: '',
    };
    await cluster.run(() => createRecord('deis.databaseServer', { kind: 'databaseServer', ...server }));
    const report = (standbys: string[]) =>
      cluster.nodes.forEach((node, index) => {
        const primary = { timeline: 1, standbys, awaited: 1, connections: 1, sizes: {}, isReadOnly: false };
        node.report = {
          database: { name: `n${index + 1}`, generation: 1, votes: true, ...(index === 0 && { primary }) },
        };
      });
    report(['n2']);
    await assertNoReboot();
    assert.ok(!cluster.writes.some((line) => line.includes('/nodes/')), 'A node was drained.');
    report(['n2', 'n3']);
    await nextReboot();
  });

  it('wait until every copy of a Redis is current', async (test) => {
    const { cluster, assertNoReboot } = await setUp(test);
    const members = [1, 2, 3].map((n) => `10.0.0.${n}`);
    const store = {
      id: 'a',
      app: 'shop',
      slot: 0,
      password: 'a',
      secret: 'a',
      memoryMb: 16,
      isCache: false,
      generation: 'a',
    };
    await cluster.run(() => updateRedis((record) => ({ ...record, stores: [{ ...store, members }] })));
    const serve = (...replicas: string[]) => {
      const served = { primary: '10.0.0.1', replicas, usedBytes: 0 };
      cluster.nodes[0].report = { redis: { isInstalled: true, copies: { a: { served } } } };
    };
    serve('10.0.0.2');
    await assertNoReboot();
    serve('10.0.0.2', '10.0.0.3');
    await cluster.until(() => cluster.nodes.some(({ commands }) => commands.includes('systemctl reboot')));
  });

  it('give up a drain when another node fails or the window is turned off', async (test) => {
    const { cluster, schedule, assertNoReboot, availabilityOf } = await setUp(test);
    const [, second, third] = cluster.nodes;
    third.files.delete(DUE);
    second.report = {
      ...second.report,
      containers: [{ id: 'a', app: 'shop', type: 'web', number: 1, version: 1, state: 'up' }],
    };
    for (const disturb of [() => (cluster.cutOff = [third]), () => schedule()]) {
      cluster.cutOff = [];
      await cluster.until(() => availabilityOf(second) === 'drain');
      await disturb();
      await assertNoReboot(20);
      assert.equal(availabilityOf(second), 'active');
    }
  });

  it('wait for the end of an update on the node, and skip a node that cannot be drained', async (test) => {
    const { cluster, nextReboot, assertNoReboot, availabilityOf } = await setUp(test);
    const [first, second, third] = cluster.nodes;
    third.files.delete(DUE);
    await cluster.until(() => second.agent.view.known.state.reboots?.current !== undefined);
    await cluster.run((agent) => takeTurn(agent, { address: second.address, purpose: 'updates', drains: false }, {}));
    // A worker may take ten minutes to end its job.
    await assertNoReboot(11 * 60);
    assert.equal(await nextReboot(), first);
    assert.equal(availabilityOf(second), 'active');
  });

  for (const purpose of ['reboot', 'leave'] as const)
    it(`do not share a node's turn with a command that takes it for ${purpose}`, async (test) => {
      const { cluster, nextReboot, boot, assertNoReboot, availabilityOf } = await setUp(test);
      const [first, second, third] = cluster.nodes;
      for (const node of [first, third]) node.files.delete(DUE);
      const claim = { address: second.address, purpose, drains: true };
      const take = () => cluster.run((agent) => takeTurn(agent, claim, {}));

      // The command gets in just after the node has begun its round.
      await cluster.until(
        () => cluster.swarm.configs.find('deis.reboots').Spec.Labels[RECORD]?.includes('draining') === true,
      );
      assert.deepEqual((await take()).purposes, [purpose]);
      await assertNoReboot(60);
      await cluster.run(() => endTurn(claim));

      await nextReboot();
      assert.deepEqual(await take(), { purposes: [], waitsFor: 'node-2 is in its weekly reboot' });
      await cluster.run(() => endTurn(claim));
      await assertNoReboot(20);
      assert.equal(availabilityOf(second), 'drain');
      boot(second);
      await assertNoReboot(20);
      assert.deepEqual((await take()).purposes, [purpose]);
    });

  it('wait for a one-off command, also one that begins during the drain, but not for a forgotten terminal', async (test) => {
    const { cluster, nextReboot, assertNoReboot, availabilityOf } = await setUp(test);
    const [first, second, third] = cluster.nodes;
    for (const node of [first, third]) node.files.delete(DUE);
    const command = second.docker.addContainer({ Labels: { [LABEL.owner]: '1' } });
    await assertNoReboot(400);
    assert.equal(availabilityOf(second), 'active');
    Object.assign(command, { State: 'exited' });
    await cluster.until(() => second.agent.view.known.state.reboots?.current !== undefined);
    Object.assign(command, { State: 'running' });
    await assertNoReboot();
    Object.assign(command, { Created: command.Created - 24 * 3_600 });
    await nextReboot();
  });

  it("wait while Docker can't list the commands, and say why", async (test) => {
    const { cluster, nextReboot, assertNoReboot } = await setUp(test);
    let isBroken = true;
    cluster.intercept(/^GET \/containers\/json/, (send) => (isBroken ? refuse(500, 'broken') : send()));
    await assertNoReboot(400);
    assert.match(cluster.nodes.flatMap(({ log }) => log).join(), /waits, because Docker can't say whether/);
    isBroken = false;
    await nextReboot();
  });

  it('wait until the reserved IP has left the node', async (test) => {
    const { cluster, nextReboot, assertNoReboot } = await setUp(test);
    let isLocked = true;
    test.mock.method(reservedIpApi, 'read', () => Promise.resolve({ instanceId: 1, isLocked }));
    await cluster.run(() => storeMover({ ip: '192.0.2.1', droplets: {}, apiUrl: 'https://api.example', token: 'a' }));
    await assertNoReboot();
    isLocked = false;
    await nextReboot();
  });
});

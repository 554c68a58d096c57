import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Bench } from '../../../../unit/core/watch/bench';
import { machineId } from '../../../../unit/core/watch/fakeWorld';

const bench = new Bench();

describe('A dead node', () => {
  bench.renewForEachTest();

  it('a dead node does not delay the state of the others', async () => {
    bench.world.node('deis-2').ssh = 'mute';
    await bench.watch();

    assert.equal(bench.node('deis-1').state, 'ready');
    assert.equal(bench.node('deis-5').state, 'ready');
    assert.equal(bench.cluster.units.length, 6);
    assert.equal(bench.node('deis-2').state, 'booting');
  });

  it('a node is not asked again while an earlier call is pending', async () => {
    bench.world.node('deis-2').ssh = 'mute';
    await bench.watch();
    await bench.world.time.advance(9_000);
    assert.equal(bench.world.count('connect deis-2'), 1);
    assert.ok(bench.world.count('connect deis-1') >= 3);
  });

  it('the units of a dead node are stale at once and then move to other nodes', async () => {
    await bench.watch();
    const lastSeen = bench.node('deis-3').seenAt;
    bench.world.powerOff('deis-3');
    await bench.nextLook();

    assert.equal(bench.node('deis-3').state, 'off');
    assert.equal(bench.node('deis-3').vote, 'down');
    assert.equal(bench.node('deis-3').seenAt, lastSeen);
    assert.equal(bench.node('deis-3').problem, 'Powered off.', 'a practice cluster is free');
    assert.deepEqual(
      { node: bench.row('deis-store-admin.service').node, isStale: bench.row('deis-store-admin.service').isStale },
      { node: 'deis-3', isStale: true },
    );
    assert.equal(bench.cluster.state, 'degraded');
    assert.equal(bench.cluster.summary, '4 of 5 etcd members are up; 1 more may fail');

    bench.world.machines = bench.world.machines.filter(({ id }) => id !== machineId(3));
    bench.world.instances = [
      ...bench.world.instances.filter((entry) => entry.machineId !== machineId(3)),
      bench.world.row('deis-store-admin.service', 4),
    ];
    await bench.nextLook();
    assert.deepEqual(
      { node: bench.row('deis-store-admin.service').node, isStale: bench.row('deis-store-admin.service').isStale },
      { node: 'deis-4', isStale: false },
    );
    assert.equal(bench.node('deis-3').machineId, machineId(3), 'still known, though fleet has forgotten it');
  });

  it('a node that hangs is unreachable and keeps its last known state', async () => {
    await bench.watch();
    bench.world.node('deis-4').ssh = 'mute';
    await bench.world.time.advance(60_000);

    assert.equal(bench.node('deis-4').state, 'unreachable');
    assert.equal(bench.node('deis-4').vote, 'unknown');
    assert.ok((bench.node('deis-4').seenAt ?? Infinity) < bench.world.time.now() - 20_000);
    assert.ok(bench.node('deis-4').vitals !== undefined);
    assert.equal(bench.cluster.state, 'degraded');
  });

  it('a dead node counts as up for at most ten seconds, even while polling is slow', async () => {
    await bench.watch();
    for (let second = 0; second < 16; second += 5) {
      await bench.world.time.advance(120_000 + second * 1_000);
      bench.world.node('deis-4').ssh = 'mute';
      await bench.world.time.advance(9_500);
      assert.equal(bench.node('deis-4').state, 'unreachable');
      assert.match(bench.cluster.summary, /^4 of 5 etcd members are up; 1 more may fail/);

      bench.world.node('deis-4').ssh = 'open';
      await bench.world.time.advance(30_000);
      assert.equal(bench.node('deis-4').state, 'ready');
    }
  });

  it('a node that swaps is slow, but not reported as dead', async () => {
    await bench.watch();
    const states = new Set<string>();
    bench.observer.onDidChange(() => states.add(bench.node('deis-4').state));
    bench.world.latencyMs = 6_000;
    await bench.world.time.advance(120_000);

    assert.deepEqual(
      [...states].filter((state) => state !== 'ready'),
      [],
    );
    assert.equal(bench.cluster.state, 'healthy');
  });

  it('the reason of a refused connection is shown', async () => {
    await bench.watch();
    bench.world.node('deis-4').ssh = 'refused';
    await bench.nextLook();
    assert.equal(bench.node('deis-4').problem, 'deis-4 refuses the connection.');
  });

  it('a node is booting after a power-on until the boot time is over', async () => {
    await bench.watch();
    bench.world.powerOff('deis-4');
    await bench.nextLook();
    bench.world.setStatus('deis-4', 'active');
    await bench.nextLook();
    assert.equal(bench.node('deis-4').state, 'booting');
    await bench.world.time.advance(6 * 60_000);
    assert.equal(bench.node('deis-4').state, 'unreachable');
    bench.world.node('deis-4').ssh = 'open';
    await bench.world.time.advance(40_000);
    assert.equal(bench.node('deis-4').state, 'ready');
    assert.equal(bench.cluster.state, 'healthy');
  });

  it('a lost connection is not reported if a new one succeeds', async () => {
    await bench.watch();
    let changes = 0;
    bench.observer.onDidChange(() => changes++);
    bench.world.node('deis-2').isCut = true;
    await bench.nextLook();
    assert.equal(bench.world.node('deis-2').isCut, false);
    assert.equal(changes, 0);
    assert.equal(bench.node('deis-2').state, 'ready');
  });

  it('a node with a dead etcd is ready, and its etcd is down', async () => {
    await bench.watch();
    bench.world.node('deis-2').etcd = 'down';
    await bench.nextLook();
    assert.equal(bench.node('deis-2').state, 'ready');
    assert.equal(bench.node('deis-2').vote, 'down');
    assert.equal(bench.cluster.summary, '4 of 5 etcd members are up; 1 more may fail');
  });

  it('no node looks dead while the practice cloud as a whole hangs: its state is the last known one', async () => {
    await bench.watch();
    const states = new Set<string>();
    bench.observer.onDidChange(() => bench.cluster.nodes.forEach(({ state }) => states.add(state)));
    bench.world.time.hangs = true;
    bench.world.nodes.forEach((node) => (node.ssh = 'mute'));
    await bench.world.time.advance(120_000);
    assert.deepEqual([...states], ['ready']);
    assert.equal(bench.cluster.state, 'unknown');
    assert.match(bench.cluster.summary, /^Last known: 5 of 5 etcd members are up/);

    bench.world.nodes.forEach((node) => (node.ssh = 'open'));
    await bench.world.time.advance(40_000);
    bench.world.time.hangs = false;
    await bench.nextLook();
    assert.equal(bench.cluster.state, 'healthy');
  });
});

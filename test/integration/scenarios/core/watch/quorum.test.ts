import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Bench } from '../../../../unit/core/watch/bench';
import { machineId } from '../../../../unit/core/watch/fakeWorld';

const bench = new Bench();

describe('The quorum of a cluster', () => {
  bench.renewForEachTest();

  it('a cluster is at risk if no more members may fail', async () => {
    await bench.watch();
    bench.world.powerOff('deis-1');
    bench.world.powerOff('deis-2');
    bench.world.leader = 'deis-3';
    await bench.nextLook();
    assert.equal(bench.cluster.state, 'atRisk');
    assert.equal(bench.cluster.summary, '3 of 5 etcd members are up; none may fail');
  });

  it('quorum is lost with the third of five members, and the units are marked as old', async () => {
    await bench.watch();
    for (const name of ['deis-1', 'deis-2', 'deis-3']) {
      bench.world.powerOff(name);
    }
    bench.world.node('deis-4').etcd = 'noQuorum';
    bench.world.node('deis-5').etcd = 'noQuorum';
    bench.world.instances = [];
    const asked = bench.world.count('fleet');
    const before = bench.world.time.now();
    assert.equal(bench.cluster.unitsSeenAt, undefined);
    await bench.nextLook();

    assert.equal(bench.cluster.state, 'noQuorum');
    assert.match(bench.cluster.summary, /^2 of 5 etcd members are up; 3 are needed/);
    assert.equal(bench.node('deis-4').vote, 'member');
    assert.equal(bench.cluster.units.length, 6);
    assert.ok(bench.cluster.units.every(({ isStale }) => isStale));
    assert.equal(bench.cluster.unitsSeenAt, before);
    assert.equal(bench.world.count('fleet'), asked, 'fleet is not even asked');
  });

  it('the last answer of a node that was removed while it ran does not hide a later loss of quorum', async () => {
    const { world } = bench;
    await bench.watch();
    const nodes = world.cluster().nodes.slice(0, 4);
    world.droplets = world.droplets.slice(0, 4);
    world.members = world.members.slice(0, 4);
    bench.observer.track(world.cluster({ nodes }));
    await bench.nextLook();

    for (const { name } of nodes) world.node(name).etcd = 'noQuorum';
    for (let look = 0; look < 4; look++) await bench.nextLook();

    assert.equal(bench.cluster.state, 'noQuorum');
  });

  it('quorum is lost as soon as the third droplet is off, before etcd notices', async () => {
    await bench.watch();
    for (const name of ['deis-1', 'deis-2', 'deis-3']) {
      bench.world.powerOff(name);
    }
    await bench.observer.refresh();
    assert.equal(bench.cluster.state, 'noQuorum');
    assert.match(bench.cluster.summary, /^2 of 5 etcd members are up; 3 are needed/);
  });

  it('with all nodes off, the votes are still known: none of five', async () => {
    await bench.watch();
    for (const name of ['deis-1', 'deis-2', 'deis-3', 'deis-4', 'deis-5']) {
      bench.world.powerOff(name);
    }
    await bench.nextLook();

    assert.equal(bench.cluster.state, 'unreachable');
    assert.deepEqual(bench.cluster.quorum, { members: 5, up: 0, needed: 3, mayFail: 0, isHeld: false });
  });

  it('without an answer from nodes that are on, the votes are unknown', async () => {
    await bench.watch();
    for (const name of ['deis-1', 'deis-2', 'deis-3', 'deis-4', 'deis-5']) {
      bench.world.node(name).ssh = 'refused';
    }
    await bench.nextLook();

    assert.equal(bench.cluster.quorum, undefined);
  });

  it("quorum exists if members report it, even if most nodes can't be reached", async () => {
    await bench.watch();
    for (const name of ['deis-1', 'deis-2', 'deis-3']) {
      bench.world.node(name).ssh = 'refused';
    }
    await bench.nextLook();
    assert.equal(bench.cluster.state, 'atRisk');
    assert.match(bench.cluster.summary, /^2 of 5 etcd members are up; the others can't be reached from here/);
  });

  it('the leader is the member that the others follow, not a hanging one that still claims it', async () => {
    await bench.watch();
    assert.equal(bench.node('deis-1').vote, 'leader');
    bench.world.node('deis-1').ssh = 'mute';
    bench.world.leader = 'deis-3';
    await bench.world.time.advance(3_000);

    assert.deepEqual(
      bench.cluster.nodes.map(({ vote }) => vote),
      ['follower', 'follower', 'leader', 'follower', 'follower'],
    );
  });

  it('an election is not reported as a lost quorum', async () => {
    await bench.watch();
    for (const name of ['deis-1', 'deis-2', 'deis-3', 'deis-4', 'deis-5']) {
      bench.world.node(name).etcd = 'noQuorum';
    }
    await bench.observer.refresh();
    assert.equal(bench.cluster.state, 'degraded');
    assert.match(bench.cluster.summary, /electing a leader/);
    assert.deepEqual(bench.cluster.quorum, { members: 5, up: 5, needed: 3, mayFail: 0, isHeld: false });
    assert.ok(bench.cluster.units.every(({ isStale }) => !isStale));

    await bench.world.time.advance(20_000);
    assert.equal(bench.cluster.state, 'noQuorum');
    assert.match(bench.cluster.summary, /can't reach each other/);
  });

  /** All summaries from now on. */
  function noteSummaries(): Set<string> {
    const summaries = new Set<string>();
    bench.observer.onDidChange(() => summaries.add(bench.cluster.summary));
    return summaries;
  }

  it('no member is cut off because a dead leader reported quorum before the election', async () => {
    await bench.watch();
    const summaries = noteSummaries();
    await bench.world.time.advance(500);
    bench.world.nodes.forEach((node) => (node.etcd = 'noQuorum'));
    bench.world.node('deis-1').ssh = 'mute';
    await bench.world.time.advance(5_000);

    assert.ok([...summaries].some((summary) => summary.includes('electing a leader')));
    assert.doesNotMatch([...summaries].join('\n'), /cut off/);
  });

  it('no member is cut off when quorum is back and it has not answered since', async () => {
    bench.world.nodes.forEach((node) => (node.etcd = 'noQuorum'));
    await bench.watch();
    await bench.world.time.advance(30_000);
    assert.equal(bench.cluster.state, 'noQuorum');
    const summaries = noteSummaries();
    bench.world.nodes.forEach((node) => (node.etcd = 'healthy'));
    await bench.nextLook();

    assert.equal(bench.cluster.state, 'healthy');
    assert.doesNotMatch([...summaries].join('\n'), /cut off/);
  });

  it('a member that lacked quorum before its power-off gets the time of an election after its boot', async () => {
    bench.world.node('deis-2').etcd = 'noQuorum';
    await bench.watch();
    await bench.nextLook();
    bench.world.powerOff('deis-2');
    await bench.nextLook();
    bench.world.setStatus('deis-2', 'active');
    bench.world.node('deis-2').ssh = 'open';
    await bench.observer.refresh();

    assert.deepEqual([bench.node('deis-2').state, bench.node('deis-2').lacksQuorum], ['ready', undefined]);
  });

  it('after a network split the larger part has quorum, whichever node answers first', async () => {
    await bench.watch();
    bench.world.node('deis-1').etcd = 'noQuorum';
    bench.world.node('deis-2').etcd = 'noQuorum';
    bench.world.leader = 'deis-3';
    bench.world.calls.length = 0;
    await bench.world.time.advance(20_000);

    assert.equal(bench.cluster.state, 'atRisk');
    assert.equal(
      bench.cluster.summary,
      '3 of 5 etcd members are up; none may fail; deis-1, deis-2 are cut off from the others',
    );
    assert.deepEqual(
      bench.cluster.nodes.map(({ lacksQuorum }) => lacksQuorum === true),
      [true, true, false, false, false],
    );
    assert.equal(bench.cluster.trouble, 'deis-1, deis-2 are cut off from the others');
    assert.match(bench.node('deis-1').problem ?? '', /^etcd on this node has no quorum.*can't be changed or moved/);
    assert.equal(bench.world.count('fleet deis-1') + bench.world.count('fleet deis-2'), 0);
  });

  it('proxies are not counted as members', async () => {
    bench.world.members = bench.world.members.slice(0, 3);
    await bench.watch();
    assert.equal(bench.node('deis-5').vote, 'proxy');
    assert.equal(bench.cluster.summary, '3 of 3 etcd members are up; 1 may fail');
  });

  it('a member whose droplet was deleted is still counted', async () => {
    await bench.watch();
    bench.world.droplets = bench.world.droplets.filter(({ name }) => name !== 'deis-5');
    await bench.nextLook();
    assert.equal(bench.node('deis-5').state, 'gone');
    assert.match(bench.cluster.summary, /^4 of 5 etcd members are up; 1 more may fail/);
  });

  it('three of five members stay at risk while they elect a leader', async () => {
    ['deis-1', 'deis-2'].forEach((name) => bench.world.powerOff(name));
    bench.world.nodes.forEach((node) => (node.etcd = 'noQuorum'));
    await bench.watch();

    assert.deepEqual(
      [bench.cluster.state, bench.cluster.summary],
      ['atRisk', '3 of 5 etcd members are up; electing a leader'],
    );
  });
});

describe('A healthy cluster', () => {
  bench.renewForEachTest();

  it('the snapshot of a healthy cluster is complete', async () => {
    await bench.watch();

    assert.equal(bench.cluster.state, 'healthy');
    assert.equal(bench.cluster.summary, '5 of 5 etcd members are up; 2 may fail');
    assert.equal(bench.cluster.problem, undefined);
    assert.deepEqual(
      bench.cluster.nodes.map(({ state, vote }) => `${state} ${vote}`),
      ['ready leader', 'ready follower', 'ready follower', 'ready follower', 'ready follower'],
    );
    assert.equal(bench.node('deis-3').machineId, machineId(3));
    assert.deepEqual(bench.node('deis-3').vitals, {
      memoryTotalMb: 496,
      memoryAvailableMb: 300,
      swapTotalMb: 4095,
      swapUsedMb: 189,
      diskTotalMb: 17027,
      diskFreeMb: 11027,
    });
    assert.equal(bench.cluster.units.length, 6);
    assert.equal(bench.row('deis-store-admin.service').node, 'deis-3');
    assert.equal(bench.row('swapon.service').isGlobal, true);
    assert.ok(bench.cluster.units.every(({ isStale }) => !isStale));
  });

  it('a cluster costs money from its creation, also while powered off', async () => {
    // High prices for a short time, because ten hours would be 2,400 checks.
    bench.world.droplets = bench.world.droplets.map((droplet) => ({
      ...droplet,
      priceHourly: 7.44,
      priceMonthly: 5000,
    }));
    await bench.watch();
    bench.world.powerOff('deis-1');
    await bench.world.time.advance(10 * 60_000);
    await bench.observer.refresh();

    assert.equal(bench.cluster.cost.hourly.toFixed(2), '37.20');
    assert.equal(bench.cluster.cost.monthly, 25_000);
    assert.equal(bench.cluster.cost.sinceCreation.toFixed(1), '6.2');
  });

  it('memory and disk are read every 15 seconds, not in every check', async () => {
    await bench.watch();
    await bench.world.time.advance(10_000);
    assert.ok(bench.world.count('listMachinesByTag') >= 4);
    assert.equal(bench.world.count('exec deis-1 cat'), 1);
  });
});

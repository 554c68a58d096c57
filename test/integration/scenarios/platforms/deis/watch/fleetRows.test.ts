import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Bench } from '../../../../../unit/core/watch/bench';
import { machineId } from '../../../../../unit/core/watch/fakeWorld';

const bench = new Bench();

describe('The units in fleet', () => {
  bench.renewForEachTest();

  it('fleet is read through another node if the first one fails', async () => {
    for (const name of ['deis-1', 'deis-2', 'deis-4']) {
      bench.world.node(name).fleet = 'broken';
    }
    await bench.watch();
    assert.equal(bench.cluster.units.length, 6);
  });

  it('fleet is read through another node if the first one does not answer', async () => {
    bench.world.node('deis-1').fleet = 'mute';
    await bench.watch();
    await bench.world.time.advance(7_000);
    assert.equal(bench.cluster.units.length, 6);
    assert.equal(bench.cluster.state, 'healthy');
  });

  it('an instance that is on two pages of the list is shown once', async () => {
    bench.world.instances = [...bench.world.instances, bench.world.row('deis-store-admin.service', 3)];
    await bench.watch();
    assert.equal(bench.cluster.units.length, 6);
  });

  it('units are stale after two failed reads', async () => {
    await bench.watch();
    bench.world.nodes.forEach((entry) => (entry.fleet = 'broken'));
    await bench.observer.refresh();
    assert.equal(bench.row('deis-store-admin.service').isStale, false);
    await bench.observer.refresh();
    assert.equal(bench.row('deis-store-admin.service').isStale, true);
    assert.equal(bench.cluster.state, 'degraded');
  });

  for (const dead of [[], ['deis-5']]) {
    it(`the units stay current while all nodes are slow${dead.length === 0 ? '' : ' and one is dead'}`, async () => {
      await bench.watch();
      for (const name of dead) bench.world.node(name).ssh = 'mute';
      await bench.world.time.advance(60_000);
      const seen = new Set<unknown>();
      bench.observer.onDidChange(() => seen.add(bench.cluster.unitsSeenAt));

      bench.world.latencyMs = 2_900;
      for (let i = 0; i < 60; i++) {
        bench.world.instances = bench.world.instances.map((entry) => ({ ...entry, hash: String(i) }));
        await bench.world.time.advance(1_000);
      }

      assert.deepEqual([...seen], [undefined]);
    });
  }

  it('units are current again after one successful read', async () => {
    await bench.watch();
    bench.world.node('deis-5').ssh = 'mute';
    bench.world.nodes.forEach((entry) => (entry.fleet = 'broken'));
    await bench.world.time.advance(12_000);
    assert.equal(bench.row('deis-store-admin.service').isStale, true);
    bench.world.nodes.forEach((entry) => (entry.fleet = 'well'));
    const seen: boolean[] = [];
    bench.observer.onDidChange(() => seen.push(bench.row('deis-store-admin.service').isStale));
    await bench.world.time.advance(60_000);
    assert.equal(seen.indexOf(true, seen.indexOf(false)), -1, 'once it is fresh it stays so');
  });

  it('a unit that fits on no node is reported', async () => {
    bench.world.units = [...bench.world.units, bench.world.unit('deis-router@6.service')];
    await bench.watch();
    assert.deepEqual(bench.cluster.missingUnits, ['deis-router@6.service']);
    assert.equal(bench.cluster.state, 'degraded');
    assert.match(bench.cluster.summary, /deis-router@6\.service is not scheduled on a node/);
  });

  it('a global unit that is missing on a machine is found by comparison', async () => {
    bench.world.instances = bench.world.instances.filter(
      (entry) => !(entry.name === 'swapon.service' && entry.machineId === machineId(4)),
    );
    bench.world.units = [
      ...bench.world.units,
      bench.world.unit('only-hdd.service', { Global: 'true', MachineMetadata: '"disk=hdd"' }),
    ];
    bench.world.instances.push(bench.world.row('only-hdd.service', 1));
    await bench.watch();

    assert.deepEqual(bench.cluster.missingRows, [{ name: 'swapon.service', machineId: machineId(4), node: 'deis-4' }]);
    assert.equal(bench.cluster.state, 'degraded');
  });

  it('a unit that keeps restarting has failed, and a starting one is starting', async () => {
    bench.world.instances = bench.world.instances.map((entry) =>
      entry.name === 'deis-store-admin.service' ? { ...entry, active: 'activating', sub: 'auto-restart' } : entry,
    );
    await bench.watch();
    assert.match(bench.cluster.summary, /deis-store-admin\.service failed on deis-3/);

    bench.world.instances = bench.world.instances.map((entry) =>
      entry.name === 'deis-store-admin.service' ? { ...entry, sub: 'start-pre' } : entry,
    );
    await bench.nextLook();
    assert.match(bench.cluster.summary, /1 units? (is|are) still starting/);
  });

  it('units that were stopped on purpose are not reported', async () => {
    const isStopped = ({ name }: { name: string }): boolean => name === 'deis-store-admin.service';
    bench.world.units = bench.world.units.map((unit) =>
      isStopped(unit) ? { ...unit, desiredState: 'loaded' as const } : unit,
    );
    bench.world.instances = bench.world.instances.map((entry) =>
      isStopped(entry) ? { ...entry, active: 'inactive', sub: 'dead' } : entry,
    );
    await bench.watch();
    assert.equal(bench.cluster.state, 'healthy');
  });
});

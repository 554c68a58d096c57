import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { healthOf } from '../../../../../src/core/model/cluster/units';
import { Bench } from '../../../core/watch/bench';
import { machineId } from '../../../core/watch/fakeWorld';

const bench = new Bench();

const problem = (): string => bench.cluster.problem ?? '';

describe('A finished cluster', () => {
  bench.renewForEachTest();

  it('a destroyed swapon.service is reported with Repair Cluster, unless an operation is running', async () => {
    await bench.watch();
    assert.equal(bench.cluster.state, 'healthy');
    const { units, instances } = bench.world;
    bench.world.units = units.filter(({ name }) => name !== 'swapon.service');
    bench.world.instances = instances.filter(({ name }) => name !== 'swapon.service');
    await bench.nextLook();

    const { state, summary, lostUnits, isRepairable } = bench.cluster;
    assert.deepEqual([state, lostUnits, isRepairable], ['degraded', ['swapon.service'], true]);
    assert.match(summary, /; swapon\.service is missing from fleet$/);
    assert.equal(problem(), 'swapon.service is missing from fleet. Run Repair Cluster to restore what is missing.');

    bench.observer.track(bench.world.cluster({ isBusy: true }));
    assert.deepEqual([bench.cluster.state, problem(), bench.cluster.isRepairable], ['degraded', '', undefined]);
  });

  it('missing swap is not reported for a cluster without swap', async () => {
    bench.world.units = [];
    bench.world.instances = [];
    const { spec } = bench.world.cluster();
    await bench.watch({ spec: { ...spec, swapSizeMb: 0 } });

    assert.deepEqual([bench.cluster.state, problem()], ['healthy', '']);
  });

  it('the node on which swapon.service was stopped is named', async () => {
    bench.world.instances = bench.world.instances.map((row) =>
      row.name === 'swapon.service' && row.machineId.startsWith('3')
        ? { ...row, active: 'inactive', sub: 'dead' }
        : row,
    );
    await bench.watch();

    assert.match(problem(), /^swapon\.service is not running on deis-3\. Run Repair Cluster/);
  });

  it('the node without swap is named even if swapon.service is active', async () => {
    await bench.watch();
    bench.world.node('deis-2').swapMb = 0;
    await bench.world.time.advance(30_000);
    assert.deepEqual([bench.cluster.state, bench.cluster.isRepairable], ['degraded', true]);
    assert.match(problem(), /^deis-2 has no swap\. Run Repair Cluster/);

    bench.world.node('deis-2').swapMb = 4096;
    await bench.observer.refresh();
    assert.deepEqual([bench.cluster.state, problem()], ['healthy', '']);
  });

  const ADMIN = 'deis-store-admin.service';
  const CONTROLLER = 'deis-controller.service';
  function place(name: string, on: number, sub: string, active: string): void {
    const row = bench.world.row(name, on, sub, active);
    const isReplaced = (old: typeof row): boolean =>
      old.name === name && (name !== 'swapon.service' || old.machineId === row.machineId);
    bench.world.instances = [...bench.world.instances.filter((old) => !isReplaced(old)), row];
  }
  const advice = (): unknown[] => [problem(), bench.cluster.isRepairable];

  it('a unit that moves is starting, and needs a repair only if it stays loaded', async () => {
    bench.world.units.push(bench.world.unit(CONTROLLER));
    place(CONTROLLER, 3, 'running', 'active');
    await bench.watch();
    place(CONTROLLER, 4, 'dead', 'inactive');
    await bench.observer.refresh();
    await bench.world.time.advance(10_000);
    assert.doesNotMatch(problem(), /is not running/);
    assert.equal(healthOf(bench.row(CONTROLLER)), 'starting');

    await bench.world.time.advance(70_000);
    assert.match(problem(), /deis-controller\.service is not running on deis-4\. Run Repair Cluster/);
  });

  it('a unit that fleet has not started yet is moving, also at the first look', async () => {
    bench.world.units = bench.world.units.map((unit) =>
      unit.name === ADMIN ? { ...unit, currentState: 'loaded', machineId: machineId(3) } : unit,
    );
    place(ADMIN, 3, 'dead', 'inactive');
    await bench.watch();

    assert.equal(healthOf(bench.row(ADMIN)), 'starting');
  });

  it('a node that has booted needs no repair while its units are loaded, but one that is stopped later does at once', async () => {
    await bench.watch();
    bench.world.powerOff('deis-2');
    await bench.observer.refresh();
    bench.world.setStatus('deis-2', 'active');
    bench.world.node('deis-2').ssh = 'open';
    place('swapon.service', 2, 'dead', 'inactive');
    await bench.observer.refresh();
    assert.deepEqual([bench.node('deis-2').state, ...advice()], ['ready', '', undefined]);

    place('swapon.service', 2, 'exited', 'active');
    await bench.observer.refresh();
    place('swapon.service', 2, 'dead', 'inactive');
    await bench.observer.refresh();
    assert.match(problem(), /^swapon\.service is not running on deis-2\. Run Repair Cluster/);
  });
});

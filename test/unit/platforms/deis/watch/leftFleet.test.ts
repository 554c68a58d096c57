import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Bench } from '../../../core/watch/bench';
import { machineId } from '../../../core/watch/fakeWorld';

const bench = new Bench();

function leaveFleet(node: number): void {
  const { world } = bench;
  world.machines = world.machines.filter(({ id }) => id !== machineId(node));
  world.instances = world.instances.filter((row) => row.machineId !== machineId(node));
}

describe('A node that fleet does not list', () => {
  bench.renewForEachTest();

  it('is named at once, and needs a repair when no boot explains it', async () => {
    const { machines, instances } = bench.world;
    leaveFleet(4);
    await bench.watch();
    const { state, trouble, isRepairable } = bench.cluster;
    assert.deepEqual([state, trouble, isRepairable], ['degraded', 'deis-4 is not in fleet', undefined]);

    await bench.world.time.advance(60_000);
    assert.equal(bench.cluster.isRepairable, true);
    assert.match(bench.cluster.problem ?? '', /^deis-4 is not in fleet\. Run Repair Cluster/);

    Object.assign(bench.world, { machines, instances });
    await bench.nextLook();
    assert.deepEqual([bench.cluster.state, bench.cluster.problem], ['healthy', undefined]);
  });

  it('needs no repair while it is powered off', async () => {
    leaveFleet(4);
    bench.world.powerOff('deis-4');
    await bench.watch();
    await bench.world.time.advance(60_000);

    assert.deepEqual([bench.cluster.trouble, bench.cluster.isRepairable], [undefined, undefined]);
  });
});

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ClusterSnapshot } from '../../../../../src/core/model/cluster/snapshot';
import { Bench } from '../../../../unit/core/watch/bench';

const bench = new Bench();
const STEPS = [{ id: 'start', title: 'Start the platform', state: 'done' as const }];

function setUnits(active: string, sub: string): void {
  bench.world.instances = bench.world.instances.map((row) => ({ ...row, active, sub }));
}

/** The snapshot that a command gets when its refresh resolves. */
async function refreshed(): Promise<ClusterSnapshot> {
  const snapshot = bench.observer.refresh().then(() => bench.cluster);
  await bench.world.time.advance(5_000);
  return await snapshot;
}

describe('A refresh while other checks run', () => {
  bench.renewForEachTest();

  it('a setup ends as healthy and never looks degraded, wherever the running check is', async () => {
    for (let atMs = 0; atMs < 2_000; atMs += 70) {
      const { world } = bench;
      bench.observer.dispose();
      bench.observer = bench.open();
      world.latencyMs = 100;
      world.delayMs.fleet = 400;
      setUnits('activating', 'start-pre');
      await bench.watch({ activity: 'creating', steps: STEPS });
      await world.time.advance(1_000 + atMs);

      const states = new Set<string>();
      bench.observer.onDidChange(() => states.add(bench.cluster.state));
      setUnits('active', 'running');
      bench.observer.track(world.cluster({ steps: STEPS }));

      assert.equal((await refreshed()).state, 'healthy', `after ${atMs} ms`);
      assert.ok(!states.has('degraded'), `after ${atMs} ms`);
    }
  });

  it('refreshes at the same time all wait for fleet', async () => {
    await bench.watch();
    bench.world.delayMs.fleet = 400;
    setUnits('inactive', 'dead');

    const first = bench.observer.refresh().then(() => bench.cluster);
    const second = bench.observer.refresh().then(() => bench.cluster);
    const third = await refreshed();

    assert.deepEqual([(await first).state, (await second).state, third.state], ['degraded', 'degraded', 'degraded']);
  });

  it('a refresh shows a power-off that the provider had not reported to the running check', async () => {
    bench.world.delayMs.cloud = 200;
    await bench.watch();
    bench.world.setStatus('deis-2', 'off');

    assert.equal((await refreshed()).nodes[1]?.state, 'off');
  });

  it('a late answer of fleet does not replace a newer one', async () => {
    const { world } = bench;
    bench.observer.track(world.cluster());
    setUnits('activating', 'start-pre');
    world.delayMs.fleet = 2_000;
    void bench.observer.refresh();
    await world.time.settle();

    setUnits('active', 'running');
    world.delayMs.fleet = 0;
    await refreshed();

    assert.equal(bench.cluster.state, 'healthy');
  });

  it('many refreshes leave one more check of a silent node waiting, not one each', async () => {
    const { world } = bench;
    world.node('deis-3').ssh = 'mute';
    bench.observer.track(world.cluster());
    for (let i = 0; i < 10; i++) {
      void bench.observer.refresh();
      await world.time.settle();
    }
    await world.time.advance(10 * 60_000);

    assert.ok(world.count('connect deis-3') <= 2);
    assert.equal(world.leases, 0);
  });

  it('a check that waits for its turn makes no call after the window was closed', async () => {
    const { world } = bench;
    world.node('deis-3').ssh = 'mute';
    world.delayMs.cloud = 10_000;
    await bench.watch();
    void bench.observer.refresh();
    await world.time.advance(2_000);
    world.calls.length = 0;

    bench.observer.dispose();
    await world.time.advance(60_000);

    assert.deepEqual(
      world.calls.filter((call) => /^(connect|listMachinesByTag)/.test(call)),
      [],
    );
  });
});

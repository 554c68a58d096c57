import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { healthOf } from '../../../../../../src/core/model/cluster/units';
import { Bench } from '../../../../../unit/core/watch/bench';
import { CrashingUnit } from '../../../../../unit/platforms/deis/watch/crashingUnit';

const bench = new Bench();
const UNIT = 'deis-store-admin.service';
const MINUTE_MS = 60_000;

/** Every state that the tree shows, one after the other, with the time of the last change. */
function recordStates(): { readonly states: string[]; lastAt: number } {
  const shown = { states: [bench.cluster.state as string], lastAt: bench.world.time.now() };
  bench.observer.onDidChange(() => {
    if (bench.cluster.state === shown.states.at(-1)) return;
    shown.states.push(bench.cluster.state);
    shown.lastAt = bench.world.time.now();
  });
  return shown;
}

describe('A unit that crashes while the tree watches', () => {
  bench.renewForEachTest();

  // The first one crashes at once, the second one when a component of Deis begins its work.
  for (const upMs of [1_000, 22_000]) {
    it(`a unit that crashes again and again after ${upMs / 1_000} s makes the cluster degraded once, until it has recovered`, async () => {
      const { time } = bench.world;
      await bench.watch();
      const shown = recordStates();
      const crashing = new CrashingUnit(UNIT, { firstCrashAt: time.now() + 3_000, upMs, crashes: 20 });
      bench.world.crashing = crashing;

      await time.advance(20 * MINUTE_MS);

      assert.deepEqual(shown.states, ['healthy', 'degraded', 'healthy']);
      assert.ok(shown.lastAt - crashing.startedAt(time.now()) >= 2 * MINUTE_MS, 'it was healthy too early');
    });
  }

  it('a unit that has crashed once is shown as starting for a minute, then the cluster is healthy again', async () => {
    const { time } = bench.world;
    await bench.watch();
    const shown = recordStates();
    const crashing = new CrashingUnit(UNIT, { firstCrashAt: time.now() + 3_000, upMs: 0, crashes: 1 });
    bench.world.crashing = crashing;

    await time.advance(MINUTE_MS / 2);
    assert.equal(bench.cluster.trouble, `${UNIT} has just restarted on deis-3`);
    assert.equal(healthOf(bench.row(UNIT)), 'starting');
    await time.advance(5 * MINUTE_MS);

    assert.deepEqual(shown.states, ['healthy', 'degraded', 'healthy']);
    assert.ok(shown.lastAt - crashing.startedAt(time.now()) < 1.5 * MINUTE_MS, 'it was degraded for too long');
  });

  it('a component of Deis whose crash was missed is shown as starting until the next crash', async () => {
    const { world } = bench;
    const { time } = world;
    await bench.watch();
    await time.advance(5 * MINUTE_MS);
    const shown = recordStates();
    // It crashes 5 s after a look and is starting again at the next one, 10 s later.
    for (const looks = world.count('fleet'); world.count('fleet') === looks;) await time.advance(500);
    const life = { firstCrashAt: time.now() + 5_000, upMs: 22_000, crashes: 20, prepareMs: 8_000 };
    world.crashing = new CrashingUnit(UNIT, life);

    await time.advance(20 * MINUTE_MS);

    assert.deepEqual(shown.states, ['healthy', 'degraded', 'healthy']);
  });

  it('a component of Deis that the user restarts is shown as starting for less than a minute', async () => {
    const { time } = bench.world;
    await bench.watch();
    const shown = recordStates();
    const restart = { firstCrashAt: time.now(), upMs: 0, crashes: 1, pauseMs: 0, prepareMs: 20_000 };
    const restarting = new CrashingUnit(UNIT, restart);
    bench.world.crashing = restarting;

    await time.advance(5 * MINUTE_MS);

    assert.deepEqual(shown.states, ['healthy', 'degraded', 'healthy']);
    assert.ok(shown.lastAt - restarting.startedAt(time.now()) < MINUTE_MS, 'it was degraded for too long');
  });
});

import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { Answers } from '../../../../src/core/dashboard/measure';
import type { Sample } from '../../../../src/core/dashboard/sample';
import { Sampler } from '../../../../src/core/dashboard/sampler';
import type { ClusterSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { FakeTime } from '../watch/fakeTime';
import { silentLog } from '../watch/fakeWorld';
import { DEIS } from '../../../software';

const MINUTE = 60_000;
const VITALS = {
  memoryTotalMb: 500,
  memoryAvailableMb: 100,
  swapTotalMb: 4000,
  swapUsedMb: 1000,
  diskTotalMb: 18_000,
  diskFreeMb: 9_000,
  load: 1,
};
const NO_SAMPLES: readonly Sample[] = [];

/** A computer whose windows share the files of one cluster. */
class World {
  readonly time = new FakeTime();
  /** By how much the computer's clock differs. */
  clockMs = 0;
  samples = NO_SAMPLES;
  clusters: ClusterSnapshot[] = [];
  answers: Answers | undefined = { up: ['router/1'], down: ['router/2'] };
  refreshes = 0;
  isBusy = false;
  readonly windows: Sampler[] = [];

  constructor() {
    this.setState('healthy');
  }

  setState(state: ClusterSnapshot['state']): void {
    const place = { name: 'deis-1', instanceId: 1, vote: 'leader', state: 'ready' } as const;
    this.clusters = [
      {
        id: 'deis-a',
        name: 'deis-a',
        provider: 'digitalocean',
        state,
        summary: '',
        units: [],
        missingUnits: [],
        software: DEIS,
        steps: [],
        cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
        // Always current.
        nodes: [{ ...place, vitals: VITALS, seenAt: Infinity }],
      },
    ];
  }

  open(): Sampler {
    const sampler = new Sampler({
      files: {
        read: () => Promise.resolve([...this.samples]),
        last: (_id, now) => Promise.resolve(this.samples.findLast(({ at }) => at <= now)),
        append: (_id, sample) => {
          this.samples = [...this.samples, sample];
          return Promise.resolve();
        },
        compact: () => Promise.resolve(),
        removeOthers: (ids) => {
          if (ids.length === 0) this.samples = NO_SAMPLES;
          return Promise.resolve();
        },
      },
      time: { now: () => this.time.now() + this.clockMs, sleep: (ms, signal) => this.time.sleep(ms, signal) },
      log: silentLog,
      clusters: () => this.clusters,
      refresh: () => {
        this.refreshes += 1;
        return Promise.resolve();
      },
      measure: () => Promise.resolve(this.answers),
      exclusively: async (_id, work) => {
        if (this.isBusy) return;
        this.isBusy = true;
        await work();
        this.isBusy = false;
      },
      existingIds: () => Promise.resolve(this.clusters.map(({ id }) => id)),
      onSample: () => undefined,
    });
    this.windows.push(sampler);
    return sampler;
  }
}

describe('Samples', () => {
  let world: World;
  beforeEach(() => {
    world = new World();
  });
  afterEach(() => world.windows.forEach((window) => window.dispose()));
  const covered = (): number[] => world.samples.map(({ coversMs }) => coversMs / MINUTE);

  it('Samples are taken every minute while the clusters are shown, else every five minutes', async () => {
    const window = world.open();
    await world.time.advance(11 * MINUTE);
    assert.deepEqual(covered(), [0, 5, 5]);
    assert.equal(world.refreshes, 3);

    const watching = window.watch();
    await world.time.advance(3 * MINUTE);
    watching.dispose();
    assert.equal(world.samples.length, 6);
    assert.equal(world.refreshes, 3); // The tree polls already.
  });

  it('Samples of a simulated cluster are taken only while it is shown', async () => {
    world.clusters = world.clusters.map((cluster) => ({ ...cluster, provider: 'practice' }));
    const window = world.open();
    await world.time.advance(10 * MINUTE);
    assert.deepEqual([world.samples.length, world.refreshes], [0, 0]);

    window.watch();
    await world.time.advance(MINUTE);
    assert.equal(world.samples.length, 1);
  });

  it('Samples have memory, swap, disk and load of each node that answers', async () => {
    world.open();
    await world.time.advance(MINUTE);

    const used = { memoryUsedMb: 400, memoryTotalMb: 500, swapUsedMb: 1000, swapTotalMb: 4000 };
    assert.deepEqual(world.samples[0]?.nodes, {
      'deis-1': { ...used, diskUsedMb: 9_000, diskTotalMb: 18_000, load: 1 },
    });
  });

  it('Samples are taken by one of several windows', async () => {
    for (const window of [world.open(), world.open(), world.open()]) window.watch();
    await world.time.advance(10 * MINUTE);

    assert.equal(world.samples.length, 10);
  });

  it('Samples cover no time in which VS Code was closed or the computer was asleep', async () => {
    const first = world.open();
    await world.time.advance(6 * MINUTE);
    first.dispose();
    await world.time.advance(2 * MINUTE);
    world.open();
    await world.time.advance(10 * MINUTE);

    assert.deepEqual(covered().slice(0, 4), [0, 5, 0, 5]);
  });

  it('Samples go on after the clock was set back, and cover the time since then', async () => {
    world.open();
    await world.time.advance(6 * MINUTE);
    world.clockMs = -120 * MINUTE;
    await world.time.advance(11 * MINUTE);

    assert.deepEqual(covered(), [0, 5, 0, 5, 5]);
  });

  it('Samples count a router as down only after it has answered once', async () => {
    world.open();
    await world.time.advance(MINUTE);
    world.answers = { up: ['router/2'], down: ['router/1'] };
    await world.time.advance(5 * MINUTE);
    world.answers = { up: [], down: ['router/1', 'router/2', 'router/3'] };
    await world.time.advance(5 * MINUTE);

    assert.deepEqual(
      world.samples.map(({ down }) => down),
      [[], ['router/1'], ['router/1', 'router/2']],
    );
  });

  it('Samples count no router as down in the first minutes after VS Code was opened, unless it has answered since then', async () => {
    world.open();
    await world.time.advance(MINUTE);
    world.windows[0]?.dispose();
    await world.time.advance(60 * MINUTE);
    world.answers = { up: [], down: ['router/1'] };
    world.open();
    await world.time.advance(6 * MINUTE);

    assert.deepEqual(
      world.samples.slice(1).map(({ down }) => down),
      [[], ['router/1']],
    );
  });

  it('Samples are not taken while this computer is offline, or while a cluster is created or destroyed', async () => {
    world.open();
    world.answers = undefined;
    await world.time.advance(6 * MINUTE);
    world.answers = { up: [], down: [] };
    for (const state of ['creating', 'destroying'] as const) {
      world.setState(state);
      await world.time.advance(6 * MINUTE);
    }

    assert.deepEqual(world.samples, []);
  });

  it('Samples do not cover the time in which this computer was offline', async () => {
    world.open();
    await world.time.advance(6 * MINUTE);
    const { answers } = world;
    world.answers = undefined;
    await world.time.advance(30 * MINUTE);
    world.answers = answers;
    await world.time.advance(10 * MINUTE);

    assert.deepEqual(covered(), [0, 5, 0, 5]);
  });

  it('Samples are deleted with the cluster', async () => {
    world.open();
    await world.time.advance(MINUTE);
    assert.equal(world.samples.length, 1);

    world.clusters = [];
    await world.time.advance(MINUTE);

    assert.equal(world.samples, NO_SAMPLES);
  });
});

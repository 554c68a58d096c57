import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Fault } from '../../../../practice/src/protocol';
import { mapValues } from '../../../../src/core/dashboard/sample';
import type { MachineAction } from '../../../../src/core/model/machines/cloud';
import { readMoment, type Moment, type Watched } from '../../../../src/core/quorum/moments';
import { describeChanges } from '../../../../src/core/quorum/recorder';
import { toScene } from '../../../../src/core/quorum/scene';
import { FakeTime } from '../watch/fakeTime';
import { ALONE, clusterOf, OFF } from './cluster';
import { SPEC } from '../../../samples';
import type { PlatformRun } from '../../../../src/core/ports/platform';

const MINUTE = 60_000;
const clock = new FakeTime();
const NOW = clock.now();
const WATCHED = { since: NOW - 10 * MINUTE, quorumSince: NOW - 10 * MINUTE };

/** Deis-2 was powered off 8 minutes ago and on again 6 minutes ago. The timeline has told both. */
const actions: readonly MachineAction[] = [
  { id: 2, type: 'power_on', status: 'completed', instanceId: 2, completedAt: NOW - 6 * MINUTE },
  { id: 1, type: 'power_off', status: 'completed', instanceId: 2, completedAt: NOW - 8 * MINUTE },
];

/** When deis-2 went off now, as far as the provider knows it. */
async function readOff(news: { actions?: readonly MachineAction[]; fault?: Fault }): Promise<Moment> {
  const scene = toScene(clusterOf({ 2: OFF }));
  assert.ok(scene !== undefined);
  const faults = news.fault === undefined ? [] : [{ id: 'a', fault: news.fault, since: NOW - MINUTE }];
  const run = {
    provider: {
      clock,
      cloud: { listActions: () => Promise.resolve([...(news.actions ?? []), ...actions]) },
      faults: { list: () => Promise.resolve(faults) },
    },
    signal: new AbortController().signal,
    log: { debug: (text: string) => assert.fail(text) },
  };
  const change = { kind: 'node', node: 'deis-2', from: 'up', to: 'off' } as const;
  return await readMoment(run as unknown as PlatformRun, change, { scene, comparedAt: NOW - 5 * MINUTE }, WATCHED);
}

describe('The time of a line in the timeline', () => {
  it('A power-off has the time at which the provider ended it', async () => {
    const off = { id: 3, type: 'power_off', status: 'completed', instanceId: 2, completedAt: NOW - 2_000 } as const;

    assert.deepEqual(await readOff({ actions: [off] }), { at: NOW - 2_000, isExact: true });
  });

  it('A move that is seen before the power-off of its node tells how long it took', async () => {
    const off = { id: 3, type: 'power_off', status: 'completed', instanceId: 2, completedAt: NOW - 30_000 };
    const run = {
      provider: { clock, cloud: { listActions: () => Promise.resolve([off]) } },
      platform: { consensus: 'etcd' },
      journal: { data: { spec: SPEC, nodes: [] } },
      signal: new AbortController().signal,
      log: { debug: () => undefined },
    } as unknown as PlatformRun;
    const scene = toScene(clusterOf()) ?? assert.fail();
    const before = { scene, lines: [], comparedAt: NOW - MINUTE };
    const move = { kind: 'unit', name: 'database', unit: 'a.service', from: 'deis-2', to: 'deis-3' } as const;

    const { lines } = await describeChanges(run, { before, after: scene, changes: [move], watched: WATCHED });

    assert.equal(lines[0]?.text, 'database moved to deis-3 within 30 s');
  });

  it('After a pause, a lost quorum is not dated by the losses from before it', async () => {
    const run = {
      provider: { clock, cloud: {} },
      platform: { consensus: 'etcd' },
      journal: { data: { spec: SPEC, nodes: [] } },
      signal: new AbortController().signal,
    } as unknown as PlatformRun;
    const lost = toScene(clusterOf({ 1: OFF, 2: OFF, 3: OFF, 4: ALONE, 5: ALONE })) ?? assert.fail();
    const nodes = mapValues(lost.nodes, (node) => ({ ...node, lostAt: NOW - 8 * MINUTE }));
    const after = { ...lost, nodes };
    const before = { scene: { ...after, isHeld: true }, lines: [], comparedAt: NOW - 7 * MINUTE };
    const dateLoss = async (watched: Watched): Promise<unknown> => {
      const { lines } = await describeChanges(run, {
        before,
        after,
        changes: [{ kind: 'quorum', isHeld: false }],
        watched,
      });
      return lines.map(({ at, isExact }) => [at, isExact]);
    };

    assert.deepEqual(await dateLoss(WATCHED), [[NOW - 8 * MINUTE, true]]);
    assert.deepEqual(await dateLoss({ since: Infinity, quorumSince: Infinity }), [[NOW, false]]);
    assert.deepEqual(
      await dateLoss({ ...WATCHED, quorumSince: NOW - MINUTE }),
      [[NOW, false]],
      'quorum was back since',
    );
  });

  it('A node that crashes does not get the time of its earlier power-off', async () => {
    const crash = { kind: 'node-loses-power', dropletId: 2 } as const;

    assert.deepEqual(await readOff({ fault: crash }), { at: NOW - MINUTE, isExact: true });
    assert.deepEqual(await readOff({}), { at: NOW, isExact: false }, 'sudo poweroff is no action of the provider');
  });

  it('A node that is shut down does not get the time of a failure that leaves it on', async () => {
    const drift = { kind: 'clock-drifts', dropletId: 2, seconds: 60 } as const;

    assert.deepEqual(await readOff({ fault: drift }), { at: NOW, isExact: false });
  });
});

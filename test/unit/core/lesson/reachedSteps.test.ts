import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  findBroken,
  followClusters,
  NO_PROGRESS,
  withBroken,
  type LessonStep,
} from '../../../../src/core/lesson/reachedSteps';
import { failureTolerance, quorumSize } from '../../../../src/core/model/quorum';
import type { ClusterSnapshot, ClusterState, NodeState } from '../../../../src/core/model/cluster/snapshot';
import { DEIS } from '../../../software';

interface Seen {
  readonly state: ClusterState;
  /** The state of each node. `cut`: it answers, but its etcd can't reach the majority. */
  readonly nodes: readonly (NodeState | 'cut')[];
  readonly isFinished?: boolean;
}

const nodes = (ready: number, other: NodeState | 'cut' = 'ready', others = 0): Seen['nodes'] => [
  ...Array<NodeState>(ready).fill('ready'),
  ...Array<NodeState | 'cut'>(others).fill(other),
];

function cluster({ state, nodes: all, isFinished = true }: Seen): ClusterSnapshot {
  const up = all.filter((node) => node === 'ready').length;
  const needed = quorumSize(all.length);
  return {
    id: 'deis-1234',
    name: 'deis-1234',
    provider: 'digitalocean',
    state,
    summary: '',
    quorum: {
      members: all.length,
      up,
      needed,
      mayFail: Math.max(0, up - needed),
      isHeld: up >= needed,
    },
    nodes: all.map((node, i) => ({
      name: `deis-${i + 1}`,
      instanceId: i + 1,
      state: node === 'cut' ? 'ready' : node,
      vote: node === 'ready' ? 'follower' : node === 'cut' ? 'member' : 'down',
      ...(node === 'cut' ? { lacksQuorum: true } : {}),
    })),
    units: [],
    missingUnits: [],
    software: DEIS,
    steps: [{ id: 'platform', title: 'Start the platform', state: isFinished ? 'done' : 'running' }],
    cost: { hourly: 0, monthly: 0, sinceCreation: 0 },
  };
}

/** The steps that are reached with each state of the cluster. Undefined: there is no cluster. */
function stepsAt(...states: readonly (Seen | undefined)[]): LessonStep[][] {
  let progress = NO_PROGRESS;
  return states.map((seen) => {
    const before = progress.reached;
    progress = followClusters(progress, seen === undefined ? [] : [cluster(seen)]);
    return [...progress.reached].filter((step) => !before.has(step));
  });
}

const HEALTHY: Seen = { state: 'healthy', nodes: nodes(5) };

describe('The steps of the guide', () => {
  it('each step is reached when the cluster is in its state, in the order of the lesson', () => {
    const steps = stepsAt(
      { state: 'creating', nodes: nodes(5), isFinished: false },
      HEALTHY,
      { state: 'degraded', nodes: nodes(4, 'off', 1) },
      { state: 'atRisk', nodes: nodes(3, 'off', 2) },
      { state: 'noQuorum', nodes: nodes(2, 'off', 3) },
      { state: 'atRisk', nodes: nodes(3, 'off', 2) },
      HEALTHY,
      { state: 'atRisk', nodes: nodes(3, 'cut', 2) },
      HEALTHY,
      { state: 'destroying', nodes: nodes(0, 'gone', 5) },
      undefined,
    );

    assert.deepEqual(steps, [
      [],
      ['create'],
      [],
      ['powerOff'],
      ['thirdOff'],
      [],
      ['repair'],
      ['split'],
      [],
      [],
      ['destroy'],
    ]);
  });

  it('the destroy is not reached while another cluster is still billed', () => {
    const real = cluster(HEALTHY);
    const practice: ClusterSnapshot = { ...real, id: 'try-5678', provider: 'practice' };
    const both = followClusters(NO_PROGRESS, [real, practice]);

    const billed = followClusters(both, [real]);
    assert.ok(!billed.reached.has('destroy'));
    assert.ok(followClusters(billed, []).reached.has('destroy'));
    assert.ok(followClusters(both, [practice]).reached.has('destroy'));
  });

  it('a repair that continues in another window is reached, but not by a cluster that was healthy all the time', () => {
    const broken = cluster({ state: 'noQuorum', nodes: nodes(2, 'off', 3) });
    const other: ClusterSnapshot = { ...cluster(HEALTHY), id: 'other-5678' };
    const id = findBroken(followClusters(NO_PROGRESS, [other, broken])) ?? '';

    const unread = [other, broken].map((each): ClusterSnapshot => ({ ...each, state: 'unknown' }));
    const reloaded = withBroken(followClusters(NO_PROGRESS, unread), id);
    const booting = followClusters(reloaded, [other, cluster({ state: 'degraded', nodes: nodes(4, 'off', 1) })]);
    assert.ok(!booting.reached.has('repair'));
    assert.ok(followClusters(booting, [other, cluster(HEALTHY)]).reached.has('repair'));
  });

  it('nodes that boot without quorum for a moment are not a split network', () => {
    const [, ...steps] = stepsAt(
      { state: 'noQuorum', nodes: nodes(2, 'off', 3) },
      { state: 'atRisk', nodes: nodes(3, 'cut', 2) },
      HEALTHY,
    );

    assert.deepEqual(steps, [[], ['repair']]);
  });

  it('a cluster that has just been opened and was never seen healthy shows no split network', () => {
    assert.deepEqual(stepsAt({ state: 'atRisk', nodes: nodes(3, 'cut', 2) }), [['create']]);
  });

  it('quorum that is lost while all nodes are on does not count as the third node off', () => {
    assert.deepEqual(stepsAt(HEALTHY, { state: 'noQuorum', nodes: nodes(2, 'cut', 3) }, HEALTHY), [['create'], [], []]);
  });

  it('a split that the user has started counts, although its election was seen as a lost quorum', () => {
    const faults = [
      {
        id: 'a',
        fault: {
          kind: 'network-split',
          groups: [
            [1, 2, 3],
            [4, 5],
          ],
        },
      },
    ] as const;
    const seen: Seen[] = [
      HEALTHY,
      { state: 'noQuorum', nodes: nodes(0, 'cut', 5) },
      { state: 'atRisk', nodes: nodes(3, 'cut', 2) },
    ];

    const { reached } = seen.reduce(
      (before, each) => followClusters(before, [{ ...cluster(each), faults }]),
      NO_PROGRESS,
    );

    assert.ok(reached.has('split'));
  });

  it('nodes that hang and return one after the other are not a split network', () => {
    const returning: Seen = { state: 'atRisk', nodes: nodes(3, 'cut', 2) };

    assert.deepEqual(stepsAt(HEALTHY, { state: 'noQuorum', nodes: nodes(2, 'unreachable', 3) }, returning), [
      ['create'],
      [],
      [],
    ]);
  });

  it('as many nodes must be off as the cluster tolerates', () => {
    for (const size of [3, 4, 7]) {
      const tolerance = failureTolerance(size);
      const off = (count: number): Seen => ({ state: 'degraded', nodes: nodes(size - count, 'off', count) });
      const [, early, reached] = stepsAt({ state: 'healthy', nodes: nodes(size) }, off(tolerance - 1), off(tolerance));

      assert.deepEqual([early, reached], [[], ['powerOff']], `${size} nodes`);
    }
  });
});

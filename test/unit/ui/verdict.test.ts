import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import fc from 'fast-check';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { describeCluster } from '../../../src/core/watch/describe';
import type { MachineSeen, NodeSeen } from '../../../src/core/watch/observation';
import { describeHistory } from '../../../src/ui/dashboard/data';
import { describeQuorum } from '../../../src/ui/quorum/describeQuorum';
import { describeState } from '../../../src/ui/words';
import { FakeWorld, machineId } from '../core/watch/fakeWorld';
import { toMember } from '../../../src/platforms/deis/clients/etcdMembers';

const NOW = 1e7;
const world = new FakeWorld();
const cluster = world.cluster({ spec: { ...world.cluster().spec, swapSizeMb: 0 } });

/** Mostly the first value, so that many clusters are healthy or nearly so. */
const mostly = <const T>(usual: T, ...others: T[]): fc.Arbitrary<T> =>
  fc.oneof({ weight: 9, arbitrary: fc.constant(usual) }, fc.constantFrom(...others));
const time = fc.integer({ min: 0, max: 3 });
const node = fc.record({
  status: mostly<MachineSeen['status']>('active', 'off', 'gone', 'new'),
  isAnswering: mostly(true, false),
  isUp: mostly(true, false),
  unhealthyLooks: mostly(0, 1, 2),
  sinceAt: time,
  seenAt: time,
});

const snapshots = fc
  .record({
    nodes: fc.array(node, { minLength: 6, maxLength: 6 }),
    /** The sixth droplet is not in the records. */
    droplets: mostly(5, 6),
    members: mostly(5, 0, 3),
    isSilent: mostly(false, true),
    isRemembered: mostly(false, true),
  })
  .map(({ nodes, droplets, members, isSilent, isRemembered }): ClusterSnapshot => {
    const seenOf = (
      { isAnswering, isUp, unhealthyLooks, sinceAt, seenAt }: (typeof nodes)[number],
      i: number,
    ): [number, NodeSeen] => [
      i + 1,
      {
        isAnswering: isAnswering && !isSilent,
        seenAt,
        seenOn: NOW,
        machineId: machineId(i + 1),
        vote: { isUp, unhealthyLooks, sinceAt, askedAt: seenAt, memberId: String(i), leaderId: '0' },
      },
    ];
    const seen = {
      machines: nodes.slice(0, droplets).map(({ status }, i) => ({
        id: i + 1,
        name: `deis-${i + 1}`,
        status,
        hasTag: true,
        privateAddress: `10.0.0.${i + 1}`,
        createdOn: 0,
        listedOn: NOW,
        activeOn: 0,
        priceHourly: 0,
        priceMonthly: 0,
      })),
      nodes: Object.fromEntries(nodes.slice(0, 5).map(seenOf)),
      members: world.members.slice(0, members).map(toMember),
      units: { machines: world.machines, units: [], instances: [] },
      unitsAt: 0,
      isRemembered,
    };
    return describeCluster(cluster, seen, NOW);
  });

/** What the tree and the status bar, Show Quorum and the dashboard say. */
function verdictsOf(snapshot: ClusterSnapshot): string[] {
  const { state, summary } = describeHistory(snapshot, [], {}, NOW);
  return [describeState(snapshot), describeQuorum(snapshot, undefined, undefined).headline, `${state} · ${summary}`];
}

function forAll(check: (snapshot: ClusterSnapshot, verdicts: string[]) => void): void {
  fc.assert(
    fc.property(snapshots, (snapshot) => check(snapshot, verdictsOf(snapshot))),
    { seed: 2016, numRuns: 2_000 },
  );
}

describe('The verdict on a cluster with random observations', () => {
  it('no place says that all is well above a node that is not', () => {
    const states = new Set<string>();
    forAll(({ nodes, state }, verdicts) => {
      states.add(state);
      const isWell = nodes.every(
        (each) =>
          each.state === 'ready' && (each.vote === 'proxy' || (each.vote !== 'down' && each.lacksQuorum !== true)),
      );
      const praise = verdicts.filter((text) => /healthy|^(\d) of \1 [a-z ]*up[ ;·]+\d may fail$/.test(text));

      assert.ok(isWell || praise.length === 0, praise.join('\n'));
    });
    assert.deepEqual([...states].sort(), ['atRisk', 'degraded', 'healthy', 'noQuorum', 'unknown', 'unreachable']);
  });

  it('all places give the same numbers, and count no member that does not answer', () => {
    forAll(({ nodes }, verdicts) => {
      const found = (pattern: RegExp): string[] => [
        ...new Set(verdicts.flatMap((text) => pattern.exec(text)?.[1] ?? [])),
      ];
      const counts = found(/(\d of \d) (?:up|etcd|reachable)/);
      const tolerances = found(/(\w+(?: more)?) may fail/);
      assert.ok(counts.length <= 1 && tolerances.length <= 1, verdicts.join('\n'));
      const ready = nodes.filter(({ state }) => state === 'ready').length;
      assert.ok(Number.parseInt(counts[0] ?? '0', 10) <= ready, verdicts.join('\n'));
    });
  });

  it('all places agree whether members may still fail, whether they elect a leader, and whether the numbers are old', () => {
    forAll(({ state }, verdicts) => {
      const agree = (pattern: RegExp): void =>
        assert.equal(new Set(verdicts.map((text) => pattern.test(text))).size, 1, verdicts.join('\n'));
      agree(/may fail/);
      agree(/last known|not checked/i);
      if (state !== 'unknown') agree(/electing/);
    });
  });
});

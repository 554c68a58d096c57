import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ClusterSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { describeQuorum } from '../../../../src/ui/quorum/describeQuorum';
import { ALONE, clusterOf, OFF, SILENT } from '../../core/quorum/cluster';

const FOLLOWS = { vote: 'member' } as const;

/** What a class sees of the members: `deis-1 ✕ powered off`. */
const seen = (cluster: ClusterSnapshot): { headline: string; members: string[] } => {
  const { headline, sides } = describeQuorum(cluster, undefined, undefined);
  const members = sides.flatMap(({ members }) => members.map(({ name, vote, state }) => `${name} ${vote}: ${state}`));
  return { headline, members };
};

describe('The picture of Show Quorum', () => {
  it('The picture shows an election as an election, not as a lost quorum', () => {
    const quorum = { members: 5, up: 4, needed: 3, mayFail: 0, isHeld: false };
    const electing = clusterOf({ 1: OFF, 2: FOLLOWS, 3: FOLLOWS, 4: FOLLOWS, 5: FOLLOWS }, { quorum });

    assert.deepEqual(seen(electing), {
      headline: 'electing a leader · 4 of 5 up',
      members: ['deis-1 down: powered off', ...[2, 3, 4, 5].map((i) => `deis-${i} votes: up`)],
    });
  });

  it("The picture connects no members and counts no votes if the members can't reach each other", () => {
    const quorum = { members: 5, up: 5, needed: 3, mayFail: 0, isHeld: false };
    const apart = clusterOf({ 1: ALONE, 2: ALONE, 3: ALONE, 4: ALONE, 5: ALONE }, { quorum, state: 'noQuorum' });

    const { headline, links, votes } = describeQuorum(apart, undefined, undefined);

    assert.equal(headline, "no quorum · members can't reach each other");
    assert.deepEqual(links, []);
    assert.deepEqual(votes, { members: 5, up: 0, needed: 3 });
  });

  it('The picture still shows the votes when all nodes are off', () => {
    const quorum = { members: 5, up: 0, needed: 3, mayFail: 0, isHeld: false };
    const dark = clusterOf({ 1: OFF, 2: OFF, 3: OFF, 4: OFF, 5: OFF }, { quorum, state: 'unreachable' });

    const { headline, votes } = describeQuorum(dark, undefined, undefined);

    assert.equal(headline, '0 of 5 up · no quorum: 3 needed');
    assert.deepEqual(votes, { members: 5, up: 0, needed: 3 });
  });

  it('The picture says that the cluster has quorum if only this computer reaches too few members', () => {
    const quorum = { members: 5, up: 2, needed: 3, mayFail: 0, isHeld: true };
    const blocked = clusterOf({ 1: SILENT, 2: SILENT, 3: SILENT }, { quorum, state: 'atRisk' });

    const { headline, votes } = describeQuorum(blocked, undefined, undefined);

    assert.equal(headline, '2 of 5 reachable · has quorum');
    assert.deepEqual(votes, { members: 5, up: 3, needed: 3 });
  });

  it('The picture connects the members of each side if a split leaves none with quorum', () => {
    const quorum = { members: 5, up: 3, needed: 3, mayFail: 0, isHeld: false };
    const faults = [
      {
        id: 'a',
        fault: {
          kind: 'network-split',
          groups: [
            [1, 4, 5],
            [2, 3],
          ],
        },
      },
    ] as const;
    const nodes = { 1: ALONE, 2: ALONE, 3: ALONE, 4: OFF, 5: OFF } as const;

    const { links, votes } = describeQuorum(clusterOf(nodes, { quorum, faults, state: 'noQuorum' }), undefined, 1);

    assert.deepEqual(links, [['deis-2', 'deis-3']]);
    assert.deepEqual(votes, { members: 5, up: 2, needed: 3 });
  });
});

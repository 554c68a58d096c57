import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ClusterSnapshot } from '../../../../src/core/model/cluster/snapshot';
import { findSides, isAlone } from '../../../../src/core/quorum/sides';
import { ALONE, clusterOf, OFF } from './cluster';

const sidesOf = (cluster: ClusterSnapshot): string[] =>
  findSides(cluster).map(
    ({ nodes, hasMajority }) =>
      `${nodes.map(({ instanceId }) => instanceId).join(' ')}${hasMajority ? ' majority' : ''}`,
  );
const split = (...groups: number[][]): Pick<ClusterSnapshot, 'faults'> => ({
  faults: [{ id: 'a', fault: { kind: 'network-split', groups } }],
});

describe('The sides of a cluster', () => {
  it('a whole network has one side, also with nodes that are off', () => {
    assert.deepEqual(sidesOf(clusterOf({ 2: OFF })), ['1 2 3 4 5 majority']);
  });

  it('a simulated split has the majority first', () => {
    assert.deepEqual(sidesOf(clusterOf({}, split([1, 2], [3, 4, 5]))), ['3 4 5 majority', '1 2']);
  });

  it('in a real network, members without quorum are apart from those that have it', () => {
    assert.deepEqual(sidesOf(clusterOf({ 4: ALONE, 5: ALONE })), ['1 2 3 majority', '4 5']);
  });

  it('the last node that is not cut off is alone, so that it is not offered to cut it off too', () => {
    const aloneIn = (cluster: ClusterSnapshot): number[] =>
      cluster.nodes.filter((node) => isAlone(cluster, node)).map(({ instanceId }) => instanceId);

    assert.deepEqual(aloneIn(clusterOf({}, split([4, 5], [1, 2, 3]))), []);
    assert.deepEqual(aloneIn(clusterOf({}, split([5], [1, 2, 3, 4]))), [5]);
    const gone = { 4: { state: 'gone', vote: 'down' } } as const;
    assert.deepEqual(aloneIn(clusterOf(gone, split([5], [1, 2, 3]))), [5]);
  });

  it('without quorum, the members that are left still reach each other', () => {
    assert.deepEqual(sidesOf(clusterOf({ 1: OFF, 2: OFF, 3: OFF, 4: ALONE, 5: ALONE })), ['1 2 3 4 5']);
  });
});

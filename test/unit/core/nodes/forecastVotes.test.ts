import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { forecastVotes } from '../../../../src/core/nodes/forecastVotes';
import type { ChangeVotes, WantedChange } from '../../../../src/core/ports/nodes';

const lost = { isNodeMember: true, isNodeUp: false };
const alive = { isNodeMember: true, isNodeUp: true };

describe('The votes during a node change', () => {
  it('a node change is refused if etcd would lose its majority at any moment', () => {
    const isRefused = (verb: WantedChange['verb'], votes: ChangeVotes): boolean =>
      forecastVotes('etcd', verb, votes).refusal !== undefined;

    assert.equal(isRefused('replace', { members: 5, up: 3, ...lost }), false);
    assert.equal(isRefused('replace', { members: 5, up: 3, ...alive }), true);
    assert.equal(isRefused('replace', { members: 5, up: 2, ...lost }), true);
    // The new member counts before it has started: two of four are no majority.
    assert.equal(isRefused('add', { members: 3, up: 2, isNodeMember: false, isNodeUp: false }), true);
    assert.equal(isRefused('remove', { members: 5, up: 3, ...lost }), false);
    assert.equal(isRefused('remove', { members: 5, up: 3, ...alive }), true);
    // After Recover Quorum there is only one member, and others must be able to join.
    assert.equal(isRefused('replace', { members: 1, up: 1, isNodeMember: false, isNodeUp: false }), false);
  });

  it('the forecast states the tolerance of an even number of members', () => {
    const { sentence } = forecastVotes('etcd', 'remove', { members: 5, up: 5, ...alive });
    assert.equal(sentence, '4 etcd members need 3 for a majority, so 1 may fail.');
  });
});

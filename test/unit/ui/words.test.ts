import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ClusterSnapshot, QuorumSnapshot } from '../../../src/core/model/cluster/snapshot';
import { age, count, describeCost, describeState } from '../../../src/ui/words';

const FIVE: QuorumSnapshot = { members: 5, up: 5, needed: 3, mayFail: 2, isHeld: true };
const lost = { mayFail: 0, isHeld: false };

describe('The state of a cluster in a few words', () => {
  const says = (state: ClusterSnapshot['state'], quorum: Partial<QuorumSnapshot>, rest: object = {}): string =>
    describeState({ state, quorum: { ...FIVE, ...quorum }, nodes: [], ...rest });

  it('the state says how many members are up and how many more may fail', () => {
    assert.equal(says('healthy', {}), 'healthy · 2 may fail');
    assert.equal(says('degraded', { up: 4, mayFail: 1 }), '4 of 5 up · 1 more may fail');
    assert.equal(says('atRisk', { up: 3, mayFail: 0 }), '3 of 5 up · none may fail');
    assert.equal(says('atRisk', { members: 2, up: 2, needed: 2, mayFail: 0 }), '2 of 2 up · none may fail');
  });

  it('the state names failing apps, and is then not healthy', () => {
    assert.equal(says('healthy', {}, { failingApps: ['shop'] }), 'shop is failing · 2 may fail');
    assert.equal(
      says('degraded', { up: 4, mayFail: 1 }, { failingApps: ['a', 'b', 'c'] }),
      '4 of 5 up · 1 more may fail · a, b and 1 more are failing',
    );
  });

  it('the state names a missing primary also while a node is down, and errors that have ended in the past tense', () => {
    const down = { up: 4, mayFail: 1 };
    const database = { isCurrent: true, isSetUp: true, copies: [] };
    const redis = [{ app: 'shop', isCurrent: true, state: 'attached' }];
    const trouble = 'the database has no primary';

    assert.equal(says('degraded', down, { database }), `4 of 5 up · 1 more may fail · ${trouble}`);
    assert.equal(says('degraded', { up: 4, ...lost }, { database }), `electing a leader · 4 of 5 up · ${trouble}`);
    assert.equal(says('degraded', {}, { database, trouble }), `2 may fail · ${trouble}`);
    assert.match(says('degraded', down, { redis }), /fail · the Redis of shop has no primary$/);
    assert.equal(
      says('degraded', down, { database: { ...database, primary: 'deis-2' }, recoveredApps: ['shop'] }),
      '4 of 5 up · 1 more may fail · shop had errors',
    );
  });

  it('the state names the trouble when every member is up', () => {
    const trouble = 'deis-builder.service failed on deis-2';
    const nodes = [{ name: 'deis-6', instanceId: 6, state: 'off', vote: 'unknown' }];

    assert.equal(says('degraded', {}, { trouble }), '2 may fail · deis-builder.service failed on deis-2');
    assert.equal(says('degraded', {}, { nodes }), '2 may fail · deis-6 powered off');
    assert.equal(says('degraded', {}, { trouble: 'x'.repeat(45) }), `2 may fail · ${'x'.repeat(43)}…`);
    assert.equal(says('degraded', { up: 4, mayFail: 1 }, { trouble }), '4 of 5 up · 1 more may fail');
  });

  it('the state without quorum says how many members are needed', () => {
    assert.equal(says('noQuorum', { up: 2, ...lost }), '2 of 5 up · 3 needed');
    assert.equal(says('unreachable', { up: 0, ...lost }), '0 of 5 up · 3 needed');
    assert.equal(says('noQuorum', lost), "no quorum · members can't reach each other");
  });

  it('an election and members out of reach are not shown as a lost quorum', () => {
    assert.equal(says('degraded', { up: 4, ...lost }), 'electing a leader · 4 of 5 up');
    assert.equal(says('atRisk', { up: 2, mayFail: 0 }), '2 of 5 reachable · has quorum');
  });

  it('a cluster that is being created has no numbers, and one that was not checked has its last ones', () => {
    assert.equal(says('creating', { up: 4 }), 'creating');
    assert.equal(says('unknown', { up: 4, mayFail: 1 }), 'last known 4 of 5 up · 1 more may fail');
    assert.equal(describeState({ state: 'unknown', nodes: [] }), 'not checked yet');
    assert.equal(describeState({ state: 'unreachable', nodes: [] }), 'unreachable');
  });
});

describe('The cost of a cluster in a few words', () => {
  it('an unknown price does not look like no cost', () => {
    const cost = { hourly: 0, monthly: 0, sinceCreation: 0 };

    assert.equal(describeCost({ provider: 'digitalocean', cost }), 'nothing billed');
    assert.match(describeCost({ provider: 'digitalocean', cost: { ...cost, isUnknown: true } }), /unknown.* billed/);
    assert.equal(describeCost({ provider: 'practice', cost: { ...cost, isUnknown: true } }), 'free');
  });
});

describe('Number formats', () => {
  it('age() uses a suitable unit', () => {
    assert.equal(age(-5_000), '0 s');
    assert.equal(age(45_000), '45 s');
    assert.equal(age(3 * 60_000), '3 min');
    assert.equal(age(2 * 3_600_000), '2 h');
    assert.equal(age(3 * 86_400_000), '3 days');
  });

  it('count() uses singular and plural', () => {
    assert.equal(count(1, 'node'), '1 node');
    assert.equal(count(5, 'node'), '5 nodes');
    assert.equal(count(2, 'entry', 'entries'), '2 entries');
  });
});

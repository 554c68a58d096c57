import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { chooseNode, type Health } from '../../../src/agent/reservedIp/reservedIpMover';
import type { Agent } from '../../../src/agent/apps/agent';
import { checkRoom } from '../../../src/agent/apps/deploys/distribute';
import type { Task } from '../../../src/agent/apps/containers/services';
import type { SwarmMember } from '../../../src/agent/cluster/members';
import type { TurnRecord } from '../../../src/agent/cluster/turnRecord';
import { findStuck } from '../../../src/agent/nodes/sessionGuard';
import { countTwins, planAvailability } from '../../../src/agent/upkeep/placement';
import { findWork, judgeUpdate, withTurn } from '../../../src/agent/upkeep/turn';

const member = (id: string, changes: Partial<SwarmMember> = {}): SwarmMember => ({
  id,
  hostname: id,
  address: id,
  isManager: true,
  isLeader: false,
  isReachable: true,
  state: 'ready',
  availability: 'active',
  ...changes,
});
const task = (nodeId: string, state = 'running', type = 'web') => ({ serviceId: 's', nodeId, state, type }) as Task;

describe('A node that votes but is listed as down', () => {
  const stuck = { state: 'down' };
  const dead = { state: 'down', isReachable: false };
  const restarts = (...others: Partial<SwarmMember>[]) =>
    findStuck(['a', 'b', 'c', 'd', 'e'].map((id, index) => member(id, others[index])))?.id;

  it('restarts its Docker, one at a time', () => {
    assert.deepEqual([restarts(), restarts(dead), restarts(dead, stuck, stuck)], [undefined, undefined, 'b']);
  });

  it('does not if the quorum needs its vote', () => {
    assert.equal(restarts(dead, dead, stuck), undefined);
  });
});

describe('The turn to go down', () => {
  const free: TurnRecord = { kind: 'turn', purposes: [], drains: false, renewedAt: 0 };
  const updates = { address: 'a', purpose: 'updates', drains: false } as const;
  const held = withTurn(free, updates, 1_000);

  it('waits for the processes of its node, unless that has died', () => {
    const peers = { answers: () => false, lastReport: () => ({ containers: [{ app: 'shop' }], changes: [] }) };
    const waitsFor = (state: string) => findWork({ peers } as unknown as Agent, member('a', { state }));
    assert.deepEqual([waitsFor('ready'), waitsFor('down')], ['the processes of shop have not moved yet', undefined]);
  });

  it('is not given to a second node, however old it is', () => {
    assert.equal(held.address, 'a');
    assert.equal(withTurn(held, { ...updates, address: 'b' }, 1e9), held);
  });

  it('is renewed by its node, also after its clock was set back', () => {
    assert.equal(withTurn(held, updates, 2_000), held);
    assert.equal(withTurn(held, updates, 21_000).renewedAt, 21_000);
    assert.equal(withTurn(held, updates, -60_000).renewedAt, -60_000);
  });

  it('stays a drain when the updates join Update Nodes', () => {
    const { purposes, drains } = withTurn(
      withTurn(free, { ...updates, purpose: 'reboot', drains: true }, 1),
      updates,
      2,
    );
    assert.deepEqual([purposes, drains], [['reboot', 'updates'], true]);
  });
});

describe('An automatic update of node a', () => {
  const judge = (nodes: string, down: string, unproven?: string) =>
    judgeUpdate(new Map([...nodes].map((id) => [id, down.includes(id) ? `${id} is down` : undefined])), 'a', {
      unproven,
    });

  it('is complete while the others have a quorum without it', () => {
    assert.deepEqual(
      [judge('abc', ''), judge('abc', 'a'), judge('abcde', 'e'), judge('abcde', 'e', 'e')],
      [{}, {}, {}, {}],
    );
  });

  it('leaves its vote alone if the quorum needs it', () => {
    assert.deepEqual(judge('abc', 'c'), { neededBecause: 'c is down' });
    assert.deepEqual(judge('abcd', 'c', 'b'), { neededBecause: 'c is down' });
    assert.deepEqual(judge('abcde', 'de'), { neededBecause: 'd is down, e is down' });
  });

  it('does not risk the quorum with updates after which another node went down', () => {
    assert.equal(judge('abc', 'c', 'c').refusal, 'c is down after its own update');
  });
});

describe('Which nodes take processes', () => {
  const others = [member('b'), member('c')];
  const plan = (a: SwarmMember, { leaves = false, full = '', tasks = [] as Task[] } = {}): string => {
    const members = [a, ...others];
    const wishes = { leaving: leaves ? a : undefined, full: members.filter(({ id }) => full.includes(id)) };
    const work = { apps: [{ name: 'shop', scale: { web: 1 } }], services: [{ id: 's', app: 'shop' }], tasks };
    return planAvailability(members, wishes, work)
      .map(([{ id }, availability]) => `${id} ${availability}`)
      .join();
  };
  const paused = member('a', { availability: 'pause', isHeld: true });

  it('a node is drained only when its web processes run elsewhere', () => {
    assert.equal(plan(member('a'), { leaves: true, tasks: [task('a')] }), 'a pause');
    assert.equal(countTwins([task('a'), task('b'), task('a', 'running', 'worker')], paused), 1);
    assert.equal(plan(paused, { leaves: true, tasks: [task('a'), task('b', 'starting')] }), '');
    assert.equal(plan(paused, { leaves: true, tasks: [task('a'), task('b')] }), 'a drain');
  });

  it('an app that keeps crashing does not hold up a drain', () => {
    assert.equal(plan(paused, { leaves: true, tasks: [task('a', 'starting')] }), 'a drain');
  });

  it('a drain ends with its turn, unless the owner has made it', () => {
    assert.equal(plan(member('a', { availability: 'drain', isHeld: true })), 'a active');
    assert.equal(plan(member('a', { availability: 'drain' })), '');
  });

  it('a full node is paused until it has room, unless most are full', () => {
    assert.equal(plan(member('a'), { full: 'a' }), 'a pause');
    assert.equal(plan(paused), 'a active');
    assert.equal(plan(paused, { full: 'ab' }), 'a active');
  });
});

describe('Room for a deploy', () => {
  const check = (full: string) => (): void => {
    const members = [...'abcde'].map((id) => member(id));
    const lastReport = (address: string) => ({ freeBytes: full.includes(address) ? 0 : 2 ** 32 });
    const agent = { address: 'a', view: { known: { members } }, peers: { living: [...'abcde'], lastReport } };
    checkRoom(agent as unknown as Agent, 2 ** 20);
  };

  it('is needed on the node that builds, and on most nodes', () => {
    assert.doesNotThrow(check('de'));
    assert.throws(check('cde'), /Not enough disk space on c: 0 MB free.*Make the image smaller/);
    assert.throws(check('a'), /Not enough disk space on a.*another node/);
  });
});

describe('Where the cluster moves its reserved IP', () => {
  const choose = (holder: number | undefined, health: Record<string, Health>, tries = 0): string | undefined =>
    chooseNode(holder, { droplets: { a: 1, b: 2, c: 3 }, tries }, new Map(Object.entries(health)));

  it('off a node that is dead, drained or no member, to one that is well', () => {
    assert.equal(choose(1, { a: 'dead', b: 'paused', c: 'well' }), 'c');
    assert.equal(choose(1, { a: 'drained', b: 'unsure', c: 'well' }), 'c');
    assert.equal(choose(1, { b: 'well', c: 'well' }), 'b');
  });

  it('off a node that is too full for a git push, and to one only as a last resort', () => {
    assert.equal(choose(1, { a: 'full', b: 'full', c: 'well' }), 'c');
    assert.equal(choose(1, { a: 'full', b: 'full', c: 'drained' }), undefined);
    assert.equal(choose(1, { a: 'drained', b: 'full', c: 'well' }), 'c');
    assert.equal(choose(1, { a: 'dead', b: 'drained', c: 'full' }), 'c');
  });

  it('to the next node after a droplet has refused it', () => {
    assert.equal(choose(1, { a: 'dead', b: 'well', c: 'well' }, 1), 'c');
  });

  it('not for a short fault, not back, and not between drained nodes', () => {
    assert.equal(choose(1, { a: 'unsure', b: 'well', c: 'well' }), undefined);
    assert.equal(choose(2, { a: 'well', b: 'paused', c: 'well' }), undefined);
    assert.equal(choose(1, { a: 'drained', b: 'drained', c: 'dead' }), undefined);
  });

  it('not against the owner, who has unassigned it or given it away', () => {
    assert.equal(choose(9, { a: 'dead', b: 'well', c: 'well' }), undefined);
    assert.equal(choose(undefined, { a: 'well', b: 'well', c: 'well' }), undefined);
    assert.equal(choose(undefined, { a: 'dead', b: 'well', c: 'well' }), 'b');
  });
});

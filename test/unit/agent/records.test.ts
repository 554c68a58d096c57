import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as v from 'valibot';
import { claimOnce } from '../../../src/agent/cluster/once';
import { readApp, updateApp } from '../../../src/agent/cluster/appRecord';
import { claimDomain, releaseDomain } from '../../../src/agent/cluster/domainRecord';
import { readState } from '../../../src/agent/cluster/state';
import { createRecord, RECORD, upsert } from '../../../src/agent/cluster/recordStore';
import { FakeCluster, type FakeNode } from './fakes/fakeCluster';

const Work = v.object({ kind: v.string(), takenBy: v.array(v.string()) });
const UNTAKEN: v.InferOutput<typeof Work> = { kind: 'work', takenBy: [] };

describe('A claim', () => {
  async function withWork(test: TestContext) {
    const cluster = new FakeCluster(test);
    await cluster.run(() => createRecord('work', UNTAKEN));
    const claim = (node: FakeNode) =>
      cluster.on(node, ({ address }) =>
        claimOnce('work', Work, (work) => (work.takenBy.length === 0 ? { ...work, takenBy: [address] } : undefined)),
      );
    return { cluster, claim };
  }

  it('goes to one of the nodes that race for it', async (test) => {
    const { cluster, claim } = await withWork(test);
    const claims = await Promise.all(cluster.nodes.map(claim));
    assert.equal(cluster.writes.filter((line) => line.endsWith('/update')).length, 3, 'The nodes did not race.');
    assert.equal(claims.filter((claimed) => claimed !== undefined).length, 1);
  });

  it('is refused without a quorum, also to a leader that still answers reads', async (test) => {
    const { cluster, claim } = await withWork(test);
    const [first, second] = cluster.nodes;
    cluster.cutOff = [first];
    await assert.rejects(claim(first), { code: 'noQuorum' });
    cluster.formerLeader = first;
    await assert.rejects(claim(first), { code: 'noQuorum' });
    assert.deepEqual((await claim(second))?.takenBy, [second.address]);
  });

  it('goes to no node if the reply to its write is lost', async (test) => {
    const { cluster, claim } = await withWork(test);
    cluster.loseReply(/update$/);
    await assert.rejects(claim(cluster.nodes[0]), { code: 'noQuorum' });
    assert.deepEqual(await Promise.all(cluster.nodes.map(claim)), [undefined, undefined, undefined]);
  });

  it('is not granted without a write', async (test) => {
    const { cluster } = await withWork(test);
    assert.equal(await cluster.run(() => claimOnce('work', Work, (work) => work)), undefined);
  });
});

describe('A record', () => {
  it('keeps the change of every node when all create and change it at once', async (test) => {
    const cluster = new FakeCluster(test);
    const add = (names: string[]) =>
      upsert('work', Work, UNTAKEN, (work) => ({ ...work, takenBy: [...work.takenBy, ...names] }));
    await Promise.all(cluster.nodes.map((node) => cluster.on(node, () => add([node.address]))));
    assert.deepEqual((await cluster.run(() => add([]))).takenBy.sort(), ['node-1', 'node-2', 'node-3']);
  });

  it('keeps the fields that a newer agent has added', async (test) => {
    const cluster = new FakeCluster(test);
    const app = await cluster.release('shop');
    cluster.swarm.configs.find('deis.app.shop').Spec.Labels[RECORD] = JSON.stringify({ ...app, newer: 1 });
    await cluster.run(() => updateApp('shop', (record) => ({ ...record, scale: { web: 7 } })));
    const stored = await cluster.run(() => readApp('shop'));
    assert.deepEqual([stored['newer'], stored.scale], [1, { web: 7 }]);
  });

  it('is not overwritten if it is unreadable, and its app stays known to the routers', async (test) => {
    const cluster = new FakeCluster(test);
    const app = await cluster.release('shop');
    await cluster.start();
    cluster.makeUnreadable('deis.app.shop');
    await assert.rejects(
      cluster.run(() => updateApp('shop', () => app)),
      /deis\.app\.shop is damaged, or a newer agent wrote it/,
    );
    await cluster.pass(3);
    const { apps, unreadable } = cluster.nodes[1].agent.view.known.state;
    assert.deepEqual([apps.map(({ name }) => name), unreadable], [['shop'], ['deis.app.shop']]);
  });

  it('gives a domain to one of two apps, and only that app can release it', async (test) => {
    const cluster = new FakeCluster(test);
    const owners = await cluster.run(() => Promise.all(['shop', 'blog'].map((app) => claimDomain('a.example', app))));
    assert.deepEqual(owners, ['shop', 'shop']);
    const leftAfter = async (app: string) =>
      (await cluster.run(() => releaseDomain('a.example', app).then(() => readState()))).domains.length;
    assert.deepEqual([await leftAfter('blog'), await leftAfter('shop')], [1, 0]);
  });
});

describe("A node's view of the cluster", () => {
  const leaders = ({ nodes }: FakeCluster) => nodes.map(({ agent }) => agent.view.isLeader);

  it('has no quorum on a leader that has lost its majority but still answers', async (test) => {
    const cluster = new FakeCluster(test);
    await cluster.start();
    assert.deepEqual(leaders(cluster), [true, false, false]);
    cluster.cutOff = [(cluster.formerLeader = cluster.nodes[0])];
    await cluster.pass(3);
    assert.deepEqual(leaders(cluster), [false, true, false]);
  });

  it('survives a missed read, loses the quorum when the other nodes go silent, and keeps the apps', async (test) => {
    const cluster = new FakeCluster(test);
    const [first] = cluster.nodes;
    const { view } = first.agent;
    await cluster.release('shop');
    await cluster.start();
    cluster.loseReply(/^GET \/nodes$/);
    await assert.rejects(cluster.run(() => view.refresh()));
    assert.equal(view.hasQuorum, true);
    cluster.cutOff = [first];
    await cluster.pass(7);
    assert.deepEqual([view.hasQuorum, view.known.state.apps.length], [false, 1]);
  });
});

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createAppRecord, removeAppRecord, updateApp, type AppRecord } from '../../../src/agent/cluster/appRecord';
import { ClusterView, textWithoutLocks } from '../../../src/agent/cluster/clusterView';
import { IdleTimeoutError } from '../../../src/agent/system/http';
import { FakeCluster } from './fakes/fakeCluster';
import { refuse } from './fakes/fakeDocker';

const FAILED = { NodeID: '', LocalNodeState: 'error', Error: 'damaged certificate', ControlAvailable: false };

it("reports a Swarm that can't start also while its Docker restarts, and no longer once it only lacks a leader", async (test) => {
  const cluster = new FakeCluster(test);
  const [, , broken] = cluster.nodes;
  let state: 'failed' | 'restarting' | 'started' = 'failed';
  cluster.intercept(/^GET \/(?:info|nodes|configs)/, (send, node) => {
    if (node !== broken || state === 'started') return send();
    if (state === 'restarting') throw new IdleTimeoutError();
    const reply = send() as object;
    return 'Swarm' in reply ? { Swarm: FAILED } : refuse(503, 'This node is not a swarm manager.');
  });
  await cluster.start();
  const reasonIn = async (next: typeof state) => {
    state = next;
    await cluster.pass(10);
    return broken.agent.view.failure?.reason;
  };

  assert.equal(await reasonIn('failed'), FAILED.Error);
  assert.equal(await reasonIn('restarting'), FAILED.Error);
  cluster.cutOff = [broken];
  assert.equal(await reasonIn('started'), undefined);
});

describe("A view that follows Docker's events", () => {
  /** The view has had one event. */
  async function following(test: TestContext) {
    const cluster = new FakeCluster(test);
    const silent = new Set<string>();
    const nothing = { members: [], state: { apps: [], domains: [] } };
    const view = new ClusterView(
      nothing,
      (address) => !silent.has(address),
      () => undefined,
    );
    let lists = 0;
    cluster.intercept(/^GET \/configs$/, (send) => ++lists && send());
    const idOf = (app: string): string => cluster.swarm.configs.find(`deis.app.${app}`).ID;
    const edit = (changes: Partial<AppRecord>) =>
      cluster.run(() => updateApp('shop', (app) => ({ ...app, ...changes })));
    /** Gives the apps with their web processes, and how often the records were listed for that. */
    async function look(): Promise<string> {
      lists = 0;
      await cluster.run(() => view.follow());
      return `${view.known.state.apps.map(({ name, scale }) => `${name}=${scale['web'] ?? 0}`).join()} ${lists}`;
    }
    await cluster.run(() => createAppRecord('shop'));
    view.noteEvent(idOf('shop'));
    assert.equal(await look(), 'shop=0 1');
    return { cluster, view, silent, idOf, edit, look };
  }

  it('learns of new, changed and removed records without a list', async (test) => {
    const { cluster, view, idOf, edit, look } = await following(test);
    assert.equal(await look(), 'shop=0 0');
    await edit({ scale: { web: 2 } });
    await cluster.run(() => createAppRecord('blog'));
    const ids = [idOf('shop'), idOf('blog')];
    for (const id of ids) view.noteEvent(id);
    assert.equal(await look(), 'blog=0,shop=2 0');
    await cluster.run(() => removeAppRecord('shop'));
    await cluster.run(() => removeAppRecord('blog').then(() => createAppRecord('blog')));
    for (const id of [ids[0], idOf('blog')]) view.noteEvent(id);
    assert.equal(await look(), 'blog=0 0');
  });

  it('finds a change without an event after ten seconds, and the next one at once', async (test) => {
    const { cluster, edit, look } = await following(test);
    await edit({ scale: { web: 1 } });
    await cluster.pass(10);
    assert.equal(await look(), 'shop=1 1');
    await edit({ scale: { web: 2 } });
    assert.equal(await look(), 'shop=2 1');
  });

  it('needs no event while a member is away, after a failed read, or when it is asked to refresh', async (test) => {
    const { cluster, view, silent, edit, look } = await following(test);
    const trust = () => view.noteEvent('another config');
    silent.add(cluster.nodes[2].address);
    await edit({ scale: { web: 1 } });
    assert.equal(await look(), 'shop=1 1');
    silent.clear();

    trust();
    cluster.cutOff = [cluster.nodes[0]];
    await assert.rejects(look());
    cluster.cutOff = [];
    await edit({ scale: { web: 2 } });
    assert.equal(await look(), 'shop=2 1');

    trust();
    await edit({ scale: { web: 3 } });
    await cluster.run(() => view.refresh());
    assert.deepEqual(view.known.state.apps[0]?.scale, { web: 3 });
  });

  it('wakes the other loops for anything but the steps of a change', async (test) => {
    const { cluster, view, edit } = await following(test);
    const wakes = async (changes: Partial<AppRecord>): Promise<boolean> => {
      const before = textWithoutLocks(view.known);
      await edit(changes);
      await cluster.run(() => view.refresh());
      return textWithoutLocks(view.known) !== before;
    };
    assert.equal(await wakes({ change: { id: 'a', node: '', job: 'deploy' } }), false);
    assert.equal(await wakes({ modes: { areJobsOff: true } }), true);
  });
});

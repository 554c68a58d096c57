import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { scale, setConfig } from '../../../src/agent/apps/appStreams';
import { applyServices, removeServices } from '../../../src/agent/apps/containers/services';
import { readApp, updateApp } from '../../../src/agent/cluster/appRecord';
import { readRelease } from '../../../src/agent/cluster/releaseRecord';
import { Reconciler } from '../../../src/agent/daemon/reconcile';
import { LABEL } from '../../../src/agent/docker/containers';
import { repeat } from '../../../src/agent/system/timing';
import { BUILD, FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';

/** Version 1 of `shop` runs. */
async function withShop(test: TestContext) {
  const cluster = new FakeCluster(test);
  const { swarm } = cluster;
  const first = await cluster.release('shop', { commands: { worker: 'work' } });
  await cluster.run(() => applyServices(first, { config: {}, build: BUILD }));
  await cluster.start();
  for (const node of cluster.nodes) node.progress = { tags: [], routed: { hosts: [], ids: [] } };
  return {
    cluster,
    swarm,
    set: (A: string) => cluster.run((agent) => setConfig(agent, UNREAD_STREAM, { app: 'shop', values: { A } })),
    async describeShop() {
      const { releases, change } = await cluster.run(() => readApp('shop'));
      const { config } = await cluster.run(() => readRelease(releases[0]));
      const running = swarm.tasks.map(({ Spec }) => Spec.ContainerSpec.Labels[LABEL.version]).join();
      return { config, running, isLocked: change !== undefined };
    },
  };
}

describe('A change of an app', () => {
  it('returns to the last release if the new processes fail, and unlocks the app', async (test) => {
    const { swarm, set, describeShop } = await withShop(test);
    swarm.onTask = (task) =>
      (task.Status.State = task.Spec.ContainerSpec.Labels[LABEL.version] === '2' ? 'failed' : 'running');
    await assert.rejects(set('1'), { code: 'unhealthy', message: /v1 remains the current release/ });
    assert.deepEqual(await describeShop(), { config: {}, running: '1', isLocked: false });
  });

  it('is refused while another node changes the app', async (test) => {
    const { cluster, set, describeShop } = await withShop(test);
    await cluster.run(() => updateApp('shop', (app) => ({ ...app, change: { id: 'other', node: '', job: 'deploy' } })));
    cluster.nodes[1].agent.changes.add('other');
    const start = Date.now();
    await assert.rejects(set('1'), { code: 'busy' });
    assert.ok(Date.now() - start < 5_000);
    assert.deepEqual(await describeShop(), { config: {}, running: '1', isLocked: true });
  });

  it('waits for the leader to free a lock that no node claims, as after an election', async (test) => {
    const { cluster, set } = await withShop(test);
    await cluster.run(() =>
      updateApp('shop', (app) => ({ ...app, change: { id: 'own', node: 'node-2', job: 'config' } })),
    );
    cluster.on(cluster.nodes[0], (agent) => {
      const reconciler = new Reconciler(agent);
      repeat('reconcile', 2_000, () => reconciler.run());
    });
    assert.deepEqual(await set('1'), { version: 2 });
  });

  it('gives a worker SIGTERM and web its time to stop, but only from the next release', async (test) => {
    const { cluster, swarm, set } = await withShop(test);
    const build = {
      stopSignal: 'SIGWINCH',
      commands: { web: null, worker: 'php worker.php' },
      stopSeconds: { web: 180 },
    };
    await cluster.release('shop', build);
    const stops = () =>
      ['shop_web', 'shop_worker'].map((name) => {
        const spec: Record<string, unknown> = swarm.services.find(name).Spec.TaskTemplate.ContainerSpec;
        return `${String(spec['StopSignal'])} ${Number(spec['StopGracePeriod']) / 1e9}`;
      });
    await cluster.run((agent) => scale(agent, UNREAD_STREAM, { app: 'shop', counts: { web: 1, worker: 2 } }));
    assert.deepEqual(stops(), ['SIGCONT 40', 'undefined 30']);
    await set('1');
    // A web process may first wait 60 s for its successor. The agent itself ends it 180 s after the real signal.
    assert.deepEqual(stops(), ['SIGCONT 250', 'SIGTERM 30']);
  });

  it('releases nothing if the leader has taken its lock away', async (test) => {
    const { cluster, set, describeShop } = await withShop(test);
    cluster.interceptOnce(/^POST \/services/, async (send) => {
      await updateApp('shop', (app) => ({ ...app, change: undefined }));
      return send();
    });
    await assert.rejects(set('1'), { code: 'interrupted' });
    assert.deepEqual((await describeShop()).config, {});
  });

  it('names the lost lock as the cause if the leader has also removed its service', async (test) => {
    const { cluster, set } = await withShop(test);
    cluster.interceptOnce(/^POST \/services/, async (send) => {
      const reply = send();
      await updateApp('shop', (app) => ({ ...app, change: undefined }));
      await removeServices('shop');
      return reply;
    });
    await assert.rejects(set('1'), { code: 'interrupted', message: /lost contact with the cluster.*Try again/ });
  });

  it('makes one release although replies are lost in an election', async (test) => {
    const { cluster, set, describeShop } = await withShop(test);
    cluster.loseReply(/^POST \/configs\/create/);
    cluster.interceptOnce(/^POST \/services/, (send) => {
      cluster.loseReply(/^POST \/configs\/.*\/update/);
      return send();
    });
    assert.deepEqual(await set('1'), { version: 2 });
    assert.deepEqual(await describeShop(), { config: { A: '1' }, running: '2', isLocked: false });
  });
});

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { setConfig } from '../../../src/agent/apps/appStreams';
import { applyServices, removeServices } from '../../../src/agent/apps/containers/services';
import { readApp, updateApp } from '../../../src/agent/cluster/appRecord';
import { readRelease } from '../../../src/agent/cluster/releaseRecord';
import { LABEL } from '../../../src/agent/docker/containers';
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
    await assert.rejects(set('1'), { code: 'busy' });
    assert.deepEqual(await describeShop(), { config: {}, running: '1', isLocked: true });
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

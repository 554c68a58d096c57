import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setConfig } from '../../../src/agent/apps/appStreams';
import { readEnvironments } from '../../../src/agent/apps/variables/environments';
import { applyServices } from '../../../src/agent/apps/containers/services';
import { sparePasswordOf } from '../../../src/agent/apps/variables/spareLogin';
import { readApp, updateApp } from '../../../src/agent/cluster/appRecord';
import { readState } from '../../../src/agent/cluster/state';
import { AgentError } from '../../../src/agent/errors';
import { withAdvice } from '../../../src/agent/git/pushAdvice';
import { BUILD, FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';

describe("The agent's knowledge of an app", () => {
  it('includes the values of earlier releases, of a failed one, and of its database', async (test) => {
    const cluster = new FakeCluster(test);
    const { swarm } = cluster;
    const first = await cluster.release('shop', { commands: { worker: 'work' } });
    await cluster.run(() => applyServices(first, { config: {}, build: BUILD }));
    await cluster.start();
    for (const node of cluster.nodes) node.progress = { tags: [], routed: { hosts: [], ids: [] } };
    const set = (values: Record<string, string>) =>
      cluster.run((agent) => setConfig(agent, UNREAD_STREAM, { app: 'shop', values }));
    await set({ KEY: 'earlier', DATABASE_URL: 'postgres://elsewhere' });
    await set({ KEY: 'current' });
    let failed: (typeof swarm.tasks)[number] | undefined;
    swarm.onTask = (task) => {
      if (failed === undefined) (failed = task).Status.State = 'failed';
    };
    await assert.rejects(set({ KEY: 'never {{stored}}' }), { code: 'unhealthy' });
    // Swarm keeps the history of each slot.
    swarm.tasks.push(failed ?? assert.fail());
    const url = 'postgresql://app_shop:secret@db/app_shop';
    await cluster.run(() => updateApp('shop', (app) => ({ ...app, database: { url } })));

    const { releases, others, versions } = await cluster.run(() => readEnvironments('shop'));
    assert.deepEqual(releases.slice(0, 2), [
      { version: 3, values: { KEY: 'current', DATABASE_URL: url } },
      { version: 2, values: { KEY: 'earlier', DATABASE_URL: url } },
    ]);
    const spare = sparePasswordOf((await cluster.run(() => readState())).cluster?.secret ?? '', 'app_shop');
    for (const value of ['never {{stored}}', 'postgres://elsewhere', spare])
      assert.ok(
        others.some(([, other]) => other === value),
        value,
      );
    assert.deepEqual(versions.toSorted(), [1, 2, 3, 4]);
  });

  it('lets a push say what to do about processes that fail, but not about a build', async (test) => {
    const cluster = new FakeCluster(test);
    await cluster.release('shop', {});
    const [state, app] = await cluster.run(() => Promise.all([readState(), readApp('shop')]));
    const lines = ['dial tcp 127.0.0.1:5432: connect: connection refused'];
    const explain = (code: 'unhealthy' | 'buildFailed') =>
      String(withAdvice(new AgentError(code, 'It failed.', lines), state, app));
    assert.match(explain('unhealthy'), /It failed\. shop needs a database.* Run Add Database/);
    assert.equal(explain('buildFailed'), 'Error: It failed.');
    lines[0] = 'sh: 1: pnpm: not found';
    assert.match(explain('unhealthy'), /It failed\. The command pnpm was not found\./);
  });
});

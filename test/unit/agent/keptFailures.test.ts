import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { setConfig } from '../../../src/agent/apps/appStreams';
import { changeApp } from '../../../src/agent/apps/changes/change';
import { isReleaseCommandDue } from '../../../src/agent/apps/changes/releaseCommand';
import { AgentError } from '../../../src/agent/errors';
import { DATABASE_PROXY } from '../../../src/protocol/database/server';
import { BUILD, FakeCluster, UNREAD_STREAM } from './fakes/fakeCluster';

/** Version 1 of `shop` has a release command. */
async function withShop(test: TestContext) {
  const cluster = new FakeCluster(test);
  const app = await cluster.release('shop', { commands: { worker: 'work' }, releaseCommand: 'migrate' });
  await cluster.start();
  for (const node of cluster.nodes) node.progress = { tags: [], routed: { hosts: [], ids: [] } };
  const set = (A: string) => cluster.run((agent) => setConfig(agent, UNREAD_STREAM, { app: 'shop', values: { A } }));
  return { cluster, app, node: cluster.nodes[0], set };
}

describe("An app's kept log", () => {
  it('has the last lines of a failed build, under the release that it would have made', async (test) => {
    const { cluster, node } = await withShop(test);
    const build = () => Promise.reject(new AgentError('buildFailed', 'The build failed.', ['#8 npm error']));
    await assert.rejects(
      cluster.run((agent) => changeApp(agent, UNREAD_STREAM, { app: 'shop', what: 'deploy' }, build)),
    );
    assert.deepEqual(node.keptLines, [
      'shop deploy v2: #8 npm error',
      'shop deploy v2: [deis] The deploy failed. The build failed.',
    ]);
  });

  it('shows that a migration has half run', async (test) => {
    const { node, set } = await withShop(test);
    node.program = { output: 'Applied 0001\nFailed at 0002\n', code: 1 };
    await assert.rejects(set('1'), { code: 'releaseCommandFailed' });
    assert.deepEqual(node.keptLines, [
      'shop release v2: Applied 0001',
      'shop release v2: Failed at 0002',
      'shop deploy v2: [deis] A change (config) failed. The release command exited with code 1. Nothing was released.',
    ]);
  });

  it('shows a migration that has succeeded before the new processes failed', async (test) => {
    const { cluster, node, set } = await withShop(test);
    node.program = { output: 'Applied 0001\n', code: 0 };
    cluster.swarm.onTask = ({ Status }) => (Status.State = 'failed');
    await assert.rejects(set('1'), { code: 'unhealthy' });
    assert.match(node.keptLines.join('\n'), /^.*Applied 0001\n.*has succeeded\.\n.*failed\. .*v1 remains the current/);
  });
});

describe('A database that refuses the check before a push', () => {
  it("fails the release with psql's output", async (test) => {
    const { cluster, app, node } = await withShop(test);
    node.program = { output: 'FATAL: password authentication failed\n', code: 2 };
    const wanted = {
      app: { ...app, database: { url: `postgres://a:b@${DATABASE_PROXY.host}/a` } },
      data: { config: {}, build: { ...BUILD, releaseCommand: 'npx prisma db push' } },
    };
    await assert.rejects(
      cluster.run(() => isReleaseCommandDue(UNREAD_STREAM, 'deploy', wanted, undefined)),
      { lines: ['FATAL: password authentication failed'] },
    );
  });
});

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { visit } from '../apps/apps';
import { eventually } from '../rig/eventually';
import { context, type OpenCluster } from '../rig/window';
import { commit, git } from './userGit';

/** The user's repository has the remote `deis` for `app`. */
export async function testChangesDuringBuild(t: TestContext, cluster: OpenCluster, app: string): Promise<void> {
  const { apps } = cluster.operator;
  const { nodes } = await cluster.look();
  const address = (await apps.addresses.findLocal(cluster.id, app, context.signal)) ?? '';
  const isBuilding = async (step: string): Promise<boolean> => {
    const lists = await Promise.all(nodes.map(({ name }) => cluster.onNode(name, 'ps', '-eo', 'args')));
    return lists.some((list) => list.split('\n').includes(step));
  };

  await t.test('a push waits for a running deploy, and its build reads its commit', async () => {
    await commit('older', 'RUN sleep 17');
    const older = git('push', 'deis', 'main');
    await eventually(async () => assert.ok(await isBuilding('sleep 17')));
    await commit('newer', 'ARG DEIS_PUBLIC_VALUES\nRUN printf $SOURCE_VERSION > /www/index.html');
    assert.match(await git('push', 'deis', 'main'), /Waiting for another change.*30 minutes[^]*exit 0$/);
    assert.match(await older, /Released[^]*exit 0$/);
    assert.equal(await visit(address), `200 ${(await git('rev-parse', 'HEAD')).slice(0, 40)}`);
  });

  await t.test('a rollback stops a build', async () => {
    await commit('endless', 'RUN sleep 217');
    const push = git('push', 'deis', 'main');
    await eventually(async () => assert.ok(await isBuilding('sleep 217')));
    const { releases } = await apps.readDetails(cluster.id, app, context.signal);
    await apps.rollBack(cluster.id, app, releases[1]?.version ?? 0, context);
    assert.match(await push, /A rollback of \S+ has stopped this deploy[^]*exit 1$/);
    assert.equal(await visit(address), '200 older');
    await eventually(async () => assert.equal(await isBuilding('sleep 217'), false));
  });
}

import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { failedInReleaseCommand } from '../../../../src/core/model/deploys/releaseCommands';
import { deployPlan, edit } from '../../deploy/firstDeploy';
import { createRepository, remoteAt } from '../../git/userGit';
import { context } from '../../rig/window';
import { deploy, folderOf, visit } from '../apps';
import type { AppsCluster } from '../cluster';

const Dockerfile = `FROM httpd AS live
RUN date > /built
COPY page /www/index.html
EXPOSE 80
FROM live AS debugging
RUN echo debugging > /www/index.html
`;
const COMPOSE = `services:
  web: { build: { context: web, target: live }, ports: [80], environment: { SIGNUPS: open }, depends_on: [api] }
  jobs: { build: { context: web, target: live }, command: sleep 9999, stop_grace_period: 2m }
  api: { build: api, expose: [80] }
`;

export async function testLaterDeploys(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, operator, apps, nodes } = cluster;
  const { folder, git, commitFiles, addRemote } = await createRepository(cluster, 'staged');
  const files = { 'web/Dockerfile': Dockerfile, 'web/page': 'one', 'api/Dockerfile': Dockerfile, 'api/page': 'one' };
  cpSync(folderOf({ ...files, 'compose.yaml': COMPOSE }).folder, folder, { recursive: true });
  const address = await deployPlan(cluster, 'staged', folder);
  for (const app of ['staged', 'staged-api']) await apps.scale(id, app, { web: 1 }, context);
  await addRemote();
  const last = nodes.at(-1) ?? assert.fail();
  const readPlan = () => operator.ask(id, 'appSettings', 'readPlan', { app: 'staged' }, context);

  await t.test('git push and a program build what the plan has decided, on the node that has the cache', async () => {
    async function push(page: string, to = 'deis'): Promise<string> {
      await commitFiles({ 'web/page': page });
      const output = await git('push', to, 'main');
      assert.equal(await visit(address), `200 ${page}`, output);
      return output;
    }

    edit(`${folder}/compose.yaml`, 'open', 'closed');
    assert.match(await push('two'), /has not deployed staged-api/);
    assert.match(await push('three'), /RUN date.*\n.*CACHED/);

    await push('four', remoteAt(last, 'staged'));
    await deploy(cluster, 'staged', { kind: 'docker', folder: `${folder}/web` });
    assert.deepEqual([await visit(address), (await readPlan()).builtOn], ['200 four', last.address]);
  });

  await t.test('a failed build changes no app of the folder, and the next one brings only new code', async () => {
    const versions = () =>
      Promise.all(
        ['staged', 'staged-api'].map(
          async (app) => (await apps.readDetails(id, app, context.signal)).releases[0]?.version ?? 0,
        ),
      );
    const before = await versions();
    writeFileSync(`${folder}/web/page`, 'five');
    edit(`${folder}/web/Dockerfile`, 'EXPOSE', 'RUN false\nEXPOSE');

    await assert.rejects(deployPlan(cluster, 'staged', folder), /No app of the folder runs the new code/);

    assert.deepEqual([await versions(), await visit(address)], [before, '200 four']);
    edit(`${folder}/web/Dockerfile`, 'RUN false', '');
    await deployPlan(cluster, 'staged', folder);
    assert.deepEqual([await versions(), await visit(address)], [before.map((version) => version + 1), '200 five']);
    assert.equal((await apps.run(id, 'staged', 'echo $SIGNUPS', context)).output, 'open\n');
  });

  await t.test('a worker has the time to stop that its Compose file asks for', async () => {
    await apps.scale(id, 'staged', { jobs: 1 }, context);
    const format = '--format={{.Spec.TaskTemplate.ContainerSpec.StopGracePeriod}}';
    assert.equal(await cluster.onNode(last.name, 'docker', 'service', 'inspect', format, 'staged_jobs'), '2m0s');
  });
}

export async function testSkippedCommand(cluster: AppsCluster): Promise<void> {
  const { id, apps } = cluster;
  const files = { Dockerfile: 'FROM httpd\nEXPOSE 80\n', Procfile: 'release: test -z "$FAILS"' };
  await deploy(cluster, 'declared', { ...folderOf(files), counts: { web: 0 } });
  const skipping = { skipReleaseCommand: true };

  await assert.rejects(apps.setConfig(id, 'declared', { FAILS: '1' }, context), failedInReleaseCommand);
  await apps.setConfig(id, 'declared', { FAILS: '1' }, context, skipping);
  await apps.rollBack(id, 'declared', 1, context);
  await assert.rejects(apps.rollBack(id, 'declared', 2, context), failedInReleaseCommand);
  await apps.rollBack(id, 'declared', 2, context, skipping);

  assert.deepEqual((await apps.readDetails(id, 'declared', context.signal)).configNames, ['FAILS']);
}

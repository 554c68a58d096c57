import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, writeFileSync } from 'node:fs';
import { it } from 'node:test';
import { get, type IncomingMessage } from 'node:http';
import { deploy, destroyApps, folderOf, visit } from '../apps/apps';
import { folder, git, run } from '../git/userGit';
import { deployPlan, edit } from './firstDeploy';
import { failedInReleaseCommand } from '../../../src/core/model/releaseCommands';
import { nodesOf } from '../rig/nodes';
import { sharedCluster, context } from '../rig/window';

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

/** It sends the next event only when the last has been confirmed, so no later one can push it out. */
const EVENTS = `let stream;
require('http').createServer((request, reply) => {
  if (request.url === '/events') stream = reply.writeHead(200, { 'content-type': 'text/event-stream' });
  else reply.end();
  stream?.write('data: ' + Date.now() + '\\n\\n');
}).listen(80);`;

it('Later deploys', { timeout: 900_000 }, async (story) => {
  const cluster = await sharedCluster();
  const { operator, id } = cluster;
  story.after(() => destroyApps(cluster, 'staged', 'staged-api', 'declared', 'events'));
  let address = '';
  const readPlan = () => operator.ask(id, 'appSettings', 'readPlan', { app: 'staged' }, context);

  await story.test(
    'git push and a program build what the plan has decided, on the node that has the cache',
    async () => {
      await run(['git', 'init', '--initial-branch=main', folder]);
      const files = {
        'web/Dockerfile': Dockerfile,
        'web/page': 'one',
        'api/Dockerfile': Dockerfile,
        'api/page': 'one',
      };
      cpSync(folderOf({ ...files, 'compose.yaml': COMPOSE }).folder, folder, { recursive: true });
      address = await deployPlan(cluster, 'staged', folder);
      const remote = await operator.git.planRemote(id, { app: 'staged', folder, name: 'deis' }, context.signal);
      await operator.git.addRemote(id, remote, await operator.git.ownKeys.createKey(), context);
      async function push(page: string, to = 'deis'): Promise<string> {
        writeFileSync(`${folder}/web/page`, page);
        await git('add', '.');
        await git('commit', '-m', page);
        const output = await git('push', to, 'main');
        assert.equal(await visit(address), `200 ${page}`, output);
        return output;
      }

      edit(`${folder}/compose.yaml`, 'open', 'closed');
      assert.match(await push('two'), /has not deployed staged-api[^]*differ in SIGNUPS, which/);
      assert.match(await push('three'), /RUN date.*\n.*CACHED/);

      const last = (await nodesOf(id)).find(({ name }) => name === 'shared-5') ?? assert.fail();
      await push('four', `ssh://deis-git@${last.address}:2222/staged.git`);
      await deploy(cluster, 'staged', { kind: 'docker', folder: `${folder}/web` });
      assert.deepEqual([await visit(address), (await readPlan()).builtOn], ['200 four', last.address]);
    },
  );

  await story.test('a failed build changes no app of the folder, and new values go live with their image', async () => {
    const versions = () =>
      Promise.all(
        ['staged', 'staged-api'].map(
          async (app) => (await operator.apps.readDetails(id, app, context.signal)).releases[0]?.version ?? 0,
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
    assert.equal((await operator.apps.run(id, 'staged', 'echo $SIGNUPS', context)).output, 'closed\n');
  });

  await story.test('a worker has the time to stop that its Compose file asks for', async () => {
    await operator.apps.scale(id, 'staged', { jobs: 1 }, context);
    const format = '--format={{.Spec.TaskTemplate.ContainerSpec.StopGracePeriod}}';
    assert.equal(await cluster.onNode('shared-1', 'docker', 'service', 'inspect', format, 'staged_jobs'), '2m0s');
  });

  await story.test('a declared release command that fails can be skipped', async () => {
    const files = { Dockerfile: 'FROM httpd\nEXPOSE 80\n', Procfile: 'release: test -z "$FAILS"' };
    await deploy(cluster, 'declared', { ...folderOf(files), counts: { web: 0 } });
    const skipping = { skipReleaseCommand: true };

    await assert.rejects(operator.apps.setConfig(id, 'declared', { FAILS: '1' }, context), failedInReleaseCommand);
    await operator.apps.setConfig(id, 'declared', { FAILS: '1' }, context, skipping);
    await operator.apps.rollBack(id, 'declared', 1, context);
    await assert.rejects(operator.apps.rollBack(id, 'declared', 2, context), failedInReleaseCommand);
    await operator.apps.rollBack(id, 'declared', 2, context, skipping);

    assert.deepEqual((await operator.apps.readDetails(id, 'declared', context.signal)).configNames, ['FAILS']);
  });

  await story.test('a streamed event is passed on at once', async (t) => {
    const files = { Dockerfile: 'FROM node:20\nCOPY a.js /\nEXPOSE 80\nCMD ["node", "/a.js"]\n', 'a.js': EVENTS };
    const { address } = await deploy(cluster, 'events', { ...folderOf(files), counts: { web: 1 } });
    const { port, host } = new URL(address);
    const [reply] = (await once(
      get({ host: '127.0.0.1', port, path: '/events', headers: { host }, agent: false }),
      'response',
    )) as [IncomingMessage];
    const delays: number[] = [];
    for await (const event of reply) {
      if (delays.push(Date.now() - Number(/\d+/.exec(String(event)))) === 20) break;
      await visit(address);
    }

    t.diagnostic(`Delays in ms: ${delays.join(', ')}`);
    // The kernel would hold each for 200 ms. A busy machine delays some, but not all.
    assert.ok(Math.min(...delays.slice(1)) < 150);
  });
});

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { createRepository } from '../../git/userGit';
import { answersDuring } from '../../rig/answersDuring';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { deploy, visit } from '../apps';
import { containersOf, type AppsCluster } from '../cluster';

const app = 'home';

/** Its page also fails while the app `outage` exists, which stands for a service that is down. */
const filesOf = (page: string, fails = 'false') => ({
  Dockerfile: 'FROM node:20-slim\nCOPY server.js /\nUSER 1000\nEXPOSE 8080\nCMD ["node", "/server.js"]\n',
  'server.js': `require('http').createServer(({ url }, reply) => {
  const isDown = require('fs').readFileSync('/etc/hosts', 'utf8').includes('outage.internal');
  if (url === '/up' || !(isDown || process.env.BROKEN || ${fails})) return reply.end('${page}');
  console.error('TypeError: cart is undefined');
  reply.writeHead(500).end('Sorry');
}).listen(8080);`,
});

export async function testHomePage(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, apps } = cluster;
  const { folder, git, commitFiles, addRemote } = await createRepository(cluster, app);
  const source = { kind: 'docker', folder, counts: { web: 1 } } as const;
  await addRemote();
  await apps.setConfig(id, app, { START_SECONDS: '20' }, context);
  await commitFiles(filesOf('one'));
  const { address } = await deploy(cluster, app, source);

  async function answersTo(work: () => Promise<unknown>): Promise<string[]> {
    const answers = await answersDuring(address, work);
    t.diagnostic(JSON.stringify([...answers]));
    return [...answers.keys()];
  }

  await t.test('a push is rejected with the log, and no visitor notices', async () => {
    await commitFiles(filesOf('two', 'true'));
    const push = async () =>
      assert.match(await git('push', 'deis', 'main'), /cart is undefined[^]*status 500 after 20 s[^]*exit 1$/);
    assert.deepEqual(await answersTo(push), ['200 one']);
  });

  await t.test('-o force releases it, and the next push fixes the site', async () => {
    assert.match(await git('push', '-oforce', 'deis', 'main'), /Released v\d+ of home, but it answers with error 500/);
    await commitFiles(filesOf('one'));
    assert.match(await git('push', 'deis', 'main'), /Released v\d+ of home\.[^]*exit 0$/);
  });

  await t.test('a variable that breaks it is refused, although the health path passes', async () => {
    await apps.setSettings(id, app, { healthCheck: '/up' }, context);
    const set = () =>
      assert.rejects(apps.setConfig(id, app, { BROKEN: 'yes' }, context), /status 500 after 20 s.*cart is undefined/);
    assert.deepEqual(await answersTo(set), ['200 one']);
  });

  await t.test('an app that fails while it gets ready is released', async () => {
    await commitFiles(filesOf('three', 'process.uptime() < 6'));
    const answers = await answersTo(() => deploy(cluster, app, source));
    assert.deepEqual([...new Set([...answers, await visit(address)])], ['200 one', '200 three']);
  });

  await t.test('a process that is lost afterwards returns, although its page fails', async () => {
    await apps.create(id, 'outage', context);
    await eventually(async () => assert.equal(await visit(address), '500 Sorry'));
    const before = await containersOf(cluster, app);
    await cluster.onAll(`docker ps -q --filter label=deis.app=${app} | xargs -r docker kill || true`);
    await eventually(async () => {
      assert.ok((await containersOf(cluster, app)).some((each) => !before.includes(each)));
      assert.equal(await visit(`${address}/up`), '200 three');
    });
  });
}

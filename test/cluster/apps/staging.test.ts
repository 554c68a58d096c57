/** A site with pages and an API in Chromium: copied to staging, closed, migrated, opened again, and rolled back. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import path from 'node:path';
import { it } from 'node:test';
import type { Page } from 'playwright-core';
import type { DeployQuestions } from '../../../src/core/deploy/flow/shared/caller';
import { HTTP_PORT } from '../../../src/core/model/network';
import { LOOPBACK, publishedPorts } from '../../../src/providers/local/addresses';
import type { Container } from '../../../src/providers/local/containers';
import { inBrowser } from '../builds/logins';
import { runPlan } from '../deploy/firstDeploy';
import { createRepository } from '../git/userGit';
import { askAgent } from '../rig/database';
import { eventually } from '../rig/eventually';
import { containers } from '../rig/nodes';
import { stage } from '../rig/stage';
import { runSteps } from '../rig/steps.mjs';
import { context } from '../rig/window';
import { aliasAt } from '../terminal/shell';
import { folderOf } from './apps';
import { emptyCluster, findLeader } from './cluster';

const apiOf = (version: string): string => `const server = require('http').createServer((request, reply) =>
  reply.end('${version} ' + (request.headers.authorization ?? 'anonymous')));
server.listen(8080);
process.on('SIGTERM', () => process.exit());
`;

const ONE_WEB = { web: { count: 1 } };
const SITE = {
  'pages/Dockerfile':
    'FROM busybox\nCOPY index.html /www/\nEXPOSE 8080\nCMD ["httpd", "-f", "-p", "8080", "-h", "/www"]\n',
  'pages/index.html': `<output></output><script>
fetch('/api/me', { headers: { authorization: 'Bearer ada' } }).then((reply) => reply.text())
  .then((text) => (document.querySelector('output').textContent = text));
</script>`,
  'api/Dockerfile': 'FROM node:20\nCOPY server.js /\nEXPOSE 8080\nCMD ["node", "/server.js"]\n',
  'api/server.js': apiOf('one'),
  'api/app.json': JSON.stringify({ cron: [{ command: 'echo mail', schedule: '0 3 * * *' }] }),
  'deis.jsonc': JSON.stringify({
    apps: {
      pages: { folder: 'pages', paths: { '/api': 'api' }, processes: ONE_WEB },
      api: {
        folder: 'api',
        public: false,
        release: 'echo migrated',
        processes: { ...ONE_WEB, worker: { command: 'exec sleep 9999', count: 1 } },
      },
    },
  }),
};

/** Undefined if the node's router does not answer. */
async function statusAt({ address }: Container, host: string): Promise<number | undefined> {
  const target = { host: LOOPBACK, port: publishedPorts(address).get(HTTP_PORT), headers: { host } };
  try {
    const request = get({ ...target, agent: false, signal: AbortSignal.timeout(2_000) });
    const [reply] = (await once(request, 'response')) as [IncomingMessage];
    return reply.resume().statusCode;
  } catch {
    return undefined;
  }
}

const inNewBrowser = (work: (page: Page) => Promise<void>) =>
  inBrowser(mkdtempSync(path.join(stage.folder, 'browser-')), work);

async function answerOfApi(page: Page, address: string): Promise<string> {
  await page.goto(address);
  return await page.locator('output:not(:empty)').innerText({ timeout: 15_000 });
}

it('A site has a staging copy, and closes for a night', { timeout: 1_200_000 }, async (story) => {
  const cluster = await emptyCluster(story);
  const { id, apps, operator, nodes, onAll } = cluster;
  const { leader, followers } = await findLeader(cluster);
  const [away = assert.fail()] = followers;
  const { folder } = folderOf(SITE);
  const deployAs = (app: string, answers: Partial<DeployQuestions> = {}) =>
    runPlan(cluster, app, folder, (_, work) => work({ ...context, write: () => undefined }), answers);
  const address = (await deployAs('shop')).at(-1)?.address ?? assert.fail();
  const { key, addRemote } = await createRepository(cluster, 'shop');
  await addRemote();
  await operator.git.setRight(id, key.fingerprint, true, context.signal);

  async function deis(line: string, input = ''): Promise<string> {
    const { stdout, stderr, code } = await aliasAt(leader.address).start([line], input).ended;
    assert.equal(code, 0, stderr);
    return stdout.trim();
  }
  const workersOf = (app: string, ...options: string[]) =>
    onAll(`docker ps -q ${options.join(' ')} --filter name=${app}_worker`);
  const statuses = (app: string) => Promise.all(nodes.map((node) => statusAt(node, `${app}.localhost`)));
  const hasRejoined = ({ name }: Container) =>
    eventually(async () => assert.ok((await askAgent(cluster, name, 'status', {})).hasQuorum));
  let link = '';

  await runSteps(story, {
    copy: {
      title: 'the copy has a password, and its work never starts',
      async run(t) {
        let password = '';
        const copies = await deployAs('staging', {
          staging: {
            usualAppOf: () => 'shop',
            appElsewhere: () => undefined,
            offer: async (_, original) => original === 'shop',
            showPassword: (_, shown) => (password = shown),
          },
        });
        assert.deepEqual(
          copies.map(({ isAnswering }) => isAnswering),
          [true, true],
        );
        assert.deepEqual(
          [await statuses('staging'), await statuses('shop')],
          [
            [401, 401, 401],
            [200, 200, 200],
          ],
        );
        assert.deepEqual(await workersOf('staging-api', '--all'), []);
        assert.match(await deis('info -a staging-api'), /Password: on\nJobs and workers: off[^]*paused/);
        const inside = await deis('run -a staging wget -qO- http://staging-api.internal/me');
        assert.match(inside, /one anonymous/);

        const listed = await apps.list(id, context.signal);
        assert.deepEqual(
          ['shop', 'staging', 'staging-api'].map((app) => listed.find((each) => each.id === app)?.copyOf),
          [undefined, 'shop', 'shop'],
        );
        const [, memory = ''] = /^Memory: (\d+) MB/m.exec(await deis('info -a staging-api')) ?? [];
        t.diagnostic(`One idle process of Node uses ${memory} MB.`);
        assert.ok(Number(memory) > 4 && Number(memory) < 100, memory);

        const copy = copies.at(-1)?.address ?? assert.fail();
        const profile = mkdtempSync(path.join(stage.folder, 'browser-'));
        await inBrowser(profile, async (page) => {
          await page.goto(copy.replace('//', `//ann:${password}@`));
          assert.equal(await answerOfApi(page, copy), 'one Bearer ada');
        });
        // After a restart, the browser has only the cookie.
        await inBrowser(profile, async (page) => assert.equal(await answerOfApi(page, copy), 'one Bearer ada'));

        const start = performance.now();
        await deis('password:off -a staging-api');
        assert.deepEqual(await statuses('staging'), [200, 200, 200]);
        await deis('password:on -a staging');
        assert.deepEqual(await statuses('staging'), [401, 401, 401]);
        const seconds = (performance.now() - start) / 2_000;
        t.diagnostic(`A change took ${seconds.toFixed(1)} s on average, with ssh's login.`);
        assert.ok(seconds < 5);
      },
    },
    missed: {
      title: 'a node that was off while the site closed never serves it',
      async run(t) {
        await containers.power(away.id, 'power_off');
        const seen = new Set<number | undefined>();
        try {
          link = await deis('maintenance:on -a shop --page', '<h1>Back at six</h1>');
        } finally {
          const started = operator.nodes.power(id, away.name, 'power_on', context).then(() => hasRejoined(away));
          let isBack = false;
          const end = () => (isBack = true);
          started.then(end, end);
          const look = async () => assert.ok(seen.add(await statusAt(away, 'shop.localhost')) && isBack);
          await eventually(look, 300_000, 20);
          await started;
        }
        t.diagnostic(`It answered with: ${[...seen].join(', ')}`);
        assert.deepEqual([...seen].filter(Boolean), [503]);
        await eventually(async () => assert.deepEqual(await workersOf('shop-api'), []));
      },
    },
    migration: {
      title: 'a deploy works meanwhile, and only the owner sees it',
      async run() {
        writeFileSync(path.join(folder, 'api/server.js'), apiOf('two'));
        const deployed = await deployAs('shop');
        assert.deepEqual(
          deployed.map(({ isAnswering }) => isAnswering),
          [true, true],
        );
        assert.match(deployed.at(-1)?.firstPage ?? '', /stays closed/);
        assert.match(await deis('logs -a shop-api'), /migrated/);
        assert.deepEqual(await workersOf('shop-api'), []);
        await inNewBrowser(async (page) => {
          assert.equal((await page.goto(address))?.status(), 503);
          assert.equal(await page.innerText('h1'), 'Back at six');
          assert.equal(await answerOfApi(page, link), 'two Bearer ada');
        });
      },
    },
    outage: {
      title: 'it stays closed while two nodes are off, and when they return',
      async run() {
        await Promise.all(followers.map((node) => containers.power(node.id, 'power_off')));
        try {
          await eventually(async () => assert.ok(!(await askAgent(cluster, leader.name, 'status', {})).hasQuorum));
          await inNewBrowser(async (page) => {
            await page.goto(address);
            assert.equal(await page.innerText('h1'), 'Back at six');
          });
        } finally {
          await Promise.all(followers.map((node) => containers.power(node.id, 'power_on')));
          for (const node of nodes) await hasRejoined(node);
        }
        await eventually(async () => assert.deepEqual(await statuses('shop'), [503, 503, 503]));
        assert.deepEqual(await workersOf('shop-api'), []);
      },
    },
    opening: {
      title: 'it opens with its worker, and a rollback does not close it again',
      async run() {
        await deis('maintenance:off -a shop');
        await eventually(async () => assert.deepEqual(await statuses('shop'), [200, 200, 200]));
        await eventually(async () => assert.equal((await workersOf('shop-api', '--filter health=healthy')).length, 1));
        const [, earlier = assert.fail()] = (await apps.readDetails(id, 'shop-api', context.signal)).withImage;
        await deis(`rollback -a shop-api v${earlier}`);
        await inNewBrowser(async (page) => assert.equal(await answerOfApi(page, address), 'one Bearer ada'));
        assert.deepEqual(await statuses('staging'), [401, 401, 401]);
      },
    },
  });
});

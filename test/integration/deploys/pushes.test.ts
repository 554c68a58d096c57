/** What a push builds and says. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { updateApp, withSettings, createAppRecord } from '../../../src/agent/cluster/appRecord';
import { answering, Computer, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';
import { createGitHandler } from '../../../src/agent/daemon/gitSocket';
import { readResult } from '../../../src/agent/git/requests';
import { UNREAD_STREAM } from '../../unit/agent/fakes/fakeCluster';

const dockerfileOf = (name: string): string => `# ${name}\nFROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n`;
const compose = (...services: string[]): Files => ({ 'compose.yaml': ['services:', ...services].join('\n  ') });

async function deployed(t: TestContext, files: Files, folder = '') {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, files);
  assert.match(textOf(await computer.deploy(folder, answering('Deploy'))), /is running/);
  return { cluster, computer };
}

describe("A push keeps the app's port", () => {
  for (const ignored of ['.env', 'compose.yaml'])
    it(`if git ignores the ${ignored} that names it`, async (t) => {
      const { cluster, computer } = await deployed(t, {
        Dockerfile: 'FROM base\nCMD ["serve"]',
        '.gitignore': ignored,
        '.env': 'APP_PORT=3000',
        ...compose('web: { build: ., ports: ["${APP_PORT}:${APP_PORT}"] }'),
      });

      assert.match(textOf(await computer.push('shop')), /Released/);

      assert.equal(cluster.running('shop')?.env['PORT'], '3000');
    });
});

describe('A push of a new repository, for an app in a subfolder,', () => {
  const ADMIN = { 'admin/Dockerfile': dockerfileOf('admin'), 'admin/code': 'admin' };
  const SITE = { Dockerfile: dockerfileOf('site'), code: 'site', 'site.js': '' };

  for (const [title, root] of Object.entries({ 'has no app': {}, 'has another app': SITE }))
    it(`builds that subfolder after each edit of its Dockerfile, if the root ${title}`, async (t) => {
      const { cluster, computer } = await deployed(t, { ...root, ...ADMIN }, 'admin');
      // These pushes share no history.
      await cluster.onAgent(() => updateApp('admin', (app) => withSettings(app, { refuseStalePushes: false })));
      for (const edit of ['second', 'third']) {
        computer.write({ 'admin/Dockerfile': dockerfileOf(edit) });

        await computer.push('admin', 'admin');

        assert.equal(cluster.running('admin')?.dockerfile, edit);
      }
    });

  it("never builds the root's app in its place, even after an edit of that Dockerfile", async (t) => {
    const { computer } = await deployed(t, { ...SITE, ...ADMIN }, 'admin');
    computer.checkOut({ ...SITE, Dockerfile: dockerfileOf('edited') });

    assert.match(textOf(await computer.push('admin'), 'error'), /which the commit lacks/);
  });
});

describe('A push of an app that began as an image of a Compose file', () => {
  it('is refused until deis.jsonc says what is built', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const computer = new Computer(t, cluster, compose('web: { image: team/shop, ports: [80] }'));
    await computer.deployAsApiCaller('shop');
    computer.write({ Dockerfile: dockerfileOf('other'), 'server/Dockerfile': dockerfileOf('own') });
    assert.match(textOf(await computer.push('shop'), 'error'), /nothing to build.*Write deis\.jsonc/);
    computer.write({ 'deis.jsonc': '{ "apps": { "site": { "folder": "server" } } }' });

    await computer.push('shop');

    assert.equal(cluster.running('shop')?.dockerfile, 'own');
  });
});

describe('A push of a service', () => {
  const WEB = 'web: { build: ., ports: [80] }';
  const api = (name: string, prices: string): string =>
    `${name}: { build: api, expose: [80], environment: { PRICES: ${prices} } }`;
  const FILES = {
    Dockerfile: dockerfileOf('site'),
    'api/Dockerfile': dockerfileOf('api'),
    ...compose(WEB, api('api', 'euros')),
  };

  it("names the other service's remote, until that has the commit too", async (t) => {
    const { computer } = await deployed(t, FILES);

    const first = textOf(await computer.push('shop'));

    assert.match(first, /has not deployed shop-api.* remote .*\/shop-api\.git/);
    assert.doesNotMatch(first, /VS Code/);
    assert.doesNotMatch(textOf(await computer.pushCommit('shop-api', 'HEAD')), /has not deployed/);
  });

  it('that is behind a path names the path, and does not call it private', async (t) => {
    const { cluster, computer } = await deployed(t, FILES);
    assert.match(textOf(await computer.push('shop-api')), /The app is private/);
    const settings = { paths: [{ prefix: '/api', app: 'shop-api' }] };
    await cluster.onAgent(() => updateApp('shop', (app) => withSettings(app, settings)));

    const said = textOf(await computer.push('shop-api'));

    assert.match(said, /public at the path \/api of shop/);
    assert.doesNotMatch(said, /private/);
  });
});

describe('A first push', () => {
  const NOTE = /No deis\.jsonc describes shop, so this push sets up no database, Redis.* Clusters view of VS Code\./;

  async function created(t: TestContext, files: Files) {
    const cluster = await MemoryCluster.start(t);
    await cluster.onAgent(() => createAppRecord('shop'));
    return new Computer(t, cluster, { Dockerfile: dockerfileOf('shop'), ...files });
  }

  it('says once what it does not set up without a deis.jsonc', async (t) => {
    const computer = await created(t, {});
    assert.match(textOf(await computer.push('shop')), NOTE);
    const second = textOf(await computer.push('shop'));
    assert.match(second, /Released/);
    assert.doesNotMatch(second, NOTE);
  });

  it('does not say so with one', async (t) => {
    const computer = await created(t, { 'deis.jsonc': '{ "apps": { "site": {} } }' });
    const shown = textOf(await computer.push('shop'));
    assert.match(shown, /Released/);
    assert.doesNotMatch(shown, NOTE);
  });
});

describe('A push during an update of its node', () => {
  it('is told to try again if its hook is from 0.10.0', async (t) => {
    const cluster = await MemoryCluster.start(t);
    const line = JSON.stringify({ app: 'shop', fingerprint: 'SHA256:a', arrival: { at: 0, version: 1 } });
    await assert.rejects(
      cluster.onAgent((agent) => createGitHandler(agent)(UNREAD_STREAM, line)),
      /is being updated.* Push again/,
    );
  });

  it('is told so at its first request if the agent of 0.10.0 still runs', () => {
    const answer = { lines: [], expected: [], version: 1, running: { hasSqlFiles: false, others: [] } };
    assert.throws(() => readResult('begin', answer), /is being updated.* Push again/);
  });
});

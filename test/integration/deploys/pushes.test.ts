/** Pushes of an app that the window has deployed before. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { updateApp, withSettings } from '../../../src/agent/cluster/appRecord';
import { answering, Computer, textOf, type Files } from './computer';
import { MemoryCluster } from './memoryCluster';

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
    await computer.deployAsProgram('shop');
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

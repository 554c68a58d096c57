/** The addresses of a site on this computer, its values after a change of its domains, and the commands that know it is one site. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { withNewAddress } from '../../../src/core/deploy/addresses/newAddresses';
import { appSettings } from '../../../src/ui/apps/appSettings';
import { destroyApp } from '../../../src/ui/apps/commands';
import { openApp } from '../../../src/ui/apps/open';
import { deployApp } from '../../../src/ui/deploy/deploy';
import { addDomain, removeDomain } from '../../../src/ui/router/domains';
import { Target } from '../../../src/ui/target';
import { IS_LONG } from '../../form';
import { express, site, vite } from '../planner/sites';
import { answering, CLUSTER, Computer, CONTEXT, textOf } from './computer';
import { MemoryCluster } from './memoryCluster';

const LONG = { skip: !IS_LONG && 'slow, so only the release list runs it' };
const PAGES = vite("fetch(import.meta.env.VITE_API_URL + '/notes', { credentials: 'include' })");
const API = "app.use(cors({ origin: process.env.CLIENT_URL }))\napp.use('/notes', notes)";
const SECURE = `${API}\napp.use(session({ cookie: { secure: process.env.NODE_ENV === 'production' } }))`;
const siteWith = (api: string) => site(PAGES, express(api, ''));
const rowOf = (name: string, domain?: string) =>
  new Target(CLUSTER, undefined, undefined, { name, ...(domain && { domain }) });

/** The cluster runs on this computer. */
async function open(t: TestContext, files: Record<string, string>, front = { hasHttps: true }) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, files);
  const { runner } = computer.core;
  const openRun = runner.open.bind(runner);
  const local = { appPort: () => 20_000, front: { isCurrent: async () => front.hasHttps } };
  t.mock.method(runner, 'open', async (...given: Parameters<typeof openRun>) => {
    const run = await openRun(...given);
    return { ...run, provider: { ...run.provider, computer: local } };
  });
  const opened: string[] = [];
  t.mock.method(vscode.env, 'openExternal', async (address: unknown) => opened.push(String(address)));
  return {
    cluster,
    computer,
    values: async () => [
      (await computer.readConfig('shop'))['VITE_API_URL'],
      (await computer.readConfig('shop-api'))['CLIENT_URL'],
    ],
    async openInBrowser(app: string) {
      await computer.run(openApp, rowOf(app), answering());
      return opened.at(-1);
    },
  };
}

describe('A new site on this computer', () => {
  const SECURE_VALUES = ['https://api.shop.localhost:20000', 'https://shop.localhost:20000'];
  const PLAIN_VALUES = ['http://api.shop.localhost:20000', 'http://shop.localhost:20000'];

  it('has HTTPS in its link and its values if it asks for a secure cookie, also after the next deploy', async (t) => {
    const { computer, values, openInBrowser } = await open(t, siteWith(SECURE));
    const first = textOf(await computer.deploy('', answering('Deploy')), 'notification');
    assert.match(
      first,
      /running at \[https:\/\/shop\.localhost:20000.*Advanced.*same at \[https:\/\/api\.shop\.localhost:20000/,
    );
    assert.deepEqual(await values(), SECURE_VALUES);
    assert.equal(await openInBrowser('shop'), 'https://shop.localhost:20000/');
    assert.equal(await openInBrowser('shop-api'), 'https://api.shop.localhost:20000/');

    const second = await computer.deploy();
    assert.equal(textOf(second, 'dialog'), '');
    assert.match(textOf(second), /running at \[https:/);
    assert.deepEqual(await values(), SECURE_VALUES);
  });

  it('gives a program the same address as before, and settings that it can pass back', async (t) => {
    const { computer, values } = await open(t, siteWith(SECURE));
    const result = await computer.call(deployApp, { app: 'shop', folder: computer.folder, plan: true });
    const { address, httpsNote } = result as { address: string; httpsNote: string };
    assert.equal(address, 'http://shop.localhost:20000');
    assert.match(httpsNote, /https:\/\/shop\.localhost:20000/);
    assert.deepEqual(await values(), SECURE_VALUES);
    assert.equal(await computer.call(openApp, { app: 'shop', openBrowser: false }), 'http://shop.localhost:20000/');
    await computer.call(appSettings, {
      app: 'shop',
      ...((await computer.call(appSettings, { app: 'shop' })) as object),
    });
  });

  it('keeps HTTP without such a cookie, also if it gets one later, but has its API on the same site', async (t) => {
    const { computer, values, openInBrowser } = await open(t, siteWith(API));
    await computer.deploy('', answering('Deploy'));
    computer.write(siteWith(SECURE));
    assert.equal(textOf(await computer.deploy(), 'dialog'), '');
    assert.deepEqual(await values(), PLAIN_VALUES);
    assert.equal(await openInBrowser('shop'), 'http://shop.localhost:20000/');
  });

  it('keeps HTTP if the cluster had no HTTPS at its first deploy', LONG, async (t) => {
    const front = { hasHttps: false };
    const { computer, values, openInBrowser } = await open(t, siteWith(SECURE), front);
    assert.match(textOf(await computer.deploy('', answering('Deploy'))), /Run Enable HTTPS/);
    front.hasHttps = true;
    await computer.deploy();
    assert.deepEqual(await values(), PLAIN_VALUES);
    assert.equal(await openInBrowser('shop'), 'http://shop.localhost:20000/');
  });

  it('gets HTTPS if only the checks see the cookie, unless its values have an address', LONG, async (t) => {
    for (const [files, scheme] of [
      [express('', ''), 'https'],
      [siteWith(API), 'http'],
    ] as const)
      await t.test(scheme, async (inner) => {
        const { cluster, computer, openInBrowser } = await open(inner, files);
        cluster.warnings = [{ kind: 'needsHttps', subject: 'secure cookie', text: '' }];
        await computer.deploy('', answering('Deploy'));
        assert.equal(await openInBrowser('shop'), `${scheme}://shop.localhost:20000/`);
      });
  });
});

describe('The values of a site', () => {
  async function withDomain(t: TestContext) {
    const { computer, values } = await open(t, siteWith(API));
    await computer.deploy('', answering('Deploy'));
    await computer.run(addDomain, rowOf('shop'), answering('www.cafe.example', 'Update Variables'), /Changed/);
    await computer.call(addDomain, { app: 'shop', domain: 'cafe.example' });
    return { computer, origin: async () => (await values())[1] };
  }

  it('follow a new primary domain, and leave a removed one', async (t) => {
    const { computer, origin } = await withDomain(t);
    assert.equal(await origin(), 'http://www.cafe.example:20000');
    const own = { RETURN_URL: 'http://www.cafe.example:20000/paid', SMTP_HOST: 'www.cafe.example' };
    await computer.setConfig('shop-api', own);

    await computer.run(
      appSettings,
      rowOf('shop'),
      answering('Primary', 'cafe.example', 'Update Variables'),
      /Changed CL|Changed RE/,
    );
    assert.equal(await origin(), 'http://cafe.example:20000');
    const { RETURN_URL, SMTP_HOST } = await computer.readConfig('shop-api');
    assert.deepEqual([RETURN_URL, SMTP_HOST], ['http://cafe.example:20000/paid', own.SMTP_HOST]);

    await computer.run(removeDomain, rowOf('shop', 'cafe.example'), answering('Remove', 'Update Variables'), /Changed/);
    assert.equal(await origin(), 'http://www.cafe.example:20000');
  });

  it('are only named to a program', LONG, async (t) => {
    const { computer, origin } = await withDomain(t);
    for (const result of [
      await computer.call(appSettings, { app: 'shop', primaryDomain: 'cafe.example' }),
      await computer.call(removeDomain, { app: 'shop', domain: 'www.cafe.example' }),
    ])
      assert.match((result as { warning: string }).warning, /: CLIENT_URL of shop-api\. /);
    assert.equal(await origin(), 'http://www.cafe.example:20000');
    assert.equal(await computer.call(removeDomain, { app: 'shop', domain: 'cafe.example' }), undefined);
  });

  it('lose a removed domain in their own form', () => {
    const change = {
      defaultHosts: ['old.test'],
      newDomain: 'new.test',
      secureHosts: [],
      isRemoved: true,
      isPlain: true,
    };
    for (const [before, expected] of [
      ['https://old.test/auth', 'http://new.test/auth'],
      ['wss://old.test', 'ws://new.test'],
      ['old.test,other.test', 'new.test,other.test'],
      ['new.test, old.test, other.test', 'new.test, other.test'],
      ['old.test new.test', 'new.test'],
      ['["https://old.test","http://old.test"]', '["http://new.test"]'],
      ['["https://old.test", "http://new.test"]', '["http://new.test"]'],
      ['https://www.old.test,me@old.test', 'https://www.old.test,me@old.test'],
    ] as const)
      assert.equal(withNewAddress('VALUE', before, change), expected);
  });
});

describe('A running site', () => {
  async function running(t: TestContext) {
    const { cluster, computer } = await open(t, { ...site(vite(), express(undefined, '')), 'server/code': 'old' });
    await computer.deploy('', answering('Deploy'));
    computer.write({ 'server/code': 'new', 'client/code': 'new' });
    return { cluster, computer, names: () => cluster.records.map(({ name }) => name).sort() };
  }
  const takingFirst = ({ kind, choices }: { kind: string; choices: readonly string[] }) =>
    kind === 'list' ? choices[0] : undefined;

  for (const [folder, app] of Object.entries({ server: 'shop-api', client: 'shop' }))
    it(`is suggested for its folder ${folder}`, async (t) => {
      const { cluster, computer, names } = await running(t);
      const shown = await computer.deploy(folder, takingFirst);
      assert.equal(textOf(shown, 'dialog', 'error'), '');
      assert.deepEqual(names(), ['shop', 'shop-api']);
      assert.equal(cluster.running(app)?.code, 'new');
      assert.deepEqual(await computer.core.plans.findRestOfSite(CLUSTER, 'shop', CONTEXT), ['shop-api']);
      assert.equal(textOf(await computer.deploy(), 'dialog', 'error'), '');
    });

  it('is not the first choice for the same folder of another project', LONG, async (t) => {
    const { computer } = await running(t);
    for (const part of ['client', 'server'])
      cpSync(path.join(computer.folder, part), path.join(computer.folder, 'blog', part), { recursive: true });
    const [list] = await computer.deploy('blog/server');
    assert.match(list?.choices[0] ?? '', /New app/);
  });

  it('gives way to a name from a user or a program', LONG, async (t) => {
    const { cluster, computer, names } = await running(t);
    // The file keeps the API private, so a program can only deploy it to a private app.
    await computer.core.apps.create(CLUSTER, 'second', CONTEXT);
    await computer.call(appSettings, { app: 'second', isPrivate: true });
    await computer.deployAsApiCaller('second', 'server');
    assert.equal(cluster.running('second')?.code, 'new');
    await computer.deploy('server', answering('New app', 'third', 'Deploy'));
    assert.deepEqual(names(), ['second', 'shop', 'shop-api', 'third']);
    assert.equal(cluster.running('shop-api')?.code, 'old');
  });

  it('has its API named when its pages are destroyed', async (t) => {
    const { computer } = await running(t);
    const ignore = () => undefined;
    const box = { prompt: '', show: ignore, dispose: ignore, onDidChangeValue: ignore, onDidAccept: ignore };
    Object.assign(vscode.window, { createInputBox: () => Object.assign(box, { onDidHide: setImmediate }) });
    t.after(() => Reflect.deleteProperty(vscode.window, 'createInputBox'));
    await computer.run(destroyApp, rowOf('shop'), answering());
    assert.match(box.prompt, /shop-api, which shop was deployed with, keeps running/);
  });
});

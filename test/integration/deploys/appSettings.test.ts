import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { destroyApp } from '../../../src/agent/apps/appCalls';
import { settingsOf, updateApp } from '../../../src/agent/cluster/appRecord';
import { routedSettings, settingsForRouters } from '../../../src/agent/router/routes';
import { stickyModeOf } from '../../../src/core/model/apps/appSettings';
import { appSettings } from '../../../src/ui/apps/appSettings';
import { deployApp } from '../../../src/ui/deploy/deploy';
import { Target } from '../../../src/ui/target';
import { answering, Computer, CONTEXT } from './computer';
import { MemoryCluster } from './memoryCluster';

const paths = [{ prefix: '/api', app: 'api' }];

async function open(t: TestContext) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { Dockerfile: 'FROM busybox\nEXPOSE 80\nCMD ["serve"]\n' });
  const { apps, snapshot } = computer.core;
  const { id } = snapshot();
  const create = (app: string) => apps.create(id, app, CONTEXT);
  for (const app of ['shop', 'api']) await create(app);
  return {
    cluster,
    computer,
    create,
    destroy: (app: string) => apps.destroy(id, app, CONTEXT),
    set: (changes: object) => computer.call(appSettings, { app: 'shop', ...changes }),
    click: (...answers: string[]) =>
      computer.run(appSettings, new Target(id, undefined, undefined, { name: 'shop' }), answering(...answers)),
    settings: (app = 'shop') => settingsOf(cluster.record(app)),
  };
}

describe('The setting Paths', () => {
  it('is added, changed and removed by a user', async (t) => {
    const { click, settings } = await open(t);
    await click('Paths', '/v1', 'api', 'Remove the prefix');
    assert.deepEqual(settings().paths, [{ prefix: '/v1', app: 'api', strip: true }]);
    await click('Paths', '/v1 to api', '/api', 'api', 'Keep the prefix');
    assert.deepEqual(settings().paths, paths);
    await click('Paths', '/api to api', '');
    assert.deepEqual(settings().paths, []);
  });

  it('refuses what the routers need or could misread, and a wrong target', async (t) => {
    const { set, settings } = await open(t);
    const at = (prefix: string, app = 'api') => [{ prefix, app }];
    const refusals: [unknown, RegExp][] = [
      [at('api'), /begin with a slash/],
      [at('/'), /name after each slash/],
      [at('/api/'), /name after each slash/],
      [at('/api/../admin'), /name after each slash/],
      [at('/a b'), /not allowed/],
      [at('/api\n'), /not allowed/],
      [at('/api/*'), /not allowed/],
      [at('/.well-known/acme-challenge'), /routers need/],
      [at('/health-check'), /routers need/],
      [at(`/${'a'.repeat(100)}`), /limit is 100/],
      [Array.from({ length: 21 }, (_, index) => at(`/${index}`)).flat(), /limit is 20/],
      [[...paths, ...paths], /listed twice/],
      [at('/api', 'shop'), /itself/],
      [at('/api', 'later'), /no app named later/],
      [['/api'], /must be a list such as/],
      [[null], /must be a list such as/],
    ];
    for (const [given, message] of refusals) await assert.rejects(set({ paths: given }), message);
    assert.deepEqual(settings().paths, []);
  });

  it('stores no empty list of paths, and keeps the order in which routers report the settings', async (t) => {
    const { cluster, set } = await open(t);
    await set({ paths: [] });
    assert.deepEqual(cluster.record('shop').settings, { stickyOnCookie: true });
    const routed = settingsForRouters(cluster.record('shop'));
    assert.match(routedSettings(routed), /"refuseStalePushes":false,"stickyOnCookie":true}$/);
    assert.match(routedSettings({ ...routed, prefersHttps: true }), /"stickyOnCookie":true,"prefersHttps":true}$/);
  });

  it('loses a path whose target is destroyed, and keeps the others', async (t) => {
    const { create, destroy, set, settings } = await open(t);
    await create('blog');
    await set({ paths: [...paths, { prefix: '/blog', app: 'blog' }] });
    await destroy('blog');
    await assert.rejects(create('api'), /already exists/);
    assert.deepEqual(settings().paths, paths);
  });

  it('lets the target be destroyed while the other app is, too', async (t) => {
    const { cluster, set } = await open(t);
    await set({ paths });
    await cluster.onAgent((agent) => Promise.all(['shop', 'api'].map((app) => destroyApp(agent, app, CONTEXT.signal))));
    assert.deepEqual(cluster.records, []);
  });

  it('does not expose a new app through a path that has outlived its namesake', async (t) => {
    const { cluster, create, destroy, settings } = await open(t);
    await destroy('api');
    await cluster.onAgent(() => updateApp('shop', (app) => ({ ...app, settings: { paths } })));
    await create('api');
    assert.deepEqual(settings().paths, []);
  });
});

describe('Sticky sessions', () => {
  it('are automatic for an app from Create App, and from a deploy with or without a plan', async (t) => {
    const { computer, settings } = await open(t);
    await computer.call(deployApp, { app: 'planned', folder: computer.folder, plan: true });
    await computer.call(deployApp, { app: 'plain', folder: computer.folder });
    for (const app of ['shop', 'planned', 'plain']) assert.equal(stickyModeOf(settings(app)), 'automatic');
  });

  it('stay off for an older app through a deploy, until its user chooses', async (t) => {
    const { cluster, computer, click, settings } = await open(t);
    await cluster.onAgent(() => updateApp('shop', (app) => ({ ...app, settings: undefined })));
    await computer.call(deployApp, { app: 'shop', folder: computer.folder, plan: true });
    assert.equal(stickyModeOf(settings()), 'off');
    for (const choice of ['Automatic', 'On', 'Off']) {
      await click('Sticky sessions', choice);
      assert.equal(stickyModeOf(settings()), choice.toLowerCase());
    }
  });

  it("follow a program's boolean, and stay if it writes back what it has read", async (t) => {
    const { set, settings } = await open(t);
    const steps: [object, string][] = [
      [(await set({})) as object, 'automatic'],
      [{ stickySessions: true }, 'on'],
      [{ stickySessions: null }, 'automatic'],
      [{ stickySessions: false }, 'off'],
    ];
    for (const [changes, mode] of steps) {
      await set(changes);
      assert.equal(stickyModeOf(settings()), mode);
    }
  });
});

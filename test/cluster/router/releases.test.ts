import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { INTRODUCTION_MS } from '../../../src/agent/router/handover';
import type { Route } from '../../../src/agent/router/routes';
import { repeatedly, routeOf, soon, startProcesses, startRouter, type Process, type TestRouter } from './lab';

/** Its page names its script. Other paths get a page with `otherStatus`. */
const startRelease = (t: TestContext, version: number, otherStatus = 404): Promise<Process[]> =>
  startProcesses(
    t,
    3,
    ({ url }, reply, process) => {
      const script = `/assets/main-${version}.js`;
      if (url === '/crash') process.crash();
      else if (url === script) reply.writeHead(200, { 'content-type': 'text/javascript' }).end('script');
      else reply.writeHead(url === '/' ? 200 : otherStatus, { 'content-type': 'text/html' }).end(script);
    },
    version,
  );

const shop = (rotation: Process[], spares: Process[] = [], settings = {}): Route[] => [
  { ...routeOf('shop', rotation, settings), spares: spares.map(({ server }) => server) },
];

async function checkScripts(router: TestRouter, ...versions: number[]): Promise<void> {
  for (const version of versions)
    for (const { text } of await repeatedly(30, () => router.visit(`shop.test/assets/main-${version}.js`)))
      assert.equal(text, 'script');
}

describe('A page that is loaded during a deploy', () => {
  for (const status of [404, 200, 302])
    it(`gets its files from an app that answers unknown paths with ${status}`, async (t) => {
      const router = await startRouter(t);
      const [v1 = [], v2 = [], v3 = []] = await repeatedly(3, (index) => startRelease(t, index + 1, status));
      const settings = { compression: status === 200 };
      await router.serve(shop(v1, [], settings));
      const worker = router.worker();
      await router.serve(shop([...v1, ...v2.slice(2)], [], settings));
      await checkScripts(router, 1, 2);
      await router.serve(shop(v3, [...v1, ...v2], settings));
      await checkScripts(router, 1, 2, 3);
      for (const { text } of await repeatedly(9, () => router.visit('shop.test'))) assert.match(text, /main-3/);
      const missing = await router.visit('shop.test/none.js');
      assert.deepEqual([missing.status, missing.text], [status, '/assets/main-3.js']);
      await router.visit('shop.test/order', { method: 'POST' });
      assert.equal(
        [...v1, ...v2, ...v3].flatMap(({ requests }) => requests).filter(({ url }) => url === '/order').length,
        1,
      );
      for (const process of v1) process.crash();
      await checkScripts(router, 2, 3);
      assert.equal((await router.visit('shop.test/crash')).status, 502);
      assert.equal([...v2, ...v3].filter(({ listener }) => listener.listening).length, 4);
      assert.equal(router.worker(), worker, 'no reload');
    });

  it('gets them from a router that learns of the release later', async (t) => {
    const early = await startRouter(t);
    const late = await startRouter(t);
    const v1 = await startRelease(t, 1);
    const v2 = await startRelease(t, 2);
    await late.serve(shop(v1));
    await early.serve(shop(v1));
    const since = performance.now();
    await soon(() => assert.ok(performance.now() - since > INTRODUCTION_MS));
    const deployed = { domain: 'test', routes: shop(v2, v1) };
    await early.router.serve(deployed);
    assert.match((await early.visit('shop.test')).text, /main-1/);
    await late.router.serve(deployed);
    await early.serve(deployed.routes);
    assert.match((await early.visit('shop.test')).text, /main-2/);
    for (const router of [early, late]) await checkScripts(router, 1, 2);
    await early.serve(shop(v2));
    assert.equal((await early.visit('shop.test/assets/main-1.js')).status, 404);
  });

  it('gets them with sticky sessions, and the next page is new', async (t) => {
    const router = await startRouter(t);
    const v1 = await startRelease(t, 1);
    const v2 = await startRelease(t, 2);
    await router.serve(shop(v2, v1, { stickySessions: true }));
    const headers = { cookie: `deis-process=${v1[0]?.server.id}` };
    const script = await router.visit('shop.test/assets/main-1.js', { headers });
    assert.deepEqual([script.text, script.headers['set-cookie']], ['script', undefined]);
    const page = await router.visit('shop.test', { headers });
    assert.deepEqual([page.text, page.headers['set-cookie']?.length], ['/assets/main-2.js', 1]);
  });
});

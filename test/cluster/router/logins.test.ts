import assert from 'node:assert/strict';
import type { IncomingHttpHeaders } from 'node:http';
import { connect } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { WORKER_SOCKET } from '../../../src/agent/router/haproxyConfig';
import type { AppSettings } from '../../../src/core/model/apps/appSettings';
import { CookieJar } from './cookieJar';
import { repeatedly, routeOf, startProcesses, startRouter } from './lab';

const NEW_APP = { stickyOnCookie: true };
const COOKIES: Record<string, string | string[]> = {
  '/login': 'session=1; Max-Age=86400',
  '/embedded': 'session=1; Expires=Fri, 01 Jan 2100 00:00:00 GMT; SameSite=None; Secure',
  '/framed': 'session=1; Partitioned; SameSite=None; Secure',
  '/lax': 'session=1; samesite=lax',
  '/strict': 'form=1; SameSite=Strict; Path=/',
  '/shared': 'session=1; Domain=.Shop.test; Path=/',
  '/both': ['form=domain=a; SameSite=Strict', 'session=1; SameSite=Lax; domain=shop.test', 'theme=1; SameSite=Lax'],
  '/odd': 'session=1; Domain="a b"',
};

const ofRouter = ({ headers }: { headers: IncomingHttpHeaders }): string[] =>
  headers['set-cookie']?.filter((line) => line.startsWith('deis-process')) ?? [];

async function setUp(t: TestContext, settings: Partial<AppSettings> = NEW_APP) {
  const router = await startRouter(t);
  const other = await startRouter(t);
  let hasDropped = false;
  const start = (version: number) =>
    startProcesses(
      t,
      3,
      ({ url = '', socket }, reply, { server }) => {
        if (url === '/drop' && !hasDropped) socket.destroy();
        hasDropped ||= url === '/drop';
        reply.setHeader('set-cookie', COOKIES[url] ?? []).end(server.id);
      },
      version,
    );
  const shop = await start(1);
  async function serve(processes = shop, spares: typeof shop = []): Promise<void> {
    const route = { ...routeOf('shop', processes, settings), spares: spares.map(({ server }) => server) };
    for (const each of [router, other]) await each.serve([route]);
  }
  await serve();
  const browser = new CookieJar();
  const visit = (path: string, method?: string) => browser.visit(router, `shop.test${path}`, method);
  /** The processes that answer GETs and POSTs at both routers. */
  async function reached(): Promise<string[]> {
    const pages = await repeatedly(12, (index) =>
      browser.visit(index < 6 ? router : other, 'shop.test/page', index % 2 === 0 ? 'GET' : 'POST'),
    );
    for (const { status } of pages) assert.equal(status, 200);
    return [...new Set(pages.map(({ text }) => text))];
  }
  return { router, shop, start, serve, browser, visit, reached };
}

describe('A visitor of a new app', { timeout: 120_000 }, () => {
  it('gets a cookie of the router only with one of the app', async (t) => {
    const { router, visit, reached } = await setUp(t);
    assert.equal((await reached()).length, 3);
    const calls = await repeatedly(3, () => router.visit('shop.test', { headers: { origin: 'http://blog.test' } }));
    assert.equal(new Set(calls.map(({ text }) => text)).size, 3);
    for (const method of ['GET', 'POST']) {
      assert.equal((await visit('/page', method)).headers['set-cookie'], undefined);
      assert.equal((await visit('/login', method)).headers['set-cookie']?.length, 2);
    }
    assert.match((await visit('/embedded')).headers['set-cookie']?.[1] ?? '', /SameSite=None; Secure$/);
  });

  it("gets it with the SameSite and the Domain of the app's cookies", async (t) => {
    for (const stickySessions of [false, true]) {
      const { router } = await setUp(t, { ...NEW_APP, stickySessions });
      const expected = {
        '/login': [''],
        '/lax': ['SameSite=Lax'],
        '/strict': [stickySessions ? 'SameSite=Lax' : 'SameSite=Strict'],
        '/embedded': ['SameSite=None'],
        '/framed': ['SameSite=None,Partitioned'],
        '/shared': stickySessions ? ['', 'Domain=.shop.test'] : ['Domain=.shop.test'],
        '/both': ['SameSite=Lax', 'Domain=shop.test,SameSite=Lax'],
        '/odd': [''],
      };
      for (const [path, attributes] of Object.entries(expected))
        for (const method of ['GET', 'POST']) {
          const lines = ofRouter(await router.visit(`www.shop.test${path}`, { method }));
          const found = lines.map((line) => line.match(/(?:SameSite|Domain)=[^;]*|Partitioned/g)?.join() ?? '');
          assert.deepEqual(found, attributes, `${path} with stickySessions ${stickySessions}`);
        }
    }
  });

  it('keeps the cookie of a lenient login when the app sets a stricter one', async (t) => {
    const { visit } = await setUp(t);
    await visit('/login');
    assert.doesNotMatch(ofRouter(await visit('/strict')).join(), /SameSite/);
  });

  it('stays with its process if its cookie for the host or the domain is outdated', async (t) => {
    const { router, shop } = await setUp(t);
    for (const { server } of shop) {
      const cookies = [`deis-process-shop=${server.id}.lax.7`, 'deis-process-shop=0123456789ab'];
      for (const cookie of [cookies.join('; '), cookies.toReversed().join('; ')])
        assert.equal((await router.visit('shop.test', { headers: { cookie } })).text, server.id);
    }
  });

  it('stays with its process if another app sets cookies for the same domain', async (t) => {
    const { router, shop, start } = await setUp(t);
    const settings = { stickySessions: true };
    await router.serve([routeOf('shop', shop, settings), routeOf('blog', await start(1), settings)]);
    const login = await router.visit('shop.test/shared');
    const ofHost = ofRouter(login).filter((line) => !line.includes('Domain='));
    const ofDomain = ofRouter(await router.visit('blog.test/shared')).filter((line) => line.includes('Domain='));
    const cookie = [...ofDomain, ...ofHost].map((line) => line.split(';')[0]).join('; ');
    const pages = await repeatedly(6, () => router.visit('shop.test', { headers: { cookie } }));
    assert.deepEqual([...new Set(pages.map(({ text }) => text))], [login.text]);
  });

  it('is spread by a release, also if all visitors came to one process', async (t) => {
    const { router, shop, start, serve } = await setUp(t);
    await serve(shop.slice(0, 1));
    const browsers = Array.from({ length: 60 }, () => new CookieJar());
    for (const browser of browsers) await browser.visit(router, 'shop.test/login');
    await serve(await start(2));
    const pages = await Promise.all(browsers.map((browser) => browser.visit(router, 'shop.test/page')));
    assert.equal(new Set(pages.map(({ text }) => text)).size, 3);
  });

  for (const stickySessions of [false, true])
    it(`stays with the process of the login after a restart of the browser, with stickySessions ${stickySessions}`, async (t) => {
      const { browser, visit, reached } = await setUp(t, { ...NEW_APP, stickySessions });
      assert.equal((await reached()).length, 3);
      assert.equal((await reached()).length, stickySessions ? 1 : 3);
      const login = await visit('/login', 'POST');
      browser.restartBrowser();
      assert.deepEqual(await reached(), [login.text]);
      assert.equal((await visit('/drop')).text, login.text);
    });

  it('counts as served, although the rules for cookies end early', async (t) => {
    const { router, visit } = await setUp(t);
    await visit('/page');
    assert.match(await readText(connect(router.root + WORKER_SOCKET).end('show table answers\n')), /http_req_cnt=1/);
  });

  it('moves on when that process dies, and can log in again', async (t) => {
    const { shop, visit, reached } = await setUp(t);
    const first = await visit('/login');
    shop.find(({ server }) => server.id === first.text)?.crash();
    assert.ok(!(await reached()).includes(first.text));
    const second = await visit('/login');
    assert.equal(second.headers['set-cookie']?.length, 2);
    assert.deepEqual(await reached(), [second.text]);
  });

  it('stays with one new process during and after a deploy, even if the app sets no new cookie', async (t) => {
    const { shop, start, serve, visit, reached } = await setUp(t);
    await visit('/login');
    const next = await start(2);
    await serve(next, shop);
    const successors = await reached();
    assert.equal(successors.length, 1);
    await serve(next);
    assert.deepEqual(await reached(), successors);
  });

  it("can't name the process of another app", async (t) => {
    const { router, shop, start } = await setUp(t);
    const api = await start(1);
    await router.serve([routeOf('shop', shop, NEW_APP), routeOf('api', api, NEW_APP)]);
    const id = api[0]?.server.id;
    for (const value of ['', id, `@${id}`, `${id}/api`, 'x'.repeat(30_000)]) {
      const { text } = await router.visit('shop.test', { headers: { cookie: `deis-process-shop=${value}` } });
      assert.ok(shop.some(({ server }) => server.id === text));
    }
  });
});

it('An app of an earlier version keeps rotating after a login', async (t) => {
  const { visit, reached } = await setUp(t, {});
  assert.deepEqual((await visit('/login')).headers['set-cookie'], [COOKIES['/login']]);
  assert.equal((await reached()).length, 3);
});

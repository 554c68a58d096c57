import assert from 'node:assert/strict';
import { Agent } from 'node:http';
import { describe, it, type TestContext } from 'node:test';
import { MODE_LIMITS } from '../../../src/core/defaults/modes';
import { tokenOf, type Gate } from '../../../src/agent/router/gates';
import type { Route, Routing } from '../../../src/agent/router/routes';
import { PROBE_AGENT } from '../../../src/core/model/apps/traffic';
import { repeatedly, routeOf, soon, startProcesses, startRouter, tlsFor } from './lab';
import { echoWebSockets, sendOverWebSocket, UPGRADE } from './webSocket';

const passwordOf = (text: string, open: string[] = []) => ({ text, open });
const basic = (text: string, user = 'anyone') => ({
  authorization: `Basic ${Buffer.from(`${user}:${text}`).toString('base64')}`,
});
const password = passwordOf('right');
const maintenance = { since: 1, key: 'AB'.repeat(16) };
const cookieIn = ({ headers }: { headers: { 'set-cookie'?: string[] | undefined } }): string =>
  headers['set-cookie']?.[0]?.split(';')[0] ?? '';

/** `shop` and `shop-api` are a site. Each app answers with its name, the path, and the Authorization header that it has got. */
async function startSite(t: TestContext, { hasPaths = true, isApiPublic = false } = {}) {
  const router = await startRouter(t);
  const start = (app: string) =>
    startProcesses(t, 1, ({ headers, url }, reply) => {
      reply.setHeader('cache-control', 'public, s-maxage=600');
      reply.setHeader('cloudflare-cdn-cache-control', 'max-age=600').setHeader('surrogate-control', 'max-age=600');
      reply.end(`${app} ${url} ${headers.authorization ?? 'none'}`);
    });
  const shop = await start('shop');
  const api = await start('shop-api');
  const blog = await start('blog');
  echoWebSockets(api);
  const paths = hasPaths ? [{ prefix: '/api', app: 'shop-api', strip: true } as const] : [];
  const serve = (gate?: Gate, more: Partial<Routing> = {}, ofBlog: Partial<Route> = {}) =>
    router.serve(
      [
        { ...routeOf('shop', shop, { paths }), wildcards: ['*.shop.test'], ...(gate && { gate }) },
        {
          ...routeOf('shop-api', api, { isPrivate: !isApiPublic }),
          ...(!isApiPublic && { hosts: [] }),
          ...(gate && { gate }),
        },
        { ...routeOf('blog', blog, { paths }), ...ofBlog },
      ],
      more,
    );
  return { ...router, serve, serveRoutes: router.serve, reached: () => [...shop, ...api].flatMap((p) => p.requests) };
}

describe('A password', { timeout: 120_000 }, () => {
  it('keeps strangers from every address and path of the site, and from no other app', async (t) => {
    const site = await startSite(t);
    await site.serve({ password });
    const addresses = [
      'shop.test/',
      'www.shop.test/a',
      'ann.shop.test/',
      'shop.localhost/',
      'shop.test/api/a',
      'blog.test/api/a',
    ];
    const reserved = ['/health-check', '/health-check/a', '/.well-known/acme-challenge/a'].map(
      (path) => `shop.test${path}`,
    );
    const attempts = [
      {},
      basic('wrong'),
      basic(''),
      basic('righ'),
      { cookie: 'deis-pass-shop=' },
      { cookie: 'deis-pass-shop=-' },
      { host: 'SHOP.test.:80' },
      { 'user-agent': PROBE_AGENT },
    ];
    for (const url of [...addresses, ...reserved])
      for (const headers of attempts)
        for (const method of ['GET', 'POST', 'OPTIONS']) {
          const answer = await site.visit(url, { method, headers });
          assert.equal(answer.status, 401, `${method} ${url} ${JSON.stringify(headers)}`);
          assert.match(answer.headers['www-authenticate'] ?? '', /^Basic realm=/);
          assert.equal(answer.headers['set-cookie'], undefined);
        }
    assert.deepEqual(site.reached(), []);
    const other = await site.visit('blog.test/', { headers: basic('right') });
    assert.equal(other.text, `blog / ${basic('right').authorization}`);
    assert.equal(other.headers['cache-control'], 'public, s-maxage=600');
    assert.equal(other.headers['x-robots-tag'], undefined);
  });

  it("is entered once, and leaves the app's own Authorization header alone", async (t) => {
    const site = await startSite(t);
    await site.serve({ password });
    const first = await site.visit('shop.test/', { headers: basic('right', '') });
    assert.equal(first.text, 'shop / none');
    assert.match(
      first.headers['set-cookie']?.join() ?? '',
      /^deis-pass-shop=\w+; Path=\/; Max-Age=\d+; HttpOnly; SameSite=Lax$/,
    );
    assert.doesNotMatch(cookieIn(first), /right/i);
    const cookie = `a=1; ${cookieIn(first)}; b=2`;
    for (const authorization of ['Bearer token', basic('own').authorization]) {
      const answer = await site.visit('shop.test/api/me', { headers: { cookie, authorization } });
      assert.equal(answer.text, `shop-api /me ${authorization}`);
      assert.equal(answer.headers['set-cookie'], undefined);
    }
    assert.equal((await site.visit('shop.test/', { headers: { cookie, ...basic('right') } })).text, 'shop / none');
    const upgrade = { headers: { ...UPGRADE.headers, cookie } };
    assert.equal(await sendOverWebSocket(site.send('shop.test/api/live', upgrade), 'ping'), 'ping');

    await site.serve({ password: passwordOf('new') });
    assert.equal((await site.visit('shop.test/', { headers: { cookie } })).status, 401);
  });

  it('keeps answers from search engines and shared caches', async (t) => {
    const site = await startSite(t);
    await site.serve({ password });
    const { headers } = await site.visit('shop.test/', { headers: basic('right') });
    assert.equal(headers['x-robots-tag'], 'noindex');
    assert.equal(headers['cache-control'], 'private, no-store');
    assert.deepEqual([headers['cloudflare-cdn-cache-control'], headers['surrogate-control']], [undefined, undefined]);
    assert.equal((await site.visit('shop.test/')).headers['x-robots-tag'], 'noindex');
  });

  it('lets certificates be ordered, and is asked for only over HTTPS', async (t) => {
    const site = await startSite(t);
    await site.serve({ password }, { tls: tlsFor('shop.test') });
    assert.equal((await site.visit('shop.test/.well-known/acme-challenge/token')).text, 'token.print');
    assert.equal((await site.visit('shop.test/')).status, 308);
    const request = site.connectHttp2('shop.test').request({ ':authority': 'shop.test', ...basic('right') });
    const headers = await new Promise<Record<string, unknown>>((resolve) => request.resume().on('response', resolve));
    assert.match(String(headers['set-cookie']), /SameSite=Lax;Secure$/);
  });

  for (const hasPaths of [false, true])
    it(`is not needed below an open path, which no spelling leaves (${hasPaths ? 'with' : 'without'} Paths)`, async (t) => {
      const site = await startSite(t, { hasPaths });
      await site.serve({ password: passwordOf('right', ['/hooks', '/api/hooks']) });
      const statusOf = async (path: string, host = 'shop.test') =>
        (await site.visit(host, { path, method: 'POST' })).status;
      for (const path of ['/hooks', '/hooks/', '/hooks?a=/..', '/hooks/a%20b.json', '/api/hooks/pay'])
        assert.equal(await statusOf(path), 200, path);
      const before = site.reached().length;
      const dots = ['..', '%2e%2E', '.%2e', '%252e%252e', '..;', '%c0%ae%c0%ae', '.%09.'];
      const leaving = dots.flatMap((each) => [
        `/hooks/${each}/admin`,
        `/hooks/a\\${each}\\admin`,
        `/hooks/${each}%2fadmin`,
      ]);
      for (const path of [
        ...leaving,
        '/hooks-admin',
        '/hooks;/a',
        '/HOOKS',
        '//hooks',
        '/a/hooks',
        '/?/hooks',
        '/api/a',
      ])
        assert.equal(await statusOf(path), 401, path);
      for (const path of ['*', 'http://shop.test'])
        assert.equal((await site.visit('shop.test', { path, method: 'OPTIONS' })).status, 401, path);
      if (hasPaths) assert.equal(await statusOf('/api/hooks/pay', 'blog.test'), 401);
      assert.equal(site.reached().length, before);
    });

  it("gives its cookie to no other host, and lets the site's pages call its other address", async (t) => {
    const site = await startSite(t, { isApiPublic: true });
    await site.serve({ password }, { domain: 'example.test' });
    const { headers } = await site.visit('shop.test/', { headers: basic('right') });
    assert.doesNotMatch(headers['set-cookie']?.join() ?? assert.fail(), /Domain=/i);
    assert.equal((await site.visit('shop-api.test/', { headers: { cookie: cookieIn({ headers }) } })).status, 200);
    const before = site.reached().length;
    const preflight = (origin: string) =>
      site.visit('shop-api.test/', { method: 'OPTIONS', headers: { origin, 'access-control-request-method': 'PUT' } });
    assert.equal(
      (await preflight('https://shop.test:8443')).headers['access-control-allow-origin'],
      'https://shop.test:8443',
    );
    assert.equal((await preflight('https://ann.shop.test')).status, 204);
    for (const origin of ['https://blog.test', 'https://other.test', 'null'])
      assert.equal((await preflight(origin)).status, 401);
    assert.equal(site.reached().length, before);
  });
});

describe('Maintenance', { timeout: 120_000 }, () => {
  it('answers 503 to all but the owner, also with the password and below an open path', async (t) => {
    const site = await startSite(t);
    await site.serve({ maintenance, password: passwordOf('right', ['/hooks']) });
    for (const url of ['shop.test/', 'shop.test/hooks', 'shop.test/api/a', 'blog.test/api/a'])
      for (const headers of [{}, basic('right'), { cookie: `deis-pass-shop=${tokenOf({ password })}` }]) {
        const answer = await site.visit(url, { headers });
        assert.deepEqual(
          [answer.status, answer.headers['retry-after'], answer.headers['cache-control']],
          [503, '600', 'no-store'],
        );
        assert.equal(answer.headers['x-robots-tag'], undefined);
        assert.match(answer.text, /<h1>Closed for maintenance/);
      }
    assert.equal(cookieIn(await site.visit('shop.test/.well-known/deis-open?key=AB')), '');
    assert.deepEqual(site.reached(), []);

    const link = `shop.test/.well-known/deis-open?key=${maintenance.key}`;
    const headers = { cookie: cookieIn(await site.visit(link)), ...basic('right') };
    assert.equal((await site.visit(link, { headers })).headers.location, '/');
    const answer = await site.visit('shop.test/api/a', { headers });
    assert.deepEqual([answer.text, answer.headers['cache-control']], ['shop-api /a none', 'private, no-store']);
  });

  it('is not counted as failures, and is an outage for the dashboard only without a process', async (t) => {
    const site = await startSite(t);
    const counted: string[] = [];
    site.router.onCounts = (app) => counted.push(app);
    await site.serve({ maintenance });
    await site.visit('shop.test/');
    await site.visit('blog.test/');
    await site.router.readCounters();
    assert.deepEqual(counted, ['blog']);
    const probe = async () => (await site.visit('shop.test/', { headers: { 'user-agent': PROBE_AGENT } })).status;
    assert.equal(await probe(), 403);
    await site.serveRoutes([{ ...routeOf('shop', []), gate: { maintenance } }]);
    assert.equal(await probe(), 503);
  });

  it("shows the user's page unchanged, up to the limit", async (t) => {
    const site = await startSite(t);
    const odd = `"'\\ %[src] \${HOME} # é\r\nbackend x\n`;
    for (const page of [odd, odd + 'x'.repeat(MODE_LIMITS.pageBytes - Buffer.byteLength(odd))]) {
      await site.serve({ maintenance: { ...maintenance, page } });
      const { status, text, headers } = await site.visit('shop.test/api');
      assert.deepEqual([status, headers['content-type'], text], [503, 'text/html; charset=utf-8', page]);
    }
  });

  it("reaches open connections, and fails no other app's request", async (t) => {
    const site = await startSite(t);
    await site.serve();
    const agent = new Agent({ keepAlive: true });
    t.after(() => agent.destroy());
    const statusNow = async () => (await site.visit('shop.test/', { agent })).status;
    let isDone = false;
    const others = repeatedly(4, async () => {
      while (!isDone) assert.equal((await site.visit('blog.test/', { method: 'POST' })).status, 200);
    });
    try {
      for (const [gate, status] of [
        [{ password }, 401],
        [{ maintenance }, 503],
        [undefined, 200],
      ] as const) {
        await site.serve(gate);
        assert.equal(await statusNow(), status);
      }
      await site.serve({ maintenance: { ...maintenance, page: 'Back soon' } });
      assert.equal(await statusNow(), 503);
      await soon(async () => assert.equal((await site.visit('shop.test/', { agent })).text, 'Back soon'));
    } finally {
      isDone = true;
      await others;
    }
  });
});

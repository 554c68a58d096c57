import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { Routing } from '../../../src/agent/router/routes';
import type { AppSettings } from '../../../src/core/model/apps/appSettings';
import { CookieJar } from './cookieJar';
import { routeOf, startProcesses, startRouter, tlsFor } from './lab';
import { echoWebSockets, sendOverWebSocket, UPGRADE } from './webSocket';

const paths = [
  { prefix: '/api', app: 'api' },
  { prefix: '/api/v2', app: 'next' },
];

/** Each app answers with its name, and with the host and the path that it has seen. */
async function startSite(t: TestContext, settings: Partial<AppSettings> = {}, more: Partial<Routing> = {}) {
  const router = await startRouter(t);
  const start = (app: string) =>
    startProcesses(t, 1, ({ headers, url }, reply) => reply.end(`${app} ${headers.host}${url}`));
  const api = await start('api');
  echoWebSockets(api);
  const routes = [
    routeOf('shop', await start('shop'), { paths, ...settings }),
    { ...routeOf('api', api, { isPrivate: true, paths: [{ prefix: '/api/back', app: 'shop' }] }), hosts: [] },
    routeOf('next', await start('next')),
  ];
  await router.serve(routes, more);
  return router;
}

describe('A path', { timeout: 120_000 }, () => {
  it('leads to another app on all domains, by whole segments, with the same host and path', async (t) => {
    const router = await startSite(t);
    const expected = {
      'shop.test/api': 'api',
      'shop.test/api?a=/b': 'api',
      'www.shop.test/api/a%20b': 'api',
      'shop.localhost:20000/api/': 'api',
      'shop.test/api/v2/notes': 'next',
      'shop.test/api/v20': 'api',
      'shop.test/api/back': 'api',
      'shop.test/apiary': 'shop',
      'shop.test/docs/api': 'shop',
      'shop.test/': 'shop',
      'next.test/api': 'next',
    };
    for (const [url, app] of Object.entries(expected))
      for (const method of ['GET', 'POST']) assert.equal((await router.visit(url, { method })).text, `${app} ${url}`);
    assert.equal(await sendOverWebSocket(router.send('shop.test/api/live', UPGRADE), 'ping'), 'ping');
  });

  it('loses its prefix if the setting says so, and keeps its query', async (t) => {
    const router = await startSite(t, {
      paths: [
        { prefix: '/api', app: 'api', strip: true },
        { prefix: '/api/v2', app: 'next' },
      ],
    });
    const expected = {
      '/api': 'api shop.test/',
      '/api/': 'api shop.test/',
      '/api?a=/api': 'api shop.test/?a=/api',
      '/api/a%20b/api?c': 'api shop.test/a%20b/api?c',
      '/api/v2/notes': 'next shop.test/api/v2/notes',
      '/apiary': 'shop shop.test/apiary',
    };
    for (const [path, text] of Object.entries(expected))
      assert.equal((await router.visit(`shop.test${path}`)).text, text);
  });

  for (const strip of [false, true])
    it(`can't be left by a dot segment in any encoding, ${strip ? 'without' : 'with'} its prefix`, async (t) => {
      const router = await startSite(t, { paths: [{ prefix: '/api', app: 'api', ...(strip && { strip }) }] });
      const dots = [
        '..',
        '%2e%2E',
        '.%2e',
        '%252e%252e',
        '%25252e.',
        '%%32%65.',
        '%25%32%65.',
        '.%09.',
        '%c0%ae%c0%ae',
      ];
      dots.push(
        '%u002e%u002e',
        '%EF%BC%8E%EF%BC%8E',
        '%e2%80%a5',
        `%${'25'.repeat(6_000)}2e.`,
        `.${'%09'.repeat(4_000)}.`,
      );
      const starts = ['/api/', '/api//', '/api/a%2f', '/api/a\\', '/api/a%255C', '/api/a%c0%af', '/api/100%/'];
      const ends = [
        '',
        '/admin',
        '%2Fadmin',
        '\\admin',
        ';a/admin',
        '%3b/admin',
        '%00/admin',
        '%20/admin',
        '%3f',
        '?a',
      ];
      const refused = [
        ...dots.map((segment) => `/api/${segment}/admin`),
        ...starts.map((start) => `${start}../admin`),
        ...ends.map((end) => `/api/..${end}`),
        `/api/%${'25'.repeat(6_000)}/../admin`,
        'http://shop.test/api/../admin',
      ];
      for (const path of refused)
        assert.equal((await router.visit('shop.test', { path })).status, 400, path.slice(0, 60));

      const names = [
        'a..b',
        '..a',
        'a..',
        '...',
        '.a',
        '%5B...slug%5D',
        'a%2Fb',
        '100%25%20sure',
        'a%20..%20b',
        'a?b=/../c',
      ];
      for (const name of names) {
        const { text } = await router.visit('shop.test', { path: `/api/${name}` });
        assert.equal(text, `api shop.test${strip ? '' : '/api'}/${name}`);
      }
      // The domain's own app is public as a whole, and gets its requests unchanged.
      for (const path of ['/a/../api/b', '/api%2f../admin'])
        assert.equal((await router.visit('shop.test', { path })).text, `shop shop.test${path}`);
    });

  it('gives a private app no domain', async (t) => {
    const router = await startSite(t);
    assert.equal((await router.visit('api.localhost/api')).status, 404);
  });

  it('follows the redirects to the primary domain and to HTTPS', async (t) => {
    const router = await startSite(t, { primaryDomain: 'shop.test' }, { tls: tlsFor('shop.test') });
    for (const host of ['www.shop.test', 'shop.test'])
      assert.equal((await router.visit(`${host}/api/a`)).headers.location, 'https://shop.test/api/a');
  });

  it('counts for the app that answers', async (t) => {
    const { router, visit } = await startSite(t);
    const counted: string[] = [];
    router.onCounts = (app) => void counted.push(app);
    await visit('shop.test/api');
    await router.readCounters();
    assert.deepEqual(counted, ['api']);
  });

  for (const setting of ['stickySessions', 'stickyOnCookie'])
    it(`keeps a visitor on one process of each app with ${setting}`, async (t) => {
      const router = await startRouter(t);
      const start = () =>
        startProcesses(t, 3, (_, reply, { server }) => reply.setHeader('set-cookie', 'seen=1').end(server.id));
      await router.serve([
        routeOf('shop', await start(), { paths, [setting]: true }),
        routeOf('api', await start(), { [setting]: true }),
      ]);
      const browser = new CookieJar();
      const reached = new Set<string>();
      for (let round = 0; round < 3; round++)
        for (const url of ['shop.test', 'shop.test/api']) reached.add((await browser.visit(router, url)).text);
      assert.equal(reached.size, 2);
    });
});

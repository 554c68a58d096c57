import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, it } from 'node:test';
import { inspectHomePage, type Site } from '../../../../src/agent/checks/homePage';
import { readLinks } from '../../../../src/agent/checks/pageLinks';

type Reply = readonly [status: number, body: string, headers?: Record<string, string>];

async function check(
  listener: RequestListener,
  names = ['shop.example.test', 'shop.localhost'],
  more: Partial<Site> = {},
) {
  const asked: string[] = [];
  const server = createServer((request, reply) => {
    asked.push(`${request.method} ${request.headers.host}${request.url}`);
    listener(request, reply);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const process = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    const result = await inspectHomePage({ process, origins: names.map((name) => new URL(`http://${name}`)), ...more });
    return { ...result, asked, found: result.findings.map(({ kind, subject }) => `${kind} ${subject}`) };
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

/** By path. `*` stands for all others. */
const site =
  (replies: Readonly<Record<string, Reply>>): RequestListener =>
  ({ url = '' }, reply) => {
    const [status, body, headers] = replies[url.replace(/\?.*/, '')] ?? replies['*'] ?? [404, 'Not found'];
    reply.writeHead(status, { 'content-type': 'text/html', ...headers }).end(body);
  };
const foundIn = async (replies: Readonly<Record<string, Reply>>) => (await check(site(replies))).found;
const to = (location: string): Reply => [302, '', { location }];
const DJANGO = 'You’re seeing this error because you have <code>DEBUG = True</code> in your Django settings file.';

describe('The first page of an app', () => {
  it("Django's debug page is found below /static/ while all else leads to a login", async () => {
    assert.deepEqual(await foundIn({ '*': to('/login'), '/login': [200, ''], '/static/deis-check': [404, DJANGO] }), [
      'debug Django',
    ]);
  });

  it('A port that answers with another protocol, or with nothing, is named', async () => {
    const settingsOfHttp2 = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);
    for (const answer of [settingsOfHttp2, ''])
      assert.deepEqual((await check(({ socket }) => socket.end(answer))).found, ['notHttp HTTP/1.1']);
    assert.deepEqual((await check(({ url, socket }, reply) => (url === '/' ? socket.end() : reply.end()))).found, []);
  });

  it('Development servers and debuggers are named once for each framework', async () => {
    const server = { server: 'Werkzeug/3.1.3 Python/3.13.1' };
    const { findings } = await check(site({ '/': [200, '', server], '*': [200, 'if (!EVALEX_TRUSTED) {', server] }));
    assert.match(findings.map(({ text }) => text).join('|'), /^[^|]*debug pages of Flask.*debug=True[^|]*$/);
    const loading = (src: string) =>
      foundIn({ '/': [200, `<script type="module" src="${src}"></script>`], '*': [200, ''] });
    assert.deepEqual(await loading('/@vite/client'), ['debug Vite']);
    assert.deepEqual(await loading('/_next/static/chunks/webpack.js?v=1'), ['debug Next.js']);
    assert.deepEqual(await loading('/_next/static/chunks/webpack-3f2a.js'), []);
  });

  it('A page that only writes about such things has no fault', async () => {
    const page = `<p>${DJANGO} Open <a href="http://localhost:3000">it</a>, which loads /@vite/client.
      <!--[if IE]><script src="/shim.js"></script><![endif]--><script nomodule src="/old.js"></script>
      <script>document.write('<script src="/local.js"><\\/script>')</script><template><link rel=stylesheet href=/a.css></template>
      <div data-code="<script src='/code.js'>"></div><link rel="icon" href="/favicon.ico"><script src=""></script>
      <script src="https://cdn.example.test/a.js"></script><script src="/cdn-cgi/email.js"></script>`;
    const { found, asked, isComplete } = await check(site({ '/': [200, page] }));
    assert.deepEqual([found, asked.length, isComplete], [[], 3, true]);
  });

  it("A missing file is found behind a redirect, and behind a single-page app's answer to every path", async () => {
    const page = `<!DOCTYPE html><base href="/shop/"><LINK REL=stylesheet HREF='a.css?x=1&amp;y=2'><script src="b.js"></script>`;
    const replies = {
      '/': to('https://shop.example.test/in'),
      '/in': [200, page],
      '/shop/a.css': [200, 'p {}'],
    } as const;
    const { found, asked } = await check(site(replies));
    assert.deepEqual(found, ['missingFile /shop/b.js']);
    assert.ok(asked.includes('GET shop.example.test/shop/a.css?x=1&y=2'), asked.join());
    assert.deepEqual(await foundIn({ ...replies, '*': [200, page] }), ['missingFile /shop/b.js']);
    assert.deepEqual(await foundIn({ ...replies, '*': [401, page] }), []);
  });

  it('Each way to localhost is named without its query, and none is followed', async () => {
    const address = 'http://localhost:3000/in';
    const ways: Reply[] = [
      to('http://ann:secret@localhost:3000/in?token=secret'),
      to(`https://login.example.test/?redirect_uri=${encodeURIComponent(address)}`),
      [200, `<form action="${address}">`],
      [200, `<meta http-equiv="refresh" content="0; url=${address}">`],
      [200, `<script src="${address}"></script>`],
    ];
    for (const way of ways) {
      const { found, asked } = await check(site({ '/': way }));
      assert.deepEqual([found, asked.length], [[`localhost ${address}`], 3]);
    }
    assert.deepEqual(await foundIn({ '/': to('http://shop.localhost:8080/in'), '/in': [200, ''] }), []);
  });

  it('An app that refuses its first name is asked at the next', async () => {
    const page = site({ '/': [200, '<script src="/a.js"></script>'] });
    const names = ['a.test', 'b.test', 'c.test', 'd.test', 'shop.localhost'];
    const { found, asked } = await check(
      (request, reply) =>
        request.headers.host === 'shop.localhost' ? page(request, reply) : reply.writeHead(400).end(),
      names,
    );
    assert.deepEqual([found, asked.length], [['missingFile /a.js'], 6]);
  });

  it('An endless page and endless redirects end the look', async () => {
    const { asked } = await check(({ url }, reply) => {
      if (url !== '/') return void reply.end();
      let count = 0;
      const more = (): void => {
        while (reply.write(`<script src="/${count++}.js"></script>`));
      };
      reply.setHeader('content-type', 'text/html').on('drain', more);
      more();
    });
    assert.equal(asked.length, 1 + 8 + 2);
    assert.equal((await check(site({ '*': to('/again') }))).asked.length, 6 + 2);
  });

  it('An app that fails or hangs up has not shown its page', async () => {
    assert.equal((await check(site({ '*': [500, ''] }))).isComplete, false);
    assert.equal((await check(({ socket }) => socket.destroy())).isComplete, false);
  });

  it('Broken markup gives no link', () => {
    for (const part of ['<a ', '<a "', '<!--', '<script>', '<script src="/a.js" ', '<link &#x110000;'])
      assert.deepEqual(readLinks(part.repeat(100_000), new URL('http://a.test')).files, []);
  });
});

it("The files and pages below another app's path are not asked of this one", async () => {
  const page = site({ '/': [200, '<script src="/api/a.js"></script><script src="/apiary.js"></script>'] });
  assert.deepEqual((await check(page, undefined, { foreignPrefixes: ['/api'] })).found, ['missingFile /apiary.js']);
});

describe('The need for HTTPS', () => {
  const PAGE: Reply = [200, ''];
  const REDIRECT = to('https://shop.example.test/');
  const cookie = (flags: string): Reply => [200, '', { 'set-cookie': `id=1; ${flags}` }];
  const SECURE = cookie('HttpOnly; Secure');
  const POLICY = "default-src 'self';upgrade-insecure-requests";
  const META = `<meta http-equiv="Content-Security-Policy" content="${POLICY}">`;
  const HELMET = { 'content-security-policy': POLICY };
  const cases: [name: string, overHttp: Reply, overHttps: Reply, warnedIf: string[]][] = [
    ['a redirect', REDIRECT, PAGE, ['off']],
    ['a secure cookie', SECURE, SECURE, ['off']],
    ['a cookie that is set only over HTTPS', PAGE, SECURE, ['off', 'local']],
    ['a cookie that follows the protocol', cookie('HttpOnly'), SECURE, []],
    ['a secure cookie for scripts', cookie('Secure'), cookie('Secure'), []],
    ['a page that upgrades its requests', [200, '', HELMET], PAGE, ['off']],
    ['a page that does so in a meta tag', [200, META], PAGE, ['off']],
    ['such a tag in a comment', [200, `<!-- ${META} -->`], PAGE, []],
    ['an API with that header', [200, '{}', { ...HELMET, 'content-type': 'application/json' }], PAGE, []],
    ['a policy that only reports', [200, '', { 'content-security-policy-report-only': POLICY }], PAGE, []],
    ['an outside login', to('https://login.example.test/'), PAGE, []],
  ];
  for (const [name, overHttp, overHttps, warnedIf] of cases)
    it(`is judged for ${name}`, async () => {
      const app: RequestListener = (request, reply) =>
        site({ '*': request.headers['x-forwarded-proto'] === 'https' ? overHttps : overHttp })(request, reply);
      for (const https of ['on', 'off', 'local'] as const) {
        const { findings } = await check(app, undefined, { https });
        assert.deepEqual(
          findings.map(({ kind }) => kind),
          warnedIf.includes(https) ? ['needsHttps'] : [],
          https,
        );
      }
      const { findings } = await check(app, undefined, { https: 'uncertified' });
      assert.deepEqual(
        findings.map(({ kind, text }) => [kind, text.includes('Enable HTTPS')]),
        warnedIf.includes('off') ? [['needsCertificate', false]] : [],
      );
    });

  it('is an endless redirect if the app does not notice HTTPS', async () => {
    assert.deepEqual((await check(site({ '*': REDIRECT }), undefined, { https: 'local' })).found, [
      'redirectLoop HTTPS',
    ]);
  });
});

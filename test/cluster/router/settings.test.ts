import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { describe, it } from 'node:test';
import { createGunzip, gunzipSync } from 'node:zlib';
import { CHALLENGE_PATH } from '../../../src/agent/router/haproxyConfig';
import { readStatus } from '../../../src/core/ssh/readStatus';
import { INTERNAL_ROUTER } from '../../../src/protocol/router';
import { INTERNET } from '../rig/stage';
import { repeatedly, routeOf, soon, startProcesses, startRouter, tlsFor } from './lab';

const cookieOf = (page: { headers: IncomingHttpHeaders }) => ({
  cookie: page.headers['set-cookie']?.[0]?.split(';')[0] ?? '',
});

describe('A running router', { timeout: 300_000 }, () => {
  it('keeps a visitor at one process, like every other router', async (t) => {
    const one = await startRouter(t);
    const other = await startRouter(t);
    const chat = await startProcesses(t, 3);
    await one.serve([routeOf('chat', chat)]);
    assert.equal((await one.visit('chat.test')).headers['set-cookie'], undefined);
    for (const router of [one, other]) await router.serve([routeOf('chat', chat, { stickySessions: true })]);
    const reached = async (url: string, headers = {}): Promise<string[]> => {
      const pages = await repeatedly(24, (index) =>
        (index < 12 ? one : other).visit(url, { headers, method: index % 2 === 0 ? 'GET' : 'POST' }),
      );
      for (const { status } of pages) assert.equal(status, 200);
      return [...new Set(pages.map(({ text }) => text))];
    };
    for (const page of await repeatedly(3, () => one.visit('chat.test')))
      assert.deepEqual(await reached('chat.test', cookieOf(page)), [page.text]);
    for (const value of ['', 'repeat0', '0123456789ab', '.*/.*/.*/.*/'])
      assert.equal((await reached('chat.test', { cookie: `deis-process=${value}` })).length, 3);
    assert.equal((await reached('chat.test/socket.io/?EIO=4&transport=polling')).length, 1);
    assert.equal((await reached('chat.test', { origin: 'http://blog.test' })).length, 1);

    const first = await one.visit('chat.test');
    chat.find(({ server }) => server.id === first.text)?.crash();
    const moved = await one.visit('chat.test', { headers: cookieOf(first) });
    assert.equal(moved.headers['set-cookie']?.length, 1);
    assert.deepEqual(await reached('chat.test', cookieOf(moved)), [moved.text]);
    assert.equal((await one.visit('chat.test', { headers: cookieOf(moved) })).headers['set-cookie'], undefined);
  });

  it('compresses text if asked to, and holds no stream back', async (t) => {
    const router = await startRouter(t);
    const text = 'data: hello\n\n'.repeat(100);
    const shop = await startProcesses(t, 1, ({ url, headers }, reply) => {
      reply.writeHead(200, { 'content-type': `${headers['x-type']}; charset=utf-8` }).write(text);
      if (url !== '/stream') reply.end();
    });
    const as = (type: string) => ({ headers: { 'accept-encoding': 'gzip, br', 'x-type': type } });
    await router.serve([routeOf('shop', shop)]);
    assert.equal((await router.visit('shop.test', as('text/html'))).text, text);
    await router.serve([routeOf('shop', shop, { compression: true })]);
    for (const options of [as('text/html'), as('text/javascript'), { ...as('application/json'), method: 'POST' }])
      assert.equal(gunzipSync((await router.visit('shop.test', options)).bytes).toString(), text);
    assert.equal((await router.visit('shop.test', as('image/png'))).text, text);
    for (const type of ['text/event-stream', 'text/html']) {
      const [reply] = (await once(router.send('shop.test/stream', as(type)).end(), 'response')) as [IncomingMessage];
      let received = '';
      (type === 'text/html' ? reply.pipe(createGunzip()) : reply).on('data', (chunk: Buffer) => (received += chunk));
      await soon(() => assert.equal(received, text));
      reply.destroy();
    }
  });

  it("redirects an app's other domains to its primary one", async (t) => {
    const router = await startRouter(t);
    const shop = await startProcesses(t, 1);
    const target = async (url: string) => (await router.visit(url)).headers.location;
    const follow = () =>
      readStatus(async (port) => connect(port, router.address), { host: 'www.shop.test', path: '/' }, t.signal);
    await router.serve([routeOf('shop', shop, { primaryDomain: 'removed.test' })]);
    assert.equal(await target('www.shop.test'), undefined);
    const routes = [routeOf('shop', shop, { primaryDomain: 'shop.test' }), routeOf('blog', shop)];
    await router.serve(routes);
    assert.equal(await target('www.shop.test/a%20b?c=d'), 'http://shop.test/a%20b?c=d');
    assert.equal(await target('www.shop.test:40080/'), 'http://shop.test:40080/');
    for (const url of ['shop.test', 'shop.localhost', 'www.blog.test', `www.shop.test${CHALLENGE_PATH}a`])
      assert.equal(await target(url), undefined);
    assert.equal(await follow(), 200);
    await router.serve(routes, { tls: tlsFor('shop.test') });
    assert.equal(await target('www.shop.test/a'), 'https://shop.test/a');
    assert.equal((await router.visit(`www.shop.test${CHALLENGE_PATH}a`)).text, 'a.print');
    assert.equal(await follow(), 200);
  });

  it('lets no visitor reach a private app, whatever names it', async (t) => {
    const router = await startRouter(t);
    const api = await startProcesses(t, 1);
    const shop = await startProcesses(t, 1);
    const routes = [
      { ...routeOf('api', api, { isPrivate: true }), hosts: [] },
      routeOf('shop', shop, { stickySessions: true }),
    ];
    await router.serve(routes, { trustedProxies: [`${INTERNET}/24`], tls: tlsFor('www.shop.test') });
    for (const host of ['api.internal', 'API.internal.:80', 'api.localhost', 'api.test', 'shop.internal']) {
      const headers = { host, 'x-forwarded-for': '127.0.0.1', 'x-forwarded-host': 'api.internal' };
      for (const path of ['/', `http://${host}/`])
        assert.equal((await router.visit('shop.test', { headers, path })).status, 404, `${host} ${path}`);
    }
    const cookie = `deis-process=${api[0]?.server.id}`;
    assert.equal((await router.visit('shop.test', { headers: { cookie } })).text, shop[0]?.server.id);
    const ask = (address: string, host: string) =>
      router.run('busybox', 'wget', '-qO-', '--header', `Host: ${host}`, `http://${address}/`);
    // A proxy on the node passes its visitors to the usual loopback address.
    await assert.rejects(ask('127.0.0.1', 'api.internal'), /404/);
    assert.equal(api[0]?.requests.length, 0);

    assert.equal(await ask(INTERNAL_ROUTER.forNode, 'api.internal'), api[0]?.server.id);
    await assert.rejects(ask(INTERNAL_ROUTER.forNode, 'shop.test'), /404/);
  });

  it('believes X-Forwarded-* only from a trusted proxy', async (t) => {
    const names = ['for', 'proto', 'host', 'port'].map((name) => `x-forwarded-${name}`);
    const router = await startRouter(t);
    const routes = [
      routeOf(
        'shop',
        await startProcesses(t, 1, ({ headers }, reply) => reply.end(names.map((name) => headers[name]).join(' '))),
      ),
    ];
    const seen = async (...values: string[]) => {
      const headers = Object.fromEntries(values.map((value, index) => [names[index] ?? '', value]));
      const page = await router.visit('shop.test', { headers });
      return page.headers.location ?? page.text;
    };
    const direct = `${INTERNET} http shop.test 80`;
    const others = ['2001:db8:1::/48', ...Array.from({ length: 198 }, (_, index) => `198.51.100.${index}`)];
    for (const trustedProxies of [[], others]) {
      await router.serve(routes, { trustedProxies });
      assert.equal(await seen('198.51.100.1', 'https', 'other.test', '8443'), direct);
    }
    const trustedProxies = [...others, `${INTERNET}/24`];
    await router.serve(routes, { trustedProxies });
    assert.deepEqual([await seen(), await seen('unknown', 'gopher')], [direct, direct]);
    assert.equal(await seen('2001:db8::7', 'https', 'other.test', '8443'), '2001:db8::7 https other.test 8443');
    await router.serve(routes, { trustedProxies, tls: tlsFor('shop.test') });
    assert.equal(await seen('192.0.2.66, 192.0.2.1, 198.51.100.1', 'https'), '192.0.2.1 https shop.test 443');
    assert.equal(await seen('192.0.2.1', 'http'), 'https://shop.test/');
    // An untrusted proxy is spared the endless redirect, and is still not believed.
    await router.serve(routes, { tls: tlsFor('shop.test') });
    assert.equal(await seen('192.0.2.1', 'https'), 'https://shop.test/');
    const headers = { 'x-forwarded-proto': 'https', 'cdn-loop': 'cloudflare' };
    assert.equal((await router.visit('shop.test', { headers })).text, direct);
  });

  it('passes on what a caller inside the cluster says of its visitor', async (t) => {
    const names = ['x-forwarded-for', 'x-forwarded-proto', 'x-forwarded-host', 'x-forwarded-port', 'forwarded'];
    const router = await startRouter(t);
    const api = await startProcesses(t, 1, ({ headers }, reply) =>
      reply.end(
        names
          .map((name) => headers[name])
          .join(' ')
          .trim(),
      ),
    );
    const seen = (...values: string[]) =>
      router.run(
        'busybox',
        'wget',
        '-qO-',
        '--header',
        'Host: api.internal:3000',
        ...values.flatMap((value, index) => ['--header', `${names[index]}: ${value}`]),
        `http://${INTERNAL_ROUTER.forNode}/`,
      );
    for (const trustedProxies of [[], ['198.51.100.0/24']]) {
      await router.serve([routeOf('api', api)], { trustedProxies });
      assert.match(await seen(), /^127\.[\d.]+ http api.internal:3000 3000$/);
      assert.equal(await seen('2001:db8::7', 'https', 'shop.test'), '2001:db8::7 https shop.test 443');
      assert.equal(await seen('192.0.2.1', 'http', 'shop.test:8080'), '192.0.2.1 http shop.test:8080 8080');
      // Most proxies append what they see themselves.
      assert.equal(
        await seen('192.0.2.1, 172.17.0.1', 'https,http', 'shop.test, front.internal', '443,80', 'for=192.0.2.1'),
        '192.0.2.1 https shop.test 443 for=192.0.2.1',
      );
      const headers = Object.fromEntries(names.map((name) => [name, '127.0.0.1']));
      assert.equal((await router.visit('api.test', { headers })).text, `${INTERNET} http api.test 80`);
    }
  });

  it('passes 32 KB of headers in both directions', async (t) => {
    const router = await startRouter(t);
    const large = 'Xy7_'.repeat(8_192);
    const shop = await startProcesses(t, 1, ({ headers }, reply) =>
      reply.writeHead(200, { large: headers.cookie }).end(),
    );
    await router.serve([routeOf('shop', shop, { stickySessions: true })], { tls: tlsFor('www.shop.test') });
    for (const method of ['GET', 'POST'])
      assert.ok((await router.visit('shop.test', { method, headers: { cookie: large } })).headers['large'] === large);
    const stream = router.connectHttp2('www.shop.test').request({ ':authority': 'www.shop.test', cookie: large });
    assert.ok((await once(stream.resume(), 'response'))[0].large === large);
  });
});

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { constants, type ClientHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { PORTS } from '../../../src/protocol';
import { HAPROXY_CONFIG } from '../../../src/agent/router/haproxyConfig';
import { routerAnswers } from '../../../src/agent/upkeep/turn';
import { repeatedly, routeOf, soon, startProcesses, startRouter, tlsFor, type Process, type TestRouter } from './lab';
import { startFront } from './localFront';
import { UPGRADE } from './webSocket';

const POST = { method: 'POST' };
const ignore = (): void => undefined;
const requestsOf = (processes: readonly Process[]): IncomingMessage[] => processes.flatMap(({ requests }) => requests);
const statusesOf = (pages: readonly { status: number | undefined }[]) => [
  ...new Set(pages.map(({ status }) => status)),
];

/** Leaves idle connections to all processes. */
async function keepBusy(router: TestRouter): Promise<void> {
  for (let round = 0; round < 10; round++)
    assert.deepEqual(statusesOf(await repeatedly(30, () => router.visit('shop.test'))), [200]);
}

describe("A router's connections to processes", () => {
  it('are reused for the GETs of a busy app, and never for a POST', async (t) => {
    const router = await startRouter(t);
    const shop = await startProcesses(t, 3);
    await router.serve([routeOf('shop', [])]);
    assert.equal((await router.visit('shop.test')).text, 'The app has no running process.\n');
    await router.serve([routeOf('shop', shop)]);
    const countConnections = (): number => new Set(requestsOf(shop).map(({ socket }) => socket)).size;
    await keepBusy(router);
    assert.deepEqual(
      shop.map(({ requests }) => requests.length),
      [100, 100, 100],
    );
    assert.equal(requestsOf(shop)[0]?.headers.connection, 'close');
    const before = countConnections();
    assert.ok(before < 150, `${before} connections`);
    for (let count = 0; count < 30; count++) await router.visit('shop.test', POST);
    assert.equal(countConnections(), before + 30);
  });

  it('are also reused when the load shifts from one process to another', async (t) => {
    const waiting: ServerResponse[] = [];
    const shop = await startProcesses(t, 3, (_, reply) => {
      if (waiting.push(reply) === 30) for (const each of waiting.splice(0)) each.end();
    });
    const router = await startRouter(t);
    await router.serve([routeOf('shop', shop, { stickySessions: true })]);
    for (let round = 0; round < 30; round++) {
      const headers = { cookie: `deis-process=${shop[round % 3]?.server.id}` };
      await repeatedly(30, () => router.visit('shop.test', { headers }));
    }
    const { size } = new Set(requestsOf(shop).map(({ socket }) => socket));
    assert.ok(size < 350, `${size} connections for 900 requests`);
  });

  for (const fault of ['lose power', 'crash'])
    it(`lose no GET and no POST when two of three ${fault}`, async (t) => {
      const router = await startRouter(t);
      const shop = await startProcesses(t, 3);
      await router.serve([routeOf('shop', shop)]);
      await keepBusy(router);
      const ports = shop.slice(1).map(({ server }) => server.port);
      if (fault === 'crash') for (const process of shop.slice(1)) process.crash();
      else await router.run('iptables', ...`-A INPUT -p tcp -m multiport --sports ${ports.join()} -j DROP`.split(' '));
      const start = performance.now();
      const pages = await repeatedly(60, (index) => router.visit('shop.test', index % 2 === 0 ? {} : POST));
      const ms = performance.now() - start;
      t.diagnostic(`The slowest took ${ms.toFixed(0)} ms.`);
      assert.deepEqual(statusesOf(pages), [200]);
      assert.ok(ms < 10_000);
    });

  it('carry a GET that crashes its process to one more, and a POST to none', async (t) => {
    const router = await startRouter(t);
    const shop = await startProcesses(t, 5, ({ url }, reply, process) =>
      url === '/crash' ? process.crash() : reply.end(),
    );
    await router.serve([routeOf('shop', shop)]);
    for (const [options, left] of [
      [{}, 3],
      [POST, 2],
    ] as const) {
      await keepBusy(router);
      assert.equal((await router.visit('shop.test/crash', options)).status, 502);
      assert.equal(shop.filter(({ listener }) => listener.listening).length, left);
    }
  });

  it('avoid a process that is down, and still repeat a GET once', async (t) => {
    const router = await startRouter(t);
    const shop = await startProcesses(t, 4, ({ url, socket }, reply) =>
      url === '/drop' ? socket.destroy() : reply.writeHead(url === '/own' ? 502 : 200).end(),
    );
    shop[0]?.crash();
    await router.serve([routeOf('shop', shop)]);
    await soon(() => assert.match(router.log(), /is DOWN/));
    await keepBusy(router);
    for (const [path, tries] of [
      ['/drop', 2],
      ['/own', 1],
    ] as const) {
      assert.deepEqual(statusesOf(await repeatedly(4, () => router.visit(`shop.test${path}`))), [502]);
      assert.equal(requestsOf(shop).filter(({ url }) => url === path).length, 4 * tries);
    }
  });

  it('wait for an app that is slow to answer or to read an upload', async (t) => {
    const router = await startRouter(t);
    const shop = await startProcesses(t, 1, (request, reply) =>
      setTimeout(async () => reply.end(`${(await buffer(request)).length}`), 6_000),
    );
    await router.serve([routeOf('shop', shop)]);
    const pages = await Promise.all([router.visit('shop.test'), router.visit('shop.test', POST, Buffer.alloc(2e7))]);
    assert.deepEqual([...pages.map(({ text }) => text), requestsOf(shop).length], ['0', '20000000', 2]);
  });
});

describe('A router with hanging apps', () => {
  async function setUp(t: TestContext) {
    const router = await startRouter(t);
    const shop = await startProcesses(t, 1);
    const hanging = await startProcesses(t, 3, ignore);
    const routes = [routeOf('shop', shop), ...['a', 'b', 'c', 'd'].map((app) => routeOf(app, hanging))];
    await router.serve(routes, { tls: tlsFor('www.a.test') });
    /** Opens requests until `count` hang or have been refused. Gives the number that hang. */
    const fill = async (count: number, send: () => NodeJS.EventEmitter): Promise<number> => {
      const before = requestsOf(hanging).length;
      let refused = 0;
      for (let sent = 100; sent <= count; sent += 100) {
        for (let index = 0; index < 100; index++)
          send()
            .on('error', ignore)
            .on('response', () => refused++);
        await soon(() => assert.equal(requestsOf(hanging).length - before + refused, sent));
      }
      return count - refused;
    };
    const checkOthers = async (port = 80): Promise<void> => {
      assert.deepEqual(statusesOf(await repeatedly(20, () => router.visit('shop.test', { port }))), [200]);
      await soon(async () => assert.ok(await routerAnswers(router.address)));
      assert.equal((await router.visit('images', { ...POST, port: PORTS.images })).status, 403);
      const megabytes =
        Number(/RssAnon:\s*(\d+)/.exec(readFileSync(`/proc/${router.worker()}/status`, 'utf8'))?.[1]) / 1024;
      t.diagnostic(`HAProxy has ${megabytes.toFixed(0)} MB.`);
      assert.ok(megabytes < 80);
    };
    const allClosed = () => soon(() => assert.ok(requestsOf(hanging).every(({ socket }) => socket.destroyed)));
    return { router, hanging, fill, checkOthers, allClosed };
  }

  function visitors(router: TestRouter) {
    const requests: { destroy(): unknown }[] = [];
    return {
      to:
        (url: string, options = {}) =>
        () => {
          const request = router.send(url, { headers: { connection: 'keep-alive' }, ...options }).end();
          requests.push(request);
          return request;
        },
      giveUp: () => requests.forEach((request) => request.destroy()),
    };
  }

  it('serves the others, and frees the connections of visitors who give up', async (t) => {
    const { router, hanging, fill, checkOthers, allClosed } = await setUp(t);
    const { to, giveUp } = visitors(router);
    const open = [await fill(3_200, to('a.test')), await fill(300, to('b.test', POST))];
    open.push(await fill(300, to('c.test', UPGRADE)), await fill(300, to('d.test')));
    assert.deepEqual(open, [1_800, 200, 100, 100]);
    await checkOthers();
    giveUp();
    await allClosed();
    assert.equal(await fill(300, to('a.test')), 300);
    assert.equal(requestsOf(hanging).length, 2_500, 'no abandoned GET is repeated');
    giveUp();
  });

  it('counts the streams of HTTP/2, and frees those that are cancelled', async (t) => {
    const { router, fill, checkOthers, allClosed } = await setUp(t);
    const sessions = Array.from({ length: 25 }, () => router.connectHttp2('www.a.test'));
    const streams: ClientHttp2Stream[] = [];
    const send = () => {
      const stream = sessions[streams.length % sessions.length]?.request({ ':authority': 'www.a.test' });
      assert.ok(stream);
      streams.push(stream);
      return stream;
    };
    assert.equal(await fill(2_000, send), 1_800);
    await checkOthers();
    for (const session of sessions.slice(10)) session.destroy();
    for (const stream of streams) stream.close(constants.NGHTTP2_CANCEL);
    await allClosed();
  });

  it('counts WebSockets while they are open', async (t) => {
    const { router, hanging, fill, checkOthers } = await setUp(t);
    for (const { listener, requests } of hanging)
      listener.on('upgrade', (request: IncomingMessage) => {
        requests.push(request);
        request.socket.pipe(request.socket);
        request.socket.on('error', ignore).write('HTTP/1.1 101 OK\r\nconnection: upgrade\r\nupgrade: chat\r\n\r\n');
      });
    const sockets: Socket[] = [];
    const giveUp = (): void => sockets.forEach((socket) => socket.destroy());
    const headers = { connection: 'upgrade', upgrade: 'chat' };
    const send = () =>
      router
        .send('a.test', { headers })
        .end()
        .on('upgrade', (_, socket) => sockets.push(socket.on('error', ignore).unref()));
    assert.equal(await fill(1_900, send), 1_800);
    await checkOthers();
    giveUp();
    await soon(async () => assert.equal(await fill(100, send), 100));
    giveUp();
  });

  it('serves the others behind the front of a local cluster too', async (t) => {
    const { router, fill, checkOthers, allClosed } = await setUp(t);
    const port = 8080;
    await startFront(router, ['127.0.0.1:80']);
    await soon(async () =>
      assert.equal((await router.visit('shop.test', { port, headers: { cookie: 'c'.repeat(32_700) } })).status, 200),
    );
    const { to, giveUp } = visitors(router);
    assert.equal(await fill(3_200, to('a.test', { port })), 1_800);
    await checkOthers(port);
    giveUp();
    await allClosed();
  });
});

it('A router keeps no configuration that HAProxy refuses', async (t) => {
  const router = await startRouter(t);
  const shop = await startProcesses(t, 1);
  const routes = [routeOf('shop', shop)];
  await router.serve(routes);
  const refused = { domain: 'test', routes, trustedProxies: ['192.0.2.0/99'], tls: tlsFor('[') };
  await assert.rejects(router.router.serve(refused), /HAProxy refused/);
  await router.run('haproxy', '-c', '-f', HAPROXY_CONFIG);
  assert.equal((await router.visit('shop.test')).status, 200);
  await router.serve([routeOf('blog', shop)]);
  assert.equal((await router.visit('blog.test')).status, 200);
});

it("No cache may store the router's own errors, and the app's errors keep their headers", async (t) => {
  const router = await startRouter(t);
  const shop = await startProcesses(t, 2, ({ url, socket }, reply) =>
    url === '/drop' ? socket.destroy() : reply.writeHead(502).end(),
  );
  await router.serve([routeOf('shop', shop), routeOf('empty', [])]);
  for (const method of ['GET', 'POST'])
    for (const [url, expected] of Object.entries({
      'nobody.test': [404, 'no-store'],
      'empty.test': [503, 'no-store'],
      'shop.test/drop': [502, 'no-store'],
      'shop.test/own': [502, undefined],
    })) {
      const { status, headers } = await router.visit(url, { method });
      assert.deepEqual([status, headers['cache-control']], expected, `${method} ${url}`);
    }
});

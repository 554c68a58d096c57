import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import * as http from 'node:http';
import type { ClientHttp2Session } from 'node:http2';
import * as https from 'node:https';
import { buffer, text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { MAX_CONNECTIONS } from '../../../src/core/defaults/router';
import { HAPROXY_CONFIG } from '../../../src/agent/router/haproxyConfig';
import type { Route } from '../../../src/agent/router/routes';
import { SECOND } from '../../../src/core/model/measures';
import { INTERNET } from '../rig/stage';
import { buildFastClock, skipTo } from './fastClock';
import { repeatedly, routeOf, soon, startProcesses, startRouter, tlsFor, type TestRouter } from './lab';

const HOST = 'www.shop.test';
const tls = tlsFor(HOST);

async function ask(session: ClientHttp2Session): Promise<unknown> {
  const [headers] = await once(session.request({ ':authority': HOST }).resume(), 'response');
  return headers[':status'];
}

/** Opens an HTTP/1.1 connection, and gives a function that sends a request over it. */
async function openConnection(t: TestContext, { address }: TestRouter, client: typeof http | typeof https) {
  const host = client === https ? HOST : 'shop.test';
  const agent = new client.Agent({ keepAlive: true });
  t.after(() => agent.destroy());
  const send = async (method: string, headers = {}) => {
    const options = { host: address, agent, method, headers: { host, ...headers }, rejectUnauthorized: false };
    const request = client.request(options).end(method === 'POST' ? 'order' : undefined);
    const [reply] = (await once(request, 'response')) as [http.IncomingMessage];
    return { status: reply.statusCode, text: await text(reply), isReused: request.reusedSocket };
  };
  assert.equal((await send('GET')).status, 200);
  return async (method: string, headers = {}) => {
    const { isReused, ...page } = await send(method, headers);
    assert.ok(isReused);
    return page;
  };
}

describe("A router's idle connections", { timeout: 300_000 }, () => {
  it('stay open for a click after 50 seconds, but not indefinitely', async (t) => {
    const router = await startRouter(t, await buildFastClock());
    await router.serve([routeOf('shop', await startProcesses(t, 1))], { tls });
    const session = router.connectHttp2(HOST);
    await ask(session);
    await skipTo(router.root, 50 * SECOND);
    assert.equal(await ask(session), 200);
    await Promise.all([once(session, 'close'), skipTo(router.root, 180 * SECOND)]);
  });

  for (const [name, client] of Object.entries({ http, https }))
    it(`follow each change after any number of reloads, over ${name}`, async (t) => {
      const router = await startRouter(t);
      const shop = routeOf('shop', await startProcesses(t, 1));
      const changes: [Route, number][] = [
        [{ ...shop, gate: { password: { text: 'abcde-fghjk-mnpqr-stuvw', open: [] } } }, 401],
        [{ ...shop, gate: { maintenance: { since: 0, key: 'bcdef-ghjkm-npqrs-tuvwx' } } }, 503],
        [{ ...routeOf('shop', [], { isPrivate: true }), servers: shop.servers, hosts: [] }, 404],
      ];
      for (const [changed, status] of changes) {
        await router.serve([shop], { tls });
        const get = await openConnection(t, router, client);
        const post = await openConnection(t, router, client);
        for (const route of [shop, changed]) await router.serve([route, routeOf('blog', [])], { tls });
        await router.serve([changed], { tls });
        assert.deepEqual([(await get('GET')).status, (await post('POST')).status], [status, status]);
      }
    });

  it("reach the sticky process of a later release, with the visitor's address, and count once", async (t) => {
    const router = await startRouter(t);
    let counted = 0;
    router.router.onCounts = (_, { requests }) => (counted += requests);
    const old = await startProcesses(t, 1);
    await router.serve([routeOf('shop', old, { stickySessions: true })], { tls });
    const overHttp = await openConnection(t, router, http);
    const overHttps = await openConnection(t, router, https);
    const next = await startProcesses(t, 3, async (request, reply, { server }) => {
      const { 'x-forwarded-for': from, 'x-forwarded-proto': scheme } = request.headers;
      reply.end([server.id, from, scheme, await text(request)].join(' ').trim());
    });
    await router.serve([routeOf('shop', next, { stickySessions: true }), routeOf('blog', [])], { tls });
    old[0]?.crash();
    const id = next[2]?.server.id;
    const headers = { cookie: `deis-process=${id}`, 'x-forwarded-for': '192.0.2.1' };
    assert.equal((await overHttp('GET', headers)).text, `${id} ${INTERNET} http`);
    assert.equal((await overHttps('POST', headers)).text, `${id} ${INTERNET} https order`);
    await router.router.readCounters();
    assert.equal(counted, 4);
  });

  it('make room for new visitors before the router is full', async (t) => {
    const router = await startRouter(t);
    const routes = [routeOf('shop', await startProcesses(t, 1))];
    await router.serve(routes, { tls });
    const session = router.connectHttp2(HOST);
    const agents: http.Agent[] = [];
    t.after(() => agents.forEach((agent) => agent.destroy()));
    const workers = new Set([router.worker()]);
    await ask(session);
    // The crowd comes without TLS, so that it is there long before its first connection expires.
    while (agents.length * 100 <= MAX_CONNECTIONS) {
      const agent = new http.Agent({ keepAlive: true });
      agents.push(agent);
      const pages = await repeatedly(100, () => router.visit('shop.test', { agent }));
      assert.ok(pages.every(({ status }) => status === 200));
      // The agent does this every second.
      await router.serve(routes, { tls });
      workers.add(router.worker());
    }
    assert.ok(session.closed || session.destroyed);
    assert.equal(workers.size, 2);
    assert.match(readFileSync(router.root + HAPROXY_CONFIG, 'utf8'), /http-keep-alive 8s/);
  });
});

it('A router lets an upload over HTTP/2 send a megabyte in one round trip', async (t) => {
  const router = await startRouter(t);
  const shop = await startProcesses(t, 1, async (request, reply) => reply.end(`${(await buffer(request)).length}`));
  await router.serve([routeOf('shop', shop)], { tls });
  const session = router.connectHttp2(HOST);
  await soon(() => assert.equal(session.remoteSettings.initialWindowSize, 2 ** 20));
  const upload = session.request({ ':authority': HOST, ':method': 'POST' });
  assert.equal(await text(upload.end(Buffer.alloc(5e6))), '5000000');
});

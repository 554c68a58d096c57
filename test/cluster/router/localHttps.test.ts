import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { FORWARDED_BY_FRONT } from '../../../src/core/model/apps/https';
import { FRONT_PORT as port } from '../../../src/providers/local/frontConfig';
import { repeatedly, routeOf, soon, startProcesses, startRouter } from './lab';
import { startFront } from './localFront';
import { echoWebSockets, sendOverWebSocket, UPGRADE } from './webSocket';

const host = `shop.localhost:${port}`;
const FORGED = { forwarded: FORWARDED_BY_FRONT, 'x-forwarded-proto': 'https' };

async function setUp(t: TestContext, otherNodes: readonly string[] = []) {
  const router = await startRouter(t);
  const shop = await startProcesses(t, 1, ({ headers }, reply) =>
    reply.end(`${headers['x-forwarded-proto']} ${headers['x-forwarded-port']}${headers.forwarded ?? ''}`),
  );
  echoWebSockets(shop);
  const routes = [routeOf('shop', shop)];
  await router.serve(routes, { hasFront: true });
  const ca = await startFront(router, ['127.0.0.1:80', ...otherNodes]);
  const send = ({ headers, ...options }: RequestOptions = {}) =>
    request({ host: router.address, port, ca, agent: false, headers: { host, ...headers }, ...options });
  const visit = async (options?: RequestOptions): Promise<string> =>
    await text(((await once(send(options).end(), 'response')) as [IncomingMessage])[0]);
  await soon(visit);
  return { router, routes, send, visit };
}

describe('The port of a local cluster', { timeout: 120_000 }, () => {
  it('serves HTTP and HTTPS, and tells the app which one the visitor uses', async (t) => {
    const { router, routes, visit } = await setUp(t);
    assert.equal(await visit(), `https ${port}`);
    assert.equal((await router.visit(host, { port, headers: FORGED })).text, `http ${port}`);
    // The router of any other cluster believes no such header.
    await router.serve(routes);
    assert.equal((await router.visit(host, { headers: FORGED })).text, `http ${port}`);
  });

  it('passes WebSockets over both', async (t) => {
    const { router, send } = await setUp(t);
    assert.equal(await sendOverWebSocket(send(UPGRADE), 'secure'), 'secure');
    assert.equal(await sendOverWebSocket(router.send(host, { ...UPGRADE, port }), 'plain'), 'plain');
  });

  it('has certificates that are valid only under localhost, even for a client that trusts their authority', async (t) => {
    const { visit } = await setUp(t);
    for (const servername of ['localhost', 'www.shop.localhost', `${'a'.repeat(40)}.localhost`])
      await assert.doesNotReject(visit({ servername }));
    for (const servername of ['shop.test', 'notlocalhost'])
      await assert.rejects(visit({ servername }), /permitted subtree violation/);
  });

  it('loses no request over HTTPS at a node that dies', async (t) => {
    const [node = assert.fail()] = await startProcesses(t, 1, ({ url }, reply, process) =>
      url === '/last' ? process.crash() : reply.end(),
    );
    const { visit } = await setUp(t, [`${node.server.address}:${node.server.port}`]);
    for (const method of ['GET', 'POST'])
      assert.deepEqual([...new Set(await repeatedly(10, () => visit({ method, path: '/last' })))], [`https ${port}`]);
    assert.equal(node.listener.listening, false);
  });
});

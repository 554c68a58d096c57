import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { createHostRelay } from '../../../src/ui/apps/hostRelay';

it('The relay for a browser that cannot use APP.localhost', async (story) => {
  async function listen(server: Server): Promise<number> {
    story.after(() => server.close().closeAllConnections());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }
  const router = createServer((asked, reply) => {
    const { host = '', origin = '', scheme = 'http' } = asked.headers;
    asked.pipe(reply.writeHead(303, { location: `${scheme}://${host}/done?a=1`, 'x-seen': `${host} ${origin}` }));
  }).on('upgrade', ({ headers: { host = '' } }, socket) => {
    socket.write(`HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nX-Seen: ${host}\r\n\r\n`);
    socket.pipe(socket);
  });
  const app = new URL(`http://shop.localhost:${await listen(router)}`);
  const port = await listen(createHostRelay(app, (name) => name === '127.0.0.1'));
  const relay = { host: '127.0.0.1', port, agent: false };
  const post = async (headers = {}) =>
    (await once(request({ ...relay, method: 'POST', headers }).end('form'), 'response'))[0] as IncomingMessage;

  await story.test("sends a form under the app's name, and keeps its redirect at the relay", async () => {
    const reply = await post({ origin: `http://127.0.0.1:${port}` });
    assert.deepEqual(
      [reply.headers['x-seen'], reply.headers.location, await text(reply)],
      [`${app.host} ${app.origin}`, '/done?a=1', 'form'],
    );
  });

  await story.test('lets a redirect to HTTPS leave the relay', async () => {
    assert.equal((await post({ scheme: 'https' })).resume().headers.location, `https://${app.host}/done?a=1`);
  });

  await story.test('does not vouch for another site', async () => {
    assert.equal(
      (await post({ origin: 'http://other.example' })).resume().headers['x-seen'],
      `${app.host} http://other.example`,
    );
    assert.equal((await post({ host: 'other.example' })).resume().statusCode, 403);
  });

  await story.test('passes a WebSocket', async () => {
    const asked = request({ ...relay, headers: { connection: 'Upgrade', upgrade: 'websocket' } }).end();
    const [reply, socket] = (await once(asked, 'upgrade')) as [IncomingMessage, Socket];
    assert.deepEqual([reply.headers['x-seen'], await text(socket.end('ping'))], [app.host, 'ping']);
  });

  await story.test('answers 502 when the cluster is off', async () => {
    router.close();
    assert.equal((await post()).resume().statusCode, 502);
  });
});

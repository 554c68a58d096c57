import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { Readable, type Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { context } from '../../rig/window';
import { deploy, folderOf, visit } from '../apps';
import { withOneProcess, type AppsCluster } from '../cluster';

/** It echoes after an upgrade. It sends the next event only when the last has been confirmed, so no later one can push it out. */
const SERVER = `let stream;
require('http').createServer((request, reply) => {
  if (request.url === '/events') stream = reply.writeHead(200, { 'content-type': 'text/event-stream' });
  else reply.end();
  stream?.write('data: ' + Date.now() + '\\n\\n');
}).on('upgrade', (_, socket) => {
  socket.write('HTTP/1.1 101 OK\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\\r\\n\\r\\n');
  socket.on('error', console.error).pipe(socket);
}).listen(80);`;

export async function testConnections(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, apps } = cluster;
  const files = { Dockerfile: 'FROM node:20\nCOPY a.js /\nEXPOSE 80\nCMD ["node", "/a.js"]\n', 'a.js': SERVER };
  const { address } = await deploy(cluster, 'events', withOneProcess(folderOf(files)));
  const { port, host } = new URL(address);
  const ask = (path: string, headers = {}) =>
    get({ host: '127.0.0.1', port, path, headers: { host, ...headers }, agent: false });

  await t.test('a WebSocket survives a reload of its router', async () => {
    const upgrade = ask('/', {
      connection: 'Upgrade',
      upgrade: 'websocket',
      'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
    });
    upgrade.on('response', (reply) =>
      upgrade.emit('error', new Error(`No upgrade: ${reply.resume().statusCode ?? 0}`)),
    );
    const [, socket] = (await once(upgrade, 'upgrade')) as [unknown, Duplex];
    t.after(() => socket.destroy());
    await apps.addDomain(id, 'events', 'events.test', context);
    assert.equal(await visit(address, 'events.test'), '200 ');
    socket.write('still here');
    assert.equal(await text(Readable.from(socket).take(1)), 'still here');
  });

  await t.test('a streamed event is passed on at once', async () => {
    const [reply] = (await once(ask('/events'), 'response')) as [IncomingMessage];
    const delays: number[] = [];
    for await (const event of reply) {
      if (delays.push(Date.now() - Number(/\d+/.exec(String(event)))) === 20) break;
      await visit(address);
    }

    t.diagnostic(`Delays in ms: ${delays.join(', ')}`);
    // The kernel would hold each for 200 ms. A busy machine delays some, but not all.
    assert.ok(Math.min(...delays.slice(1)) < 150);
  });
}

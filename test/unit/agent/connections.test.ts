import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { answersOk } from '../../../src/agent/system/http';

describe("An agent's probes", () => {
  it('share a connection, replace a stale one, and notice a server that hangs', async (t) => {
    const sockets: Socket[] = [];
    const server = createServer(({ url, socket }, reply) => {
      if (url === '/stale' && socket === sockets[0]) socket.destroy();
      else if (url !== '/hang') reply.end();
    });
    t.after(() => server.close().closeAllConnections());
    await once(server.on('connection', (socket) => sockets.push(socket)).listen(0, '127.0.0.1'), 'listening');
    const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    const probe = (path: string, idleMs = 30_000) => answersOk(target, path, { idleMs }).finally(setImmediate);
    for (let count = 0; count < 20; count++) assert.ok(await probe('/'));
    assert.equal(sockets.length, 1);
    assert.deepEqual([await probe('/stale'), await probe('/'), await probe('/hang', 20)], [true, true, false]);
  });
});

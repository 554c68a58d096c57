import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { it } from 'node:test';
import { open } from '../../../src/agent/system/http';

it(
  'A reply waits for a reader that pauses, but not for a server that has fallen silent',
  { timeout: 20_000 },
  async (t) => {
    const size = 2 ** 20;
    const server = createServer((_, reply) => reply.write(Buffer.alloc(size))).listen(0, '127.0.0.1');
    t.after(() => server.close().closeAllConnections());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const reply = await open({ host: '127.0.0.1', port }, '/', { idleMs: 500, waitsForReader: true });
    await once(reply, 'timeout');
    await once(reply, 'timeout');
    let read = 0;
    await assert.rejects(async () => {
      for await (const chunk of reply) read += (chunk as Buffer).length;
    });
    assert.equal(read, size);
  },
);

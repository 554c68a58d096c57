import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { encode } from '../../../src/agent/redis/client';
import { serveTerm } from '../../../src/agent/redis/relay';
import { freePort } from '../../freePort';

const HOST = '127.0.0.1';
const bulk = (text: string): string => encode([text]).slice('*1\r\n'.length);
const GREETING = `+OK\r\n+OK\r\n${bulk('role:master\r\nmaster_repl_offset:7')}${encode(['primaryauth', '3-a'])}${encode(['min-replicas-to-write', 2])}`;

/** A relay with one client, in front of a server whose barriers the test answers. */
async function startRelay(test: TestContext) {
  const barriers: string[] = [];
  const events = new EventEmitter();
  const server = createServer().listen(0, HOST);
  await once(server, 'listening');
  const accept = async () => ((await once(server, 'connection'))[0] as Socket).on('error', () => undefined);
  const port = await freePort();
  const login = { host: HOST, port: (server.address() as AddressInfo).port, user: 'agent', password: 'a' };
  const ended = serveTerm({ server: login, port }, () => events.emit('open')).catch((error: unknown) => error);
  const own = await accept();
  test.after(() => {
    own.destroy();
    server.close();
  });
  own.on('data', (request: Buffer) => {
    if (request.includes('AUTH')) own.write(GREETING);
    else events.emit('barrier', barriers.push(String(request)));
  });
  const begun = async (): Promise<string> => {
    if (barriers.length === 0) await once(events, 'barrier');
    return barriers.shift() ?? '';
  };
  const confirm = (replicas: number): void => void own.write(`${bulk('1')}:${replicas}\r\n`);
  assert.match(await begun(), /3:8\r\n[^]*WAIT\r\n\$1\r\n2\r\n/);
  confirm(2);
  await once(events, 'open');

  const client = connect({ host: HOST, port }).on('error', () => undefined);
  const upstream = await accept();
  const all = async (): Promise<string> => Buffer.concat(await client.toArray()).toString();
  return { client, upstream, own, port, begun, confirm, all, ended };
}

describe('The relay of a Redis', () => {
  it('passes on only the replies that had arrived before a barrier which a majority has confirmed', async (test) => {
    const { client, upstream, port, begun, confirm, all, ended } = await startRelay(test);
    client.write('request');
    assert.equal(String((await once(upstream, 'data'))[0]), 'request');
    upstream.write('first');
    await begun();
    await new Promise((resolve) => upstream.write('second', resolve));
    confirm(2);
    await begun();
    confirm(1);
    assert.equal(await all(), 'first');
    assert.match(String(await ended), /Fewer than 2 replicas/);
    await assert.rejects(once(connect({ host: HOST, port }), 'connect'), /ECONNREFUSED/);
  });

  it('keeps its clients while a script keeps the server busy, and holds their replies until it has ended', async (test) => {
    const { upstream, own, begun, confirm, all } = await startRelay(test);
    const busy = '-BUSY Valkey is busy running a script.\r\n';
    upstream.end('reply');
    await begun();
    own.write(busy + busy);
    assert.match(await begun(), /INFO/);
    own.write(busy);
    await begun();
    own.write(bulk('master_repl_offset:90'));
    assert.match(await begun(), /3:91\r\n/);
    confirm(2);
    void (async () => {
      while (await begun()) confirm(2);
    })();
    assert.equal(await all(), 'reply');
  });

  it('passes on every byte unchanged in both directions', async (test) => {
    const { client, upstream, begun, confirm } = await startRelay(test);
    const bytes = Buffer.from(Array.from({ length: 2 ** 20 }, (_, index) => index % 257));
    upstream.pipe(upstream);
    client.end(bytes);
    void (async () => {
      while (await begun()) confirm(2);
    })();
    assert.ok(Buffer.concat(await client.toArray()).equals(bytes));
  });

  it('drops the held replies when its server enters another term', async (test) => {
    const { upstream, own, begun, all } = await startRelay(test);
    upstream.write('held');
    await begun();
    own.destroy();
    assert.equal(await all(), '');
  });

  it('takes a large reply in parts, and delivers all of it before it closes', async (test) => {
    const { client, upstream, begun, confirm, all } = await startRelay(test);
    const reply = 'abcdefg'.repeat(2 ** 20);
    client.end('last request');
    upstream.end(reply);
    let barriers = 0;
    void (async () => {
      for (; await begun(); barriers++) confirm(2);
    })();
    assert.ok((await all()) === reply);
    assert.ok(barriers >= reply.length / (2 ** 18 + 2 ** 14), `${barriers} barriers`);
  });
});

import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { PassThrough, type Duplex } from 'node:stream';
import { afterEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { GateConnection, type Behind } from '../../../src/network/gateConnection';
import { Gates } from '../../../src/network/gates';

/** How long nothing must come where silence is expected. */
const SILENCE_MS = 50;
/** Ends a test whose text never comes. */
const MAX_WAIT_MS = 60_000;

describe('a droplet’s public port on loopback', () => {
  let verdict: 'open' | 'mute' | 'refused' = 'open';
  let served: Duplex[] = [];
  let isHung = false;
  let breaksAfter: number | undefined;
  let hangsAfter: number | undefined;
  let isClosed = false;
  const gates = new Gates({
    probe: () => verdict,
    holderOf: (id) => id,
    touch: () => undefined,
    settle: () => undefined,
    isStalled: () => isHung,
    breaksAfter: () => breaksAfter,
    hangsAfter: () => hangsAfter,
    isClosed: (_id, port) => isClosed && port === 22,
    deliver: (_id, _port, stream) => {
      served.push(stream);
      news.emit('news');
      stream.on('data', (chunk: Buffer) => stream.write(`echo ${String(chunk)}`));
      stream.on('end', () => stream.end('bye'));
    },
  });
  /** What each client has received and `hear` has not returned yet; the end and errors are part of it. */
  const heard = new Map<Socket, string>();
  const news = new EventEmitter();
  afterEach(() => {
    for (const client of heard.keys()) client.destroy();
    heard.clear();
    gates.dispose();
    verdict = 'open';
    [isHung, isClosed] = [false, false];
    [breaksAfter, hangsAfter] = [undefined, undefined];
    served = [];
  });

  function open(port = 0): Socket {
    const client = connect(port, '127.0.0.1');
    heard.set(client, '');
    const add = (text: string): void => {
      heard.set(client, `${heard.get(client) ?? ''}${text}`);
      news.emit('news');
    };
    client.on('data', (chunk) => add(String(chunk)));
    client.on('end', () => add('<end>'));
    client.on('error', (error) => add(`<${'code' in error ? String(error.code) : error.message}>`));
    return client;
  }
  async function dial(port = '22'): Promise<Socket> {
    const client = open((await gates.portsOf(7))[port]);
    await once(client, 'connect');
    return client;
  }
  async function until(holds: () => boolean, otherwise: () => string): Promise<void> {
    const signal = AbortSignal.timeout(MAX_WAIT_MS);
    while (!holds()) await once(news, 'news', { signal }).catch(() => assert.fail(otherwise()));
  }
  /** Waits until the client has received the text, and takes it. */
  async function hear(client: Socket, wanted: string | RegExp): Promise<void> {
    const text = (): string => heard.get(client) ?? '';
    const holds = (): boolean => (typeof wanted === 'string' ? text().length >= wanted.length : wanted.test(text()));
    await until(holds, () => `${String(wanted)} never came, only "${text()}"`);
    if (typeof wanted === 'string') assert.equal(text(), wanted);
    heard.set(client, '');
  }
  async function hearNothing(client: Socket): Promise<void> {
    await sleep(SILENCE_MS);
    assert.equal(heard.get(client), '');
  }
  const areServed = (count: number): Promise<void> =>
    until(
      () => served.length === count,
      () => `${served.length} of ${count} connections reached the node`,
    );

  it('a droplet’s public port on loopback passes both ways, and the end of either side', async () => {
    const client = await dial();
    client.write('a');
    await hear(client, 'echo a');
    client.end();

    await hear(client, 'bye<end>');
  });

  it('a droplet’s public port on loopback accepts and stays mute while the node does not answer; what was sent goes through when it does', async () => {
    verdict = 'mute';
    const client = await dial();
    client.write('early');
    await hearNothing(client);
    assert.equal(served.length, 0);

    verdict = 'open';
    gates.evaluate();
    await hear(client, 'echo early');
  });

  it('a droplet’s public port on loopback holds back a client that sends a large file to a node that does not answer', () => {
    const socket = Object.assign(new PassThrough(), { setNoDelay: () => undefined, bytesRead: 0 });
    const behind: Behind = {
      probe: () => verdict,
      deliver: (stream) => served.push(stream),
      isStalled: () => false,
      breaksAfter: () => undefined,
      hangsAfter: () => undefined,
      port: 80,
      touch: () => undefined,
      settle: () => undefined,
    };
    verdict = 'mute';
    // It uses no more of a socket than this.
    const connection = new GateConnection(socket as unknown as Socket, behind, () => undefined);
    for (const bytesRead of [1_000_000, 2_000_000]) {
      assert.equal(socket.isPaused(), false);
      socket.bytesRead = bytesRead;
      socket.emit('data', Buffer.alloc(1_000_000));
    }
    assert.equal(socket.isPaused(), true);

    verdict = 'open';
    connection.evaluate();
    assert.equal(served[0]?.readableLength, 1_000_000);
  });

  it('a droplet’s public port on loopback resets where nothing listens', async () => {
    verdict = 'refused';

    // Depending on who is quicker, the client is told while it connects or right after.
    await hear(open((await gates.portsOf(7))['2375']), '<ECONNRESET>');
  });

  it('a droplet’s public port on loopback freezes without a word when the power goes, and resets when the node is back and knows nothing of it', async () => {
    const client = await dial();
    client.write('1');
    await hear(client, 'echo 1');
    verdict = 'mute';
    gates.freeze(7);
    client.write('2');
    await hearNothing(client);
    assert.equal(client.destroyed, false);
    const [node = assert.fail('the node was not reached')] = served;
    if (!node.readableEnded) await once(node, 'end');

    verdict = 'open';
    gates.evaluate();
    await hearNothing(client);
    client.write('3');
    await hear(client, '<ECONNRESET>');
  });

  it('a droplet’s public port on loopback goes on where it was when a node that hung is well again', async () => {
    const client = await dial();
    await areServed(1);
    isHung = true;
    verdict = 'mute';
    gates.evaluate();
    client.write('x');
    await hearNothing(client);

    isHung = false;
    verdict = 'open';
    gates.evaluate();
    await hear(client, 'echo x');
  });

  it('a droplet’s public port on loopback breaks at the byte it was told to', async () => {
    breaksAfter = 7;
    const client = await dial();
    client.write('123456');

    // What is on its way may be overtaken by the reset.
    await hear(client, /^(echo 12)?<(ECONNRESET|end)>$/);
  });

  it('a droplet’s public port on loopback falls silent at the byte it was told to, and says the rest when that is over', async () => {
    hangsAfter = 7;
    const client = await dial();
    client.write('123456');
    await hear(client, 'echo 12');
    await hearNothing(client);
    assert.equal(client.destroyed, false);

    hangsAfter = undefined;
    gates.evaluate();
    await hear(client, '3456');
  });

  it('a droplet’s public port on loopback falls silent also on a connection that was open before', async () => {
    const client = await dial();
    client.write('1');
    await hear(client, 'echo 1');
    hangsAfter = 0;
    gates.evaluate();
    client.write('2');
    await hearNothing(client);
  });

  it('a droplet’s public port on loopback resets the open connections to one port, and leaves those to others', async () => {
    const ssh = await dial('22');
    const web = await dial('80');
    await areServed(2);
    gates.reset(7, 22);

    await hear(ssh, '<ECONNRESET>');
    await hearNothing(web);
  });

  it('a droplet’s public port on loopback refuses a port that is closed on purpose while the node answers, and listens there again', async () => {
    const knock = async (): Promise<string> => {
      const client = open((await gates.portsOf(7))['22']);
      return await new Promise((resolve) => {
        client.once('connect', () => resolve('accepted'));
        client.once('error', (error) => resolve('code' in error ? String(error.code) : error.message));
      });
    };
    const before = await gates.portsOf(7);
    [isClosed, verdict] = [true, 'refused'];
    gates.evaluate();
    assert.equal(await knock(), 'ECONNREFUSED');
    verdict = 'mute';
    gates.evaluate();
    assert.equal(await knock(), 'accepted', 'a node without power refuses nothing');
    [isClosed, verdict] = [false, 'open'];
    gates.evaluate();

    assert.equal(await knock(), 'accepted');
    assert.deepEqual(await gates.portsOf(7), before);
  });

  it('a droplet’s public port on loopback keeps its ports until the droplet is gone, and frees them then', async () => {
    const before = await gates.portsOf(7);
    assert.deepEqual(await gates.portsOf(7), before);
    const client = await dial();
    gates.close(7);

    await hear(client, /<end>|ECONNRESET/);
    await assert.rejects(once(connect(before['22'] ?? 0, '127.0.0.1'), 'connect'), { code: 'ECONNREFUSED' });
  });

  it('a droplet’s public port on loopback carries a megabyte each way without losing a byte', async () => {
    const client = await dial();
    const big = Buffer.alloc(1_000_000, 'x');
    let received = 0;
    client.on('data', (chunk) => (received += String(chunk).replaceAll('echo ', '').length));
    client.end(big);
    await once(client, 'close');

    assert.equal(received, big.length + 'bye'.length);
  });
});

import assert from 'node:assert/strict';
import { once } from 'node:events';
import http from 'node:http';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, it } from 'node:test';
import ssh2, { type ServerChannel } from 'ssh2';
import { SpareChannels } from '../../../../src/adapters/ssh/spareChannels';
import type { Clock } from '../../../../src/core/ports/host';
import type { ExecOptions, HttpRequest, NodeConnection } from '../../../../src/core/ports/nodeConnection';
import { endpointOf, gatewayTo, heldDeadline, makeKey, startSshd, type Behaviour } from './labSshd';

const hostKey = makeKey();
const userKey = makeKey();
/** The default timeout of a request. */
const REQUEST_MS = 15_000;
const get: HttpRequest = { target: { socketPath: '/var/run/fleet.sock' }, method: 'GET', path: '/fleet/v1/machines' };

const onExec = (channel: ServerChannel): void => {
  channel.write('the command');
  channel.exit(0);
  channel.end();
};

async function withNode(
  onForward: Behaviour['onForward'],
  test: (node: NodeConnection) => Promise<void>,
  options: { clock?: Clock } = {},
): Promise<void> {
  const sshd = await startSshd({ hostKeys: [hostKey], userKey, onExec, ...(onForward && { onForward }) });
  const gateway = gatewayTo(sshd.port, options);
  try {
    await test(await gateway.connect(endpointOf([hostKey], userKey)));
  } finally {
    gateway.dispose();
    await sshd.close();
  }
}

/** Answers each connection with `text` once the request's head and body are there, and closes it. */
const answering =
  (text: string, seen: string[] = []): Behaviour['onForward'] =>
  (channel, target) => {
    let request = '';
    channel.on('data', (data: Buffer) => {
      request += data.toString();
      if (request.includes('\r\n\r\n') && (!request.startsWith('PUT') || request.endsWith('}'))) {
        seen.push(`${target} ${request}`);
        channel.end(text);
      }
    });
  };

describe('An HTTP request through a node', () => {
  it('a request to a unix socket returns status, headers and body', async () => {
    const seen: string[] = [];
    const text =
      'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n4\r\n{"a"\r\n3\r\n:1}\r\n0\r\n\r\n';
    await withNode(answering(text, seen), async (node) => {
      const reply = await node.request(get);

      assert.deepEqual([reply.status, reply.headers['content-type'], reply.body], [200, 'application/json', '{"a":1}']);
      assert.match(seen[0] ?? '', /^\/var\/run\/fleet.sock GET \/fleet\/v1\/machines HTTP\/1.1\r\nhost: localhost/i);
    });
  });

  it('a request with a body reaches a port of the node', async () => {
    const seen: string[] = [];
    await withNode(answering('HTTP/1.1 204 No Content\r\n\r\n', seen), async (node) => {
      const body = { contentType: 'application/json', text: '{"desiredState":"größe"}' };
      const reply = await node.request({ target: { port: 2379 }, method: 'PUT', path: '/v2', body });

      assert.deepEqual([reply.status, reply.body], [204, '']);
      assert.match(seen[0] ?? '', /^127.0.0.1:2379 PUT .*content-length: 26\r\n.*größe"}$/is);
    });
  });

  it('a request goes through the node even if http.request is patched for proxies, as in VS Code', async (t) => {
    t.mock.method(http, 'request', () => assert.fail('it would be asked of this computer'));
    await withNode(answering('HTTP/1.1 200 OK\r\n\r\nok'), async (node) => {
      assert.equal((await node.request(get)).body, 'ok');
    });
  });

  it('many requests can run in parallel', async () => {
    await withNode(answering('HTTP/1.1 200 OK\r\n\r\nok'), async (node) => {
      const replies = await Promise.all(Array.from({ length: 40 }, () => node.request(get)));
      assert.ok(replies.every(({ body }) => body === 'ok'));
    });
  });

  it('a request to a missing socket fails and leaves the connection open', async () => {
    await withNode(undefined, async (node) => {
      await assert.rejects(node.request(get), {
        code: 'commandFailed',
        message: /fleet\.sock on deis-1.*nothing answers/,
      });
      assert.equal(node.isOpen, true);
    });
  });

  const broken: [what: string, text: string][] = [
    ['no answer', ''],
    ['half an answer', 'HTTP/1.1 200 OK\r\nContent-Length: 90\r\n\r\n{"machines"'],
    ['something else than HTTP', 'SSH-2.0-OpenSSH_9.2\r\n'],
  ];
  for (const [what, text] of broken) {
    it(`a request with ${what} as its reply rejects with badReply`, async () => {
      await withNode(answering(text), async (node) => {
        await assert.rejects(node.request(get), { code: 'badReply' });
        assert.equal(node.isOpen, true);
      });
    });
  }

  it('an endless reply is cut off', async () => {
    const endless: Behaviour['onForward'] = (channel) => {
      channel.write('HTTP/1.1 200 OK\r\n\r\n');
      const more = (): void => {
        if (channel.writable) {
          channel.write(Buffer.alloc(1 << 20, 'x'), more);
        }
      };
      more();
    };
    await withNode(endless, async (node) => {
      await assert.rejects(node.request(get), { code: 'badReply' });
    });
  });

  it('a request without a reply ends at its deadline or when it is aborted', async () => {
    const clock = heldDeadline(REQUEST_MS);
    await withNode(
      (channel) => channel.on('data', () => clock.pass()),
      async (node) => {
        await assert.rejects(node.request(get), { code: 'timedOut' });
        await assert.rejects(node.request({ ...get, timeoutMs: Infinity, signal: AbortSignal.timeout(20) }), {
          name: 'TimeoutError',
        });
      },
      { clock },
    );
  });
});

describe('Requests that open their channels ahead', () => {
  const ahead: HttpRequest = { ...get, target: { socketPath: '/run/agent.sock', opensAhead: true } };
  const replyWith = (number: number): string =>
    `HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n${String(number).padStart(2)}`;

  /** Each reply has the number of its channel. The channels in `lost` lead to a program that has stopped. */
  function numbering() {
    const channels: ServerChannel[] = [];
    const lost = new Set<ServerChannel>();
    const onForward: Behaviour['onForward'] = (channel) => {
      const number = channels.push(channel);
      channel.once('data', () => channel.end(lost.has(channel) ? '' : replyWith(number)));
    };
    return { channels, lost, onForward };
  }

  it('the second request uses a channel that the first one has opened', async () => {
    const { channels, onForward } = numbering();
    await withNode(onForward, async (node) => {
      await node.request(ahead);
      const opened = channels.length;

      assert.ok(Number((await node.request(ahead)).body) <= opened);
    });
  });

  it('a request works after the program has been restarted', async () => {
    const { channels, onForward } = numbering();
    await withNode(onForward, async (node) => {
      await node.request(ahead);
      const spares = channels.slice(1);
      await Promise.all(spares.map((channel) => once(channel.end(), 'close')));

      assert.ok(Number((await node.request(ahead)).body) > spares.length + 1);
    });
  });

  it('a request works if the news of that restart is still on its way', async () => {
    const { channels, lost, onForward } = numbering();
    await withNode(onForward, async (node) => {
      await node.request(ahead);
      for (const channel of channels) lost.add(channel);

      assert.ok(Number((await node.request(ahead)).body) > lost.size);
    });
  });

  it('a connection that has just ended gets no more channels, so that the request reports its loss', () => {
    assert.doesNotThrow(() => new SpareChannels(new ssh2.Client(), '/run/agent.sock').refill());
  });

  it('a request whose reply has begun is not sent again', async () => {
    const seen: string[] = [];
    await withNode(answering('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf', seen), async (node) => {
      for (const count of [1, 2]) {
        await assert.rejects(node.request(ahead), { code: 'badReply' });
        assert.equal(seen.length, count);
      }
    });
  });
});

describe('A command that only relays to a socket', () => {
  const socketPath = '/run/agent.sock';
  const relaysTo = { socketPath, path: '/job' };

  /** Resolves with what it has printed. */
  async function relay(node: NodeConnection, options: ExecOptions): Promise<string> {
    let printed = '';
    await node.exec(['relay'], { relaysTo, onStdout: (text) => (printed += text), ...options });
    return printed;
  }

  function withSpares(handle: http.RequestListener, test: (node: NodeConnection) => Promise<void>): Promise<void> {
    const server = http.createServer((request, reply) =>
      request.url === '/job' ? handle(request, reply) : reply.end(),
    );
    return withNode(
      (channel) => server.emit('connection', Object.assign(channel, { destroy: () => channel.close() })),
      async (node) => {
        await node.request({ ...get, target: { socketPath, opensAhead: true } });
        await test(node);
      },
    );
  }

  function* endless(): Generator<Buffer> {
    for (;;) yield Buffer.alloc(2 ** 16);
  }

  it('runs if no channel is open yet', () =>
    withNode(undefined, async (node) => assert.equal(await relay(node, {}), 'the command')));

  it('is left out again and again, for a text and for more bytes than a window holds', () =>
    withSpares(
      async (request, reply) => reply.end(`Größe: ${(await buffer(request)).length}`),
      async (node) => {
        for (let count = 0; count < 6; count++) assert.equal(await relay(node, { stdin: 'ä' }), 'Größe: 2');
        assert.equal(await relay(node, { stdinStream: Readable.from([Buffer.alloc(5e6)]) }), 'Größe: 5000000');
      },
    ));

  it('gets a refusal while its input is on the way', () =>
    withSpares(
      (_, reply) => reply.end('refused'),
      async (node) => {
        const stdinStream = Readable.from(endless());
        assert.equal(await relay(node, { stdinStream }).finally(() => stdinStream.destroy()), 'refused');
      },
    ));

  it('fails if the reply breaks off, and is not sent again', async () => {
    let requests = 0;
    await withSpares(
      (request, reply) => reply.write(`${++requests}`, () => request.socket.destroy()),
      (node) => assert.rejects(relay(node, {}), { code: 'badReply' }),
    );
    assert.equal(requests, 1);
  });

  for (const cause of ['is cancelled', 'loses its input'])
    it(`ends the request when it ${cause}`, async () => {
      const cancel = new AbortController();
      const stdinStream = new Readable({ read: () => undefined });
      stdinStream.push('the first part');
      let closed: Promise<unknown> | undefined;
      await withSpares(
        (request, reply) => {
          closed = once(reply, 'close');
          request.on('error', () => undefined).resume();
          if (cause === 'is cancelled') cancel.abort(new Error(cause));
          else stdinStream.destroy(new Error(cause));
        },
        async (node) => {
          await assert.rejects(relay(node, { stdinStream, signal: cancel.signal }), { message: cause });
          await closed;
        },
      );
    });
});

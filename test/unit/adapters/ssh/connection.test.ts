import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ServerChannel } from 'ssh2';
import { createClock } from '../../../../src/adapters/net/clock';
import type { Clock } from '../../../../src/core/ports/host';
import type { NodeConnection, NodeGateway } from '../../../../src/core/ports/nodeConnection';
import {
  endpointOf,
  gatewayTo,
  heldDeadline,
  makeKey,
  startProxy,
  startSshd,
  type Behaviour,
  type LabSshd,
  type Proxy,
} from './labSshd';

const hostKey = makeKey();
const userKey = makeKey();
const endpoint = endpointOf([hostKey], userKey);
/** The default timeouts of a command and of a node's first bytes. */
const EXEC_MS = 30_000;
const GREETING_MS = 10_000;

interface Setup {
  readonly sshd: LabSshd;
  readonly proxy: Proxy;
  readonly gateway: NodeGateway;
  readonly node: NodeConnection;
}

async function withNode(
  behaviour: Partial<Behaviour>,
  test: (setup: Setup) => Promise<void>,
  options: { clock?: Clock; keepaliveMs?: number } = {},
): Promise<void> {
  const sshd = await startSshd({ hostKeys: [hostKey], userKey, ...behaviour });
  const proxy = await startProxy(sshd.port);
  const gateway = gatewayTo(proxy.port, options);
  try {
    await test({ sshd, proxy, gateway, node: await gateway.connect(endpoint) });
  } finally {
    gateway.dispose();
    proxy.close();
    await sshd.close();
  }
}

/** Shortens the deadlines of one length. */
function hasty(ofMs: number, deadlineMs: number): Clock {
  const clock = createClock();
  return { ...clock, deadline: (ms, signal) => clock.deadline(ms === ofMs ? deadlineMs : ms, signal) };
}

function finish(channel: ServerChannel, code: number): void {
  channel.exit(code);
  channel.end();
}

describe('Running a command on a node', () => {
  it('a command receives its arguments and input and returns output, errors and exit code', async () => {
    const lines: string[] = [];
    const onExec: Behaviour['onExec'] = (channel, command) => {
      lines.push(command);
      let input = '';
      channel.on('data', (data: Buffer) => (input += data.toString()));
      channel.on('end', () => {
        channel.write(input.toUpperCase());
        channel.stderr.write('careful');
        finish(channel, 3);
      });
    };
    await withNode({ onExec }, async ({ node }) => {
      const result = await node.exec(['tee', "it's $HOME"], { stdin: 'swap' });

      assert.deepEqual(result, { exitCode: 3, signal: null, stdout: 'SWAP', stderr: 'careful' });
      assert.deepEqual(lines, ["tee 'it'\\''s $HOME'"]);
    });
  });

  it('a killed command returns a signal and no exit code', async () => {
    const onExec: Behaviour['onExec'] = (channel) => {
      channel.exit('KILL');
      channel.end();
    };
    await withNode({ onExec }, async ({ node }) => {
      const { exitCode, signal } = await node.exec(['fleetd']);
      assert.deepEqual([exitCode, signal], [null, 'SIGKILL']);
    });
  });

  it('output that arrives after the exit code is kept', async () => {
    const onExec: Behaviour['onExec'] = (channel) => {
      channel.exit(0);
      channel.write('last words');
      channel.end();
    };
    await withNode({ onExec }, async ({ node }) => {
      assert.equal((await node.exec(['true'])).stdout, 'last words');
    });
  });

  it('streamed output contains whole characters, however the bytes are split', async () => {
    const bytes = Buffer.from('größe 😀 ok');
    const onExec: Behaviour['onExec'] = (channel) => {
      const sendFrom = (index: number): void => {
        if (index === bytes.length) {
          finish(channel, 0);
        } else {
          channel.write(bytes.subarray(index, index + 1), () => setImmediate(() => sendFrom(index + 1)));
        }
      };
      sendFrom(0);
    };
    await withNode({ onExec }, async ({ node }) => {
      const pieces: string[] = [];

      const { stdout } = await node.exec(['journalctl', '-f'], { onStdout: (text) => pieces.push(text) });

      assert.equal(stdout, 'größe 😀 ok');
      assert.equal(pieces.join(''), stdout);
      assert.ok(pieces.length > 5 && pieces.every((piece) => !piece.includes('\uFFFD')));
    });
  });

  it('a command with much output on stderr does not block', async () => {
    const onExec: Behaviour['onExec'] = (channel) => {
      channel.stderr.write(Buffer.alloc(6 << 20, 'e'), () => finish(channel, 0));
    };
    await withNode({ onExec }, async ({ node }) => {
      assert.equal((await node.exec(['noisy'])).exitCode, 0);
    });
  });

  it('a command with endless output is stopped', async () => {
    const onExec: Behaviour['onExec'] = (channel) => {
      const more = (): void => {
        if (channel.writable) {
          channel.write(Buffer.alloc(1 << 20, 'x'), more);
        }
      };
      more();
    };
    await withNode({ onExec }, async ({ node }) => {
      await assert.rejects(node.exec(['yes']), { code: 'commandFailed' });
    });
  });

  it('a command is stopped when it is aborted or times out', async () => {
    const ended: string[] = [];
    const behaviour: Partial<Behaviour> = {
      onExec: (channel) => {
        channel.resume();
        channel.write('working\n');
        channel.on('close', () => ended.push('closed'));
      },
    };
    const clock = heldDeadline(EXEC_MS);
    const test = async ({ node }: Setup): Promise<void> => {
      const controller = new AbortController();
      const following = node.exec(['journalctl', '-f'], {
        timeoutMs: Infinity,
        signal: controller.signal,
        onStdout: () => controller.abort(),
      });
      await assert.rejects(following, { name: 'AbortError' });
      const late = node.exec(['sudo', '/bin/sleep', 'secret'], { onStdout: () => clock.pass() });
      await assert.rejects(late, { code: 'timedOut', message: 'sleep on deis-1 timed out.' });
      while (ended.length < 2) {
        await new Promise((resolve) => setImmediate(resolve));
      }
      assert.deepEqual(ended, ['closed', 'closed']);
    };
    await withNode(behaviour, test, { clock });
  });

  // ssh2 2.0.0 fails here, because it closes a channel only after all input has been sent.
  it('an aborted command is stopped although it has not read its input', async () => {
    let wasClosed = false;
    let first: ServerChannel | undefined;
    const onExec: Behaviour['onExec'] = (channel) => {
      if (first === undefined) {
        first = channel;
        channel.write('working\n');
      } else {
        wasClosed = (first.incoming as { state: string }).state === 'closed';
        finish(channel, 0);
      }
    };
    await withNode({ onExec }, async ({ node }) => {
      const stop = new AbortController();
      const options = { stdin: 'x'.repeat(8_000_000), signal: stop.signal, onStdout: () => stop.abort() };

      await assert.rejects(node.exec(['import'], options), { name: 'AbortError' });
      await node.exec(['true']);

      assert.equal(wasClosed, true);
    });
  });

  it('at most eight commands share a connection, and others wait', async () => {
    let most = 0;
    const open: ServerChannel[] = [];
    const onExec: Behaviour['onExec'] = (channel) => {
      most = Math.max(most, open.push(channel));
      // A ninth one would come within this time.
      if (open.length === 8) setTimeout(() => open.splice(0).forEach((each) => finish(each, 0)), 5);
    };
    await withNode({ onExec }, async ({ node, sshd }) => {
      const results = await Promise.all(Array.from({ length: 32 }, () => node.exec(['true'])));

      assert.ok(results.every(({ exitCode }) => exitCode === 0));
      assert.deepEqual([most, sshd.connections.length], [8, 1]);
    });
  });

  it('a command runs although sshd refuses its session at first, because it still counts closed ones', async () => {
    const answers = ['refuse', 'refuse', 'accept'] as const;
    let requests = 0;
    const behaviour: Partial<Behaviour> = {
      onSessionRequest: () => answers[requests++] ?? 'refuse',
      onExec: (channel) => finish(channel, 0),
    };
    await withNode(behaviour, async ({ node }) => {
      assert.equal((await node.exec(['true'])).exitCode, 0);
      await assert.rejects(node.exec(['true']), { code: 'commandFailed' });
      assert.equal(requests, 3 + 5);
    });
  });

  it('a waiting command can be aborted', async () => {
    await withNode({ onExec: () => undefined }, async ({ node }) => {
      const stop = new AbortController();
      const running = Array.from({ length: 8 }, () =>
        node.exec(['sleep'], { signal: stop.signal }).catch(() => undefined),
      );
      await assert.rejects(node.exec(['true'], { timeoutMs: 20 }), { code: 'timedOut' });
      assert.equal(node.isOpen, true);
      stop.abort();
      await Promise.all(running);
    });
  });

  it('commands do not forward the agent', async () => {
    let asked = 0;
    const behaviour: Partial<Behaviour> = {
      onSession: (session) => session.on('auth-agent', () => (asked += 1)),
      onExec: (channel) => finish(channel, 0),
    };
    await withNode(behaviour, async ({ node }) => {
      await node.exec(['true']);
      assert.equal(asked, 0);
    });
  });
});

describe('An SSH connection', () => {
  it('a lost connection rejects running calls, notifies its listeners and is opened again on next use', async () => {
    await withNode(
      { onExec: (channel, command) => command === 'true' && finish(channel, 0) },
      async ({ node, gateway, proxy, sshd }) => {
        let closedCount = 0;
        node.onClose(() => (closedCount += 1));
        const pending = [node.exec(['sleep']), node.request({ target: { port: 4001 }, method: 'GET', path: '/' })];
        setTimeout(() => proxy.cut(), 20);

        await Promise.all(
          pending.map((one) => assert.rejects(one, ({ code }) => code === 'sshClosed' || code === 'commandFailed')),
        );
        assert.deepEqual([node.isOpen, closedCount], [false, 1]);
        await assert.rejects(node.exec(['true']), { code: 'sshClosed' });
        const again = await gateway.connect(endpoint);
        assert.equal((await again.exec(['true'])).exitCode, 0);
        assert.equal(sshd.connections.length, 2);
      },
    );
  });

  it('the connection to a node without power ends after three unanswered keepalives', async () => {
    await withNode(
      { onExec: () => undefined },
      async ({ node, proxy }) => {
        const pending = node.exec(['sleep'], { timeoutMs: Infinity });
        proxy.mute();
        await assert.rejects(pending, { code: 'sshClosed' });
        assert.equal(node.isOpen, false);
      },
      { keepaliveMs: 15 },
    );
  });

  it('a connection that is silent during a whole call counts as lost, not as slow', async () => {
    await withNode(
      {},
      async ({ node, proxy }) => {
        proxy.mute();
        await assert.rejects(node.exec(['uptime']), { code: 'sshClosed' });
        assert.equal(node.isOpen, false);
      },
      { clock: hasty(EXEC_MS, 150) },
    );
  });

  it('connecting to a node that sends nothing is given up', async () => {
    const sshd = await startSshd({ hostKeys: [hostKey], userKey });
    const proxy = await startProxy(sshd.port);
    proxy.mute();
    const gateway = gatewayTo(proxy.port, { clock: hasty(GREETING_MS, 30) });

    await assert.rejects(gateway.connect(endpoint), { code: 'sshUnreachable', message: /does not answer/ });

    gateway.dispose();
    proxy.close();
    await sshd.close();
  });

  it('a connection that is cut at any byte of the handshake rejects with sshUnreachable', async () => {
    const sshd = await startSshd({ hostKeys: [hostKey], userKey });
    // With Electron's ciphers, the server sends about this much before the login has succeeded.
    for (let bytes = 0; bytes < 1_400; bytes += 97) {
      const proxy = await startProxy(sshd.port);
      proxy.cutAfter(bytes);
      const gateway = gatewayTo(proxy.port);
      await assert.rejects(gateway.connect(endpoint), { code: 'sshUnreachable' }, `after ${bytes} bytes`);
      gateway.dispose();
      proxy.close();
    }
    await sshd.close();
  });

  it('connecting to a closed port rejects with sshUnreachable', async () => {
    await assert.rejects(gatewayTo(1).connect(endpoint), { code: 'sshUnreachable' });
  });
});

describe('The connections of a gateway', () => {
  const onExec: Behaviour['onExec'] = (channel) => finish(channel, 0);

  it('parallel callers share one connection for each node', async () => {
    await withNode({ onExec }, async ({ gateway, sshd, node }) => {
      const others = await Promise.all([1, 2, 3].map(() => gateway.connect(endpoint)));
      others[0]?.dispose();
      others[0]?.dispose();
      assert.equal((await node.exec(['true'])).exitCode, 0);
      const second = await gateway.connect({ ...endpoint, name: 'deis-2' });
      assert.equal((await second.exec(['true'])).exitCode, 0);
      assert.equal(sshd.connections.length, 2);
    });
  });

  it('a connection is closed when its node is forgotten or its host key is no longer trusted', async () => {
    await withNode({ onExec }, async ({ gateway, node }) => {
      gateway.forget('c1', 'deis-1');
      assert.equal(node.isOpen, false);

      const again = await gateway.connect(endpoint);
      const distrusted = gateway.connect({ ...endpoint, trustedHostKeys: [makeKey().public] });
      await assert.rejects(distrusted, { code: 'hostKeyChanged' });
      assert.equal(again.isOpen, false);
    });
  });

  it('a caller whose attempt to connect is ended by another caller may try again, and is not cancelled', async (t) => {
    const sshd = await startSshd({ hostKeys: [hostKey], userKey, onExec });
    const gateway = gatewayTo(sshd.port);
    t.after(() => {
      gateway.dispose();
      return sshd.close();
    });
    const forgotten = gateway.connect(endpoint);
    gateway.forget('c1', 'deis-1');
    await assert.rejects(forgotten, { code: 'sshUnreachable' });

    // While a setup pins a node's new key, the tree connects with other trusted keys than the setup.
    const overtaken = gateway.connect(endpoint);
    const other = gateway.connect({ ...endpoint, trustedHostKeys: [...endpoint.trustedHostKeys, makeKey().public] });
    await assert.rejects(overtaken, { code: 'sshUnreachable' });
    assert.equal((await other).isOpen, true);
  });

  it('connecting continues if one of several callers aborts, and stops if all do', async () => {
    const sshd = await startSshd({ hostKeys: [hostKey], userKey, onExec });
    const gateway = gatewayTo(sshd.port);
    const impatient = new AbortController();
    const first = gateway.connect(endpoint, impatient.signal);
    const second = gateway.connect(endpoint);
    impatient.abort();
    await assert.rejects(first, { name: 'AbortError' });
    assert.equal((await second).isOpen, true);

    const lonely = new AbortController();
    const nobody = gateway.connect({ ...endpoint, name: 'deis-9' }, lonely.signal);
    await new Promise((resolve) => setImmediate(resolve));
    lonely.abort();
    await assert.rejects(nobody, { name: 'AbortError' });
    gateway.dispose();
    assert.equal((await second).isOpen, false);
    await sshd.close();
  });
});

describe('A terminal on a node', () => {
  it('a terminal has a size and type, can be resized and ends with the exit code of the shell', async () => {
    const seen: unknown[] = [];
    const behaviour: Partial<Behaviour> = {
      onSession(session) {
        session.on('pty', (_accept, _reject, { term, cols, rows }: { term?: string; cols: number; rows: number }) =>
          seen.push([term, cols, rows]),
        );
        session.on('window-change', (_accept, _reject, { cols, rows }) => seen.push([cols, rows]));
      },
      onShell(channel) {
        channel.write('core@deis-1 ~ $ ');
        channel.on('data', (data: Buffer) => {
          seen.push(data.toString());
          finish(channel, 7);
        });
      },
    };
    await withNode(behaviour, async ({ node }) => {
      const shell = await node.openShell({ columns: 100, rows: 30 });
      await new Promise((resolve) => setTimeout(resolve, 20));
      const [text, exit] = await new Promise<[string, unknown]>((resolve) => {
        let all = '';
        shell.onData((data) => (all += data));
        shell.resize(80, 24);
        shell.write('exit 7\r');
        shell.onExit((...how) => resolve([all, how]));
      });
      assert.equal(text, 'core@deis-1 ~ $ ');
      assert.deepEqual(exit, [7, undefined]);
      assert.deepEqual(seen, [['xterm-256color', 100, 30], [80, 24], 'exit 7\r']);
    });
  });

  it('a terminal opens on a node whose sshd refuses agent forwarding', async () => {
    const behaviour: Partial<Behaviour> = { refusesAgents: true, onShell: (channel) => finish(channel, 3) };
    await withNode(behaviour, async ({ node }) => {
      const shell = await node.openShell({ columns: 80, rows: 24 });
      assert.equal(await new Promise((resolve) => shell.onExit(resolve)), 3);
    });
  });

  it('a terminal whose connection is lost while it opens is refused with sshClosed', async () => {
    let cut = (): void => undefined;
    const onSessionRequest = (): 'ignore' => {
      cut();
      return 'ignore';
    };
    await withNode({ onSessionRequest }, async ({ node, proxy }) => {
      cut = () => proxy.cut();
      await assert.rejects(node.openShell({ columns: 80, rows: 24 }), { code: 'sshClosed' });
    });
  });

  it('a terminal reports a lost connection, also to listeners that are added later', async () => {
    await withNode({ onShell: () => undefined }, async ({ node, proxy }) => {
      const shell = await node.openShell({ columns: 80, rows: 24 });
      const exits = [1, 2].map(() => new Promise<unknown[]>((resolve) => shell.onExit((...how) => resolve(how))));
      proxy.cut();
      for (const exit of await Promise.all(exits)) {
        assert.deepEqual(exit, [undefined, 'the connection was lost']);
      }
      shell.onExit((code) => assert.equal(code, undefined));
      shell.write('too late');
      shell.dispose();
    });
  });

  it('a fifth terminal on one node is refused, so that commands have free channels', async () => {
    const behaviour: Partial<Behaviour> = { onShell: () => undefined, onExec: (channel) => finish(channel, 0) };
    await withNode(behaviour, async ({ node }) => {
      const size = { columns: 80, rows: 24 };
      const shells = await Promise.all([1, 2, 3, 4].map(() => node.openShell(size)));
      await assert.rejects(node.openShell(size), { code: 'invalidInput' });
      assert.equal((await node.exec(['true'])).exitCode, 0);
      shells[0]?.dispose();
      await new Promise((resolve) => setImmediate(resolve));
      await node.openShell(size);
    });
  });
});

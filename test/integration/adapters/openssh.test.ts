import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import http from 'node:http';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import ssh2 from 'ssh2';
import { createClock } from '../../../src/adapters/net/clock';
import { createDialer } from '../../../src/adapters/net/dialer';
import { createNodeGateway } from '../../../src/adapters/ssh/gateway';
import type { NodeConnection, NodeEndpoint, NodeGateway } from '../../../src/core/ports/nodeConnection';
import { startOpenSsh, whyNot, type OpenSsh } from './openssh';
import { makeEd25519Pair } from '../../../practice/src/daemons/sshd/ed25519';
import { listenOnLoopback } from '../../../src/adapters/net/listenOnLoopback';

const reason = whyNot();
if (reason !== undefined) {
  assert.notEqual(process.env['CI'], 'true', `In CI OpenSSH's server must be there: ${reason}.`);
  process.stdout.write(`Skipped: the SSH adapter against OpenSSH's own server (${reason}).\n`);
}

const userKey = ssh2.utils.generateKeyPairSync('rsa', { bits: 2048 });
const clock = createClock();

/** What sshd of OpenSSH 7.1 (CoreOS 899) offers by default (sshd_config of that release), as far as today's still has it. */
const SETTINGS_OF_2015 = `
KexAlgorithms curve25519-sha256@libssh.org,ecdh-sha2-nistp256,ecdh-sha2-nistp384,ecdh-sha2-nistp521,diffie-hellman-group-exchange-sha256,diffie-hellman-group14-sha1
Ciphers chacha20-poly1305@openssh.com,aes128-ctr,aes192-ctr,aes256-ctr,aes128-gcm@openssh.com,aes256-gcm@openssh.com
MACs umac-64-etm@openssh.com,umac-128-etm@openssh.com,hmac-sha2-256-etm@openssh.com,hmac-sha2-512-etm@openssh.com,hmac-sha1-etm@openssh.com,umac-64@openssh.com,hmac-sha2-256,hmac-sha2-512,hmac-sha1
HostKeyAlgorithms ssh-ed25519,ecdsa-sha2-nistp256,ssh-rsa
`;

describe('the SSH adapter on OpenSSH’s own server', { skip: reason ?? false }, () => {
  let sshd: OpenSsh;
  let gateway: NodeGateway;
  let node: NodeConnection;
  let endpoint: NodeEndpoint;
  let web: http.Server;
  let socketPath: string;

  before(async () => {
    // Keys are exchanged anew after each 256 KiB, so that it happens within a test.
    sshd = await startOpenSsh(userKey.public, 'RekeyLimit 256K');
    const dialer = createDialer(clock);
    gateway = createNodeGateway({
      clock,
      dialer: { connect: async (_, __, signal) => await dialer.connect('127.0.0.1', sshd.port, signal) },
      keepaliveMs: () => 10_000,
      user: sshd.user,
    });
    const trustedHostKeys = [sshd.hostKeys.ed25519];
    endpoint = { clusterId: 'c', name: 'deis-1', address: '203.0.113.7', trustedHostKeys, privateKey: userKey.private };
    node = await gateway.connect(endpoint);
    socketPath = path.join(sshd.folder, 'web.sock');
    web = http.createServer((request, response) => {
      response.setHeader('content-type', 'application/json');
      request.pipe(response.writeHead(200));
      if (request.method === 'GET') response.end('{"machines":[]}');
    });
    web.listen(socketPath);
    await once(web, 'listening');
  });

  after(async () => {
    gateway.dispose();
    web.close();
    await sshd.stop();
  });

  it('The SSH adapter logs in to OpenSSH and reports the host key', () => {
    assert.equal(node.hostKey, sshd.hostKeys.ed25519);
  });

  it('OpenSSH shows the pinned one of its three host keys', async () => {
    for (const [type, line] of Object.entries(sshd.hostKeys)) {
      const other = await gateway.connect({ ...endpoint, name: `deis-${type}`, trustedHostKeys: [line] });
      assert.equal(other.hostKey, line);
      gateway.forget('c', `deis-${type}`);
    }
  });

  it('The SSH adapter refuses a node with another host key', async () => {
    const stranger = makeEd25519Pair().public;
    await assert.rejects(gateway.connect({ ...endpoint, name: 'x', trustedHostKeys: [stranger] }), {
      code: 'hostKeyChanged',
    });
  });

  it('OpenSSH refuses a login with an unknown key', async () => {
    const privateKey = makeEd25519Pair().private;
    await assert.rejects(gateway.connect({ ...endpoint, name: 'x', privateKey }), { code: 'sshAuthFailed' });
  });

  it('A command on OpenSSH gets its arguments and input, and returns output, errors and exit code', async () => {
    const result = await node.exec(['sh', '-c', 'cat; printf %s "$1" >&2; exit 4', 'sh', 'it’s "$HOME" \\ *\n'], {
      stdin: 'größe',
    });
    assert.deepEqual(result, { exitCode: 4, signal: null, stdout: 'größe', stderr: 'it’s "$HOME" \\ *\n' });
  });

  it('Twenty tunnels leave room for commands, deliver all data, and close from either side', async (t) => {
    const accepted: Socket[] = [];
    const server = createServer((socket) => {
      accepted.push(socket.on('error', () => undefined));
      socket.on('data', () => socket.end('x'.repeat(3_000_000))).write('hello');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    const end = new AbortController();
    t.after(() => end.abort());
    t.after(() => server.close());
    const port = await listenOnLoopback(0, end.signal, (client) => node.tunnel(target, client, end.signal));
    const clients: Socket[] = [];
    while (clients.length < 20) {
      const client = connect(port, '127.0.0.1');
      await once(client, 'data');
      clients.push(client);
    }
    assert.equal((await node.exec(['echo', 'free'])).stdout, 'free\n');

    const [asking, leaving, ...others] = clients as [Socket, Socket, ...Socket[]];
    asking.write('?');
    assert.equal((await text(asking)).length, 3_000_000);
    leaving.resetAndDestroy();
    await once(accepted[1] ?? assert.fail(), 'close');
    end.abort();
    await Promise.all([...others, ...accepted.slice(2)].map((socket) => once(socket, 'close')));
  });

  it('A command that was killed reports its signal', async () => {
    const { exitCode, signal } = await node.exec(['sh', '-c', 'kill -9 $$']);
    assert.deepEqual([exitCode, signal], [null, 'SIGKILL']);
  });

  it('A command with megabytes on both streams continues through a new key exchange', async () => {
    const script = 'head -c 3000000 /dev/zero | tr "\\0" o; head -c 3000000 /dev/zero | tr "\\0" e >&2';
    const { stdout, exitCode } = await node.exec(['sh', '-c', script]);
    assert.deepEqual([stdout.length, exitCode], [3_000_000, 0]);
  });

  it('Forty commands at once run eight at a time: sshd would refuse the eleventh', async () => {
    const results = await Promise.all(Array.from({ length: 40 }, (_, index) => node.exec(['echo', String(index)])));
    assert.deepEqual(
      results.map(({ stdout }) => Number(stdout)),
      Array.from({ length: 40 }, (_, index) => index),
    );
  });

  it('A command that is followed can be ended', async () => {
    const stop = new AbortController();
    const following = node.exec(['sh', '-c', 'while :; do echo line; sleep 0.05; done'], {
      timeoutMs: Infinity,
      signal: stop.signal,
      onStdout: () => stop.abort(),
    });
    await assert.rejects(following, { name: 'AbortError' });
  });

  it('HTTP over SSH reaches a unix socket and a port of the node', async () => {
    const reply = await node.request({ target: { socketPath }, method: 'GET', path: '/fleet/v1/machines' });
    assert.deepEqual([reply.status, reply.body], [200, '{"machines":[]}']);
    const echoed = await node.request({
      target: { socketPath },
      method: 'PUT',
      path: '/',
      body: { contentType: 'text/plain', text: 'größe' },
    });
    assert.equal(echoed.body, 'größe');
    const tcp = http.createServer((_, response) => response.end('tcp')).listen(0, '127.0.0.1');
    await once(tcp, 'listening');
    const address = tcp.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    assert.equal((await node.request({ target: { port }, method: 'GET', path: '/' })).body, 'tcp');
    tcp.close();
  });

  it('A request to a missing unix socket fails, and the SSH connection stays open', async () => {
    const gone = node.request({ target: { socketPath: '/run/no-such.sock' }, method: 'GET', path: '/' });
    await assert.rejects(gone, ({ code }) => code === 'commandFailed' || code === 'badReply');
    assert.equal((await node.exec(['true'])).exitCode, 0);
  });

  it('A terminal on OpenSSH has the size of its window, and ends with the exit code', async () => {
    const shell = await node.openShell({ columns: 101, rows: 33 });
    let text = '';
    shell.onData((data) => (text += data));
    shell.write('stty size; echo $TERM\r');
    while (!/33 101[\s\S]*xterm-256color\r/.test(text)) await clock.sleep(10);
    shell.resize(80, 24);
    shell.write('stty size; exit 3\r');
    const code = await new Promise((resolve) => shell.onExit(resolve));
    assert.equal(code, 3);
    assert.match(text, /24 80/);
  });

  it('A lost SSH connection is reported, and the next one logs in again', async () => {
    const closed = new Promise<void>((resolve) => node.onClose(resolve));
    const pending = node.exec(['sleep', '100']);
    // Ends the process that serves this very connection, as a reboot would.
    await node.exec(['sh', '-c', 'kill -9 $PPID']).catch(() => undefined);
    await assert.rejects(pending, { code: 'sshClosed' });
    await closed;
    assert.equal(node.isOpen, false);
    node = await gateway.connect(endpoint);
    assert.equal((await node.exec(['echo', 'back'])).stdout, 'back\n');
    rmSync(socketPath, { force: true });
  });
});

describe('the SSH adapter on an OpenSSH of 2015', { skip: reason ?? false }, () => {
  it('The SSH adapter logs in to an OpenSSH with the algorithms of 2015', async () => {
    const sshd = await startOpenSsh(userKey.public, SETTINGS_OF_2015);
    const dialer = createDialer(clock);
    const gateway = createNodeGateway({
      clock,
      dialer: { connect: async (_, __, signal) => await dialer.connect('127.0.0.1', sshd.port, signal) },
      keepaliveMs: () => 10_000,
      user: sshd.user,
    });
    const trustedHostKeys = [sshd.hostKeys.ed25519];
    const old = { clusterId: 'c', name: 'deis-1', address: 'a', trustedHostKeys, privateKey: userKey.private };

    try {
      const node = await gateway.connect(old);
      assert.equal((await node.exec(['echo', 'in'])).stdout, 'in\n');
    } finally {
      gateway.dispose();
      await sshd.stop();
    }
  });
});

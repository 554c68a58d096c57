/** What only the nodes themselves show. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { Duplex } from 'node:stream';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { it } from 'node:test';
import { pack } from 'tar-stream';
import { type CallName, type Input, PORTS } from '../../../src/protocol';
import type { NodeConnection } from '../../../src/core/ports/nodeConnection';
import { callAgent, type Progress, runStream } from '../../../src/platforms/swarm/client';
import { LOOPBACK, publishedPorts } from '../../../src/providers/local/addresses';
import type { Container } from '../../../src/providers/local/containers';
import { eventually } from '../rig/eventually';
import { containers, nodesOf } from '../rig/nodes';
import { sharedCluster } from '../rig/window';

const app = 'echo';
const { signal } = new AbortController();

/** Answers with the file `version`, and echoes after an upgrade. */
const SERVER = String.raw`#!/bin/sh
while read -r line && [ ${'$'}{#line} -gt 1 ]; do case $line in [Uu]pgrade:*) upgrade=1 ;; esac; done
[ -n "$upgrade" ] || exec printf 'HTTP/1.0 200 OK\r\n\r\n%s' "$(cat /version)"
printf 'HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n'
exec cat`;

/** Prints which of its arguments, each `ADDRESS:PORT`, accept a connection. */
const PROBE = 'for t; do busybox nc -w 3 "${t%:*}" "${t#*:}" -e true 2> /dev/null && echo "open $t" & done; wait';

const cluster = await sharedCluster();
const nodes = await nodesOf(cluster.id);
const onNode = (node: Container, ...command: string[]): Promise<string> => cluster.onNode(node.name, ...command);

async function use<T>(node: Container, work: (connection: NodeConnection) => Promise<T>): Promise<T> {
  const connection = await cluster.operator.nodes.connect(cluster.id, node.name);
  return await work(connection).finally(() => connection.dispose());
}

const call = <Name extends CallName>(node: Container, name: Name, input: Input<Name>) =>
  use(node, (connection) => callAgent(connection, name, input));

const processesOn = async (node: Container) =>
  (await call(node, 'apps', {})).apps.find(({ name }) => name === app)?.processes ?? [];

function archive(version: string, steps = ''): Promise<Buffer> {
  const tar = pack();
  const dockerfile = `# syntax=docker/dockerfile:1\n# check=error=true\nFROM busybox\nCOPY <<END /note\ntext\nEND\nCOPY . /\n${steps}\nCMD ["nc", "-ll", "-p", "80", "-e", "/server"]`;
  for (const [name, content] of Object.entries({ Dockerfile: dockerfile, server: SERVER, probe: PROBE, version }))
    tar.entry({ name, mode: 0o755 }, content);
  tar.finalize();
  return buffer(tar);
}

async function outputOf(work: (onEvent: (event: Progress) => void) => Promise<unknown>): Promise<string> {
  const lines: string[] = [];
  await work((event) => event.event === 'output' && lines.push(event.text));
  return lines.join('\n');
}

const deploy = (node: Container, tar: Buffer): Promise<string> =>
  outputOf((onEvent) =>
    use(node, (connection) =>
      runStream(connection, 'deployArchive', { app }, { signal, onEvent, archive: Readable.from([tar]) }),
    ),
  );

const ask = (node: Container, headers: Record<string, string> = {}) =>
  request({
    host: LOOPBACK,
    port: publishedPorts(node.address).get(PORTS.router),
    headers: { host: `${app}.localhost:1234`, ...headers },
    agent: false,
  }).end();

async function get(node: Container, headers?: Record<string, string>): Promise<string> {
  const [reply] = (await once(ask(node, headers), 'response')) as [IncomingMessage];
  return await text(reply);
}

it('The agent on real nodes', { timeout: 900_000 }, async (t) => {
  t.after(() => cluster.operator.dispose());
  const { members } = await call(nodes[0] ?? assert.fail(), 'status', {});
  const leads = ({ address }: Container) => members.some((member) => member.isLeader && member.address === address);
  const leader = nodes.find(leads) ?? assert.fail('The cluster has no leader.');
  const [node = assert.fail(), other = assert.fail()] = nodes.filter((each) => each !== leader);
  await call(node, 'createApp', { app });

  // Stand-ins under addresses that are not a member's. They are on the leader, and go when it is powered off.
  const linkLocal = '169.254.77.1';
  const neighbour = leader.address.replace(/\d+$/, '200');
  const metadata = `${linkLocal}:8080`;
  const database = `${neighbour}:8080`;
  const joining = `${neighbour}:${PORTS.peers}`;
  for (const address of [linkLocal, neighbour])
    await onNode(leader, 'sudo', 'busybox', 'ip', 'address', 'add', `${address}/32`, 'dev', 'eth0');
  for (const target of [metadata, database, joining])
    await onNode(leader, 'sudo', 'busybox', 'httpd', '-p', target, '-h', '/etc');
  await onNode(node, 'sudo', 'busybox', 'ip', 'route', 'replace', linkLocal, 'via', leader.address);
  const onBoth = (ports: number[]) => [node, other].flatMap(({ address }) => ports.map((port) => `${address}:${port}`));
  const allowed = [...onBoth([PORTS.router]), database];
  const targets = [
    ...allowed,
    ...onBoth([22, PORTS.swarm, PORTS.gossip, PORTS.images, PORTS.peers]),
    metadata,
    joining,
  ];
  const probe = `sh /probe ${targets.join(' ')}`;
  const built = await deploy(node, await archive('one', `RUN ${probe}`));
  await use(node, (connection) => runStream(connection, 'scale', { app, counts: { web: nodes.length } }, { signal }));

  await t.test(
    'builds, processes and commands reach the routers and a database, and nothing of the platform',
    async () => {
      const open = (output: string) => [...output.matchAll(/open (\S+)/g)].map(([, target]) => target).sort();
      const id =
        (await call(node, 'status', {})).containers.find((each) => each.app === app)?.id ?? assert.fail('No process.');
      const [fromNode, fromProcess, fromCommand] = await Promise.all([
        onNode(node, 'sh', '-c', PROBE, 'probe', ...targets),
        onNode(node, 'sudo', 'docker', 'exec', id, 'sh', '-c', probe),
        outputOf((onEvent) =>
          use(node, (connection) => runStream(connection, 'run', { app, command: probe }, { signal, onEvent })),
        ),
      ]);
      assert.deepEqual(open(fromNode), targets.toSorted());
      for (const output of [built, fromProcess, fromCommand]) assert.deepEqual(open(output), allowed.toSorted());
      await assert.rejects(
        deploy(node, await archive('host', 'RUN --network=host true')),
        /network\.host is not allowed/,
      );
    },
  );

  await t.test(
    'ADD downloads from the private network, but not from the platform or the metadata service',
    async () => {
      const add = async (url: string) => deploy(node, await archive('add', `ARG URL=${url}\nADD $URL /got\nRUN false`));
      await assert.rejects(add(`http://${database}/hostname`), /The build failed with exit code 1/);
      const refused = [metadata, joining, `${other.address}:${PORTS.images}`, `127.0.0.2:${PORTS.registry}`];
      for (const target of refused)
        await assert.rejects(add(`http://${target}/hostname`), /connection refused/, target);
      await assert.rejects(add(`http://localhost:${PORTS.registry}/v2/apps/tags/list`), /status 403/);
    },
  );

  await t.test('an upload that ends between two files is not deployed', async () => {
    await assert.rejects(deploy(node, (await archive('half')).subarray(0, 1_024)), { reason: 'interrupted' });
  });

  await t.test('a WebSocket survives a reload of its router', async () => {
    const upgrade = ask(node, {
      connection: 'Upgrade',
      upgrade: 'websocket',
      'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
    });
    upgrade.on('response', (reply) =>
      upgrade.emit('error', new Error(`No upgrade: ${reply.resume().statusCode ?? 0}`)),
    );
    const [, socket] = (await once(upgrade, 'upgrade')) as [unknown, Duplex];
    await call(other, 'addDomain', { app, domain: 'echo.test' });
    assert.equal(await get(node, { host: 'echo.test' }), 'one');
    socket.write('still here');
    assert.equal(await text(Readable.from(socket).take(1)), 'still here');
  });

  await t.test('a web process without a published port is ended', async () => {
    const labels = ['app=lost', 'type=web'].flatMap((label) => ['--label', `deis.${label}`]);
    const image = await onNode(
      node,
      'sudo',
      'docker',
      'ps',
      '--filter',
      `label=deis.app=${app}`,
      '--format',
      '{{.Image}}',
    );
    const health = ['--health-cmd', 'true', '--health-interval', '500ms'];
    const id = await onNode(node, 'sudo', 'docker', 'run', '--detach', ...labels, ...health, image, 'sleep', '600');
    assert.equal(await onNode(node, 'sudo', 'docker', 'wait', id), '137');
    await onNode(node, 'sudo', 'docker', 'rm', id);
  });

  await t.test('routers serve through an election, and the dead node is not shown as working', async () => {
    await containers.power(leader.id, 'power_off');
    await eventually(async () => {
      const { hasQuorum, members } = await call(node, 'status', {});
      const dead = members.find(({ address }) => address === leader.address);
      assert.deepEqual([hasQuorum, dead?.isLeader, dead?.answers, dead?.state], [true, false, false, 'down']);
    });
    assert.deepEqual([await get(node), await get(other)], ['one', 'one']);
    assert.ok((await processesOn(node)).every((process) => process.node !== leader.address));
  });

  await t.test('a node that was off copies the new image and gets a process again', async () => {
    await deploy(node, await archive('two'));
    await containers.power(leader.id, 'power_on');
    await eventually(async () => {
      const processes = (await processesOn(node)).filter(({ state }) => state === 'up');
      assert.deepEqual(
        processes.map((process) => `${process.node ?? ''} v${process.version}`).sort(),
        nodes.map(({ address }) => `${address} v2`).sort(),
      );
    });
    assert.equal(await get(leader), 'two');
    assert.equal((await call(leader, 'status', {})).missingImages, 0);
  });

  await call(node, 'destroyApp', { app });
});

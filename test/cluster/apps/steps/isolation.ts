/** What an app's code can reach. Every target is a node of the rig, or a stand-in that the test starts on one. */
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { pack } from 'tar-stream';
import { PORTS } from '../../../../src/protocol';
import type { Container } from '../../../../src/providers/local/containers';
import { onOutput, runStream, type StreamOptions } from '../../../../src/platforms/swarm/client';
import { deployOnNode } from '../../rig/deployOnNode';
import { context } from '../../rig/window';
import type { AppsCluster } from '../cluster';

const app = 'probe';

/** Prints which of its arguments, each `ADDRESS:PORT`, accept a connection. */
const PROBE = 'for t; do busybox nc -w 3 "${t%:*}" "${t#*:}" -e true 2> /dev/null && echo "open $t" & done; wait';

const openIn = (output: string) => [...output.matchAll(/open (\S+)/g)].map(([, target]) => target).sort();

function archive(steps: string): Promise<Buffer> {
  const tar = pack();
  const Dockerfile = `# syntax=docker/dockerfile:1\n# check=error=true\nFROM busybox\nCOPY <<END /note\ntext\nEND\nCOPY . /\n${steps}\nCMD ["httpd", "-f"]`;
  for (const [name, content] of Object.entries({ Dockerfile, probe: PROBE })) tar.entry({ name }, content);
  tar.finalize();
  return buffer(tar);
}

/** Starts web servers on `host`, under addresses that are not a member's, and leads `client` to them. */
async function startStandIns(t: TestContext, cluster: AppsCluster, host: Container, client: Container) {
  const asRoot = (node: Container, command: string) => cluster.onNode(node.name, 'sudo', 'sh', '-c', command);
  const linkLocal = '169.254.77.1';
  const neighbour = host.address.replace(/\d+$/, '200');
  const standIns = {
    metadata: `${linkLocal}:8080`,
    database: `${neighbour}:8080`,
    joining: `${neighbour}:${PORTS.peers}`,
  };
  for (const address of [linkLocal, neighbour]) {
    await asRoot(host, `busybox ip address add ${address}/32 dev eth0`);
    t.after(() => asRoot(host, `busybox ip address del ${address}/32 dev eth0`));
  }
  for (const [name, target] of Object.entries(standIns)) {
    await asRoot(host, `systemd-run --unit=stand-in-${name} --service-type=forking busybox httpd -p ${target} -h /etc`);
    t.after(() => asRoot(host, `systemctl stop stand-in-${name}`));
  }
  await asRoot(client, `busybox ip route replace ${linkLocal} via ${host.address}`);
  return standIns;
}

export async function testIsolation(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, operator, apps, nodes } = cluster;
  const [host = assert.fail(), node = assert.fail(), other = assert.fail()] = nodes;
  const { metadata, database, joining } = await startStandIns(t, cluster, host, node);
  const onBoth = (ports: number[]) => [node, other].flatMap(({ address }) => ports.map((port) => `${address}:${port}`));
  const allowed = [...onBoth([PORTS.router]), database];
  const targets = [
    ...allowed,
    ...onBoth([22, PORTS.swarm, PORTS.gossip, PORTS.images, PORTS.peers]),
    metadata,
    joining,
  ];
  const probe = `sh /probe ${targets.join(' ')}`;
  // The node itself reaches them all, so only its rules can stop an app.
  assert.deepEqual(openIn(await cluster.onNode(node.name, 'sh', '-c', PROBE, 'probe', ...targets)), targets.toSorted());

  // The engine would choose the node itself.
  const connection = await operator.nodes.connect(id, node.name);
  t.after(() => connection.dispose());
  async function outputOf(work: (options: StreamOptions) => Promise<unknown>): Promise<string> {
    const lines: string[] = [];
    await work({ signal: context.signal, onEvent: onOutput((line) => lines.push(line)) });
    return lines.join('\n');
  }
  const upload = (tar: Buffer) => outputOf((options) => deployOnNode(connection, { app }, tar, options));
  const build = async (steps: string) => upload(await archive(steps));
  await apps.create(id, app, context);

  await t.test(
    'builds, processes and commands reach the routers and a database, and nothing of the platform',
    async () => {
      // The time keeps a repeated run from using the cache.
      const fromBuild = await build(`RUN ${probe} # ${Date.now()}`);
      const [fromProcess, fromCommand] = await Promise.all([
        cluster.onNode(node.name, 'sh', '-c', `docker exec $(docker ps -q --filter name=${app}_web) ${probe}`),
        outputOf((options) => runStream(connection, 'run', { app, command: probe }, options)),
      ]);
      for (const output of [fromBuild, fromProcess, fromCommand]) assert.deepEqual(openIn(output), allowed.toSorted());
    },
  );

  await t.test("a build can't use the network of its node", async () => {
    await assert.rejects(build('RUN --network=host true'), /network\.host is not allowed/);
  });

  const add = (url: string) => build(`ARG URL=${url}\nADD $URL /got\nRUN test -s /got && exit 42`);

  await t.test('ADD downloads from the private network', async () => {
    await assert.rejects(add(`http://${database}/hostname`), /exit code 42/);
  });

  await t.test('ADD reaches neither the platform nor the metadata service', async () => {
    const refused = [metadata, joining, `${other.address}:${PORTS.images}`, `127.0.0.2:${PORTS.registry}`];
    for (const target of refused) await assert.rejects(add(`http://${target}/hostname`), /connection refused/);
    await assert.rejects(add(`http://localhost:${PORTS.registry}/v2/apps/tags/list`), /status 403/);
  });

  await t.test('an upload that ends between two files is not deployed', async () => {
    await assert.rejects(upload((await archive('')).subarray(0, 1_024)), { reason: 'interrupted' });
  });
}

/** Runs in the rig, and prints the rows of the bench as JSON. Its argument is the number of runs. */
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { SSH_PORT } from '../../../src/core/model/network';
import { privateKeySecret } from '../../../src/core/model/cluster/secretKeys';
import { publishedPorts } from '../../../src/providers/local/addresses';
import { run } from '../../base/program';
import { folderOf, visit } from '../../cluster/apps/apps';
import { runPlan } from '../../cluster/deploy/firstDeploy';
import { image, nodesOf } from '../../cluster/rig/nodes';
import { context, openCluster, openOperator, secretsOf, sharedCluster } from '../../cluster/rig/window';
import { APP } from './contender';
import { distance, openFarPort } from './farPort';
import { median, notesOf } from './figures';

const USER = 'benchdistance';
const RUNS = Number(process.argv[2]);
const FAR_MS = 100;
/** At this distance, the load of the computer hardly changes the count. */
const VERY_FAR_MS = 1_000;
/** Eight, and the noise of the deploy's own time. */
const MAX_ROUND_TRIPS = 8.5;
/** The rig's Docker client, and the ssh that it starts, see only this folder. It ends with the rig. */
const DOCKER_ROOT = '/run/rig/root';
const SSH_CONFIG = `
Host 127.0.0.1
  IdentityFile /srv/key
  UserKnownHostsFile /srv/hosts
  StrictHostKeyChecking accept-new
  ControlMaster auto
  ControlPath /srv/shared
  ControlPersist 600
`;

await image.build();
const created = await sharedCluster(USER, { instances: 3 });
const { id } = created;
created.operator.dispose();

const nodes = await nodesOf(id);
const farPorts = new Map<number, number>();
for (const { address } of nodes) {
  const port = publishedPorts(address).get(SSH_PORT) ?? assert.fail();
  farPorts.set(port, await openFarPort(port));
}
Object.assign(net, {
  connect: (options: net.TcpNetConnectOpts) =>
    net.createConnection({ ...options, port: farPorts.get(options.port) ?? options.port }),
});
const cluster = openCluster(await openOperator(USER), id);
const { operator } = cluster;
await cluster.look();

const { folder } = folderOf({
  Dockerfile: 'FROM httpd\nCOPY index.html /www/\nEXPOSE 80\n',
  'deis.jsonc': JSON.stringify({ version: 1, apps: { site: {} } }),
});
let version = 0;
const changeLine = (): void => writeFileSync(path.join(folder, 'index.html'), String(++version));

/** The calls of Deploy This Folder, which begins with the names of the apps. */
async function deployFromWindow(): Promise<void> {
  changeLine();
  await operator.apps.list(id, context.signal);
  const [deployed] = await runPlan(cluster, APP, folder, (_, work) => work({ ...context, write: () => undefined }), {
    hasUser: true,
  });
  assert.equal(await visit(deployed?.address ?? ''), `200 ${version}`);
}

/** Docker's own client builds on one node and updates a service there, over a shared SSH connection as its manual advises. */
async function openPlainDocker() {
  const [{ name } = assert.fail()] = nodes;
  const [port] = farPorts.values();
  await cluster.onNode(name, 'sudo', 'usermod', '--append', '--groups=docker', 'core');
  const key = (await secretsOf(USER).get(privateKeySecret(id))) ?? '';
  writeFileSync(`${DOCKER_ROOT}/srv/key`, key, { mode: 0o600 });
  appendFileSync(`${DOCKER_ROOT}/etc/ssh/ssh_config`, SSH_CONFIG);
  const docker = (...words: string[]) => run('docker', `--host=ssh://core@127.0.0.1:${port}`, ...words);
  async function build(): Promise<string> {
    changeLine();
    cpSync(folder, `${DOCKER_ROOT}/srv/app`, { recursive: true });
    await docker('build', '--quiet', `--tag=plain:${version}`, '/srv/app');
    return `plain:${version}`;
  }
  const options = ['--quiet', '--no-resolve-image', '--stop-grace-period=1s', '--update-order=start-first'];
  await docker('service', 'create', ...options, '--name=plain', `--constraint=node.hostname==${name}`, await build());
  return async () => await docker('service', 'update', ...options, `--image=${await build()}`, 'plain');
}

async function secondsAt(roundTripMs: number, work: () => Promise<unknown>): Promise<number> {
  distance.roundTripMs = roundTripMs;
  const start = performance.now();
  await work();
  distance.roundTripMs = 0;
  return (performance.now() - start) / 1000;
}

async function measure(name: string, work: () => Promise<unknown>, goal: { limit?: number } = {}) {
  const runs = [];
  while (runs.length < RUNS) runs.push({ near: await secondsAt(0, work), far: await secondsAt(FAR_MS, work) });
  const near = median(runs.map((each) => each.near));
  const row = (ms: number, seconds: number) => ({
    name: `${name}: round trips at ${ms} ms`,
    value: ((seconds - near) * 1000) / ms,
    unit: 'more',
    // At the shorter distance, that noise is worth several round trips.
    ...(ms === VERY_FAR_MS && goal),
    note: `${seconds.toFixed(2)} s; nearby: ${near.toFixed(2)} s`,
  });
  const far = row(FAR_MS, median(runs.map((each) => each.far)));
  return notesOf(name)('rows', [far, row(VERY_FAR_MS, await secondsAt(VERY_FAR_MS, work))]);
}

/** For a command whose own time varies by more than its round trips cost at the shorter distance. */
const count = async (name: string, work: () => Promise<unknown>) => (await measure(name, work)).slice(1);

await deployFromWindow();
await deployFromWindow();
let processes = 3;
const rows = [
  ...(await measure('one changed line from the window', deployFromWindow, { limit: MAX_ROUND_TRIPS })),
  ...(await measure('refresh', () => operator.refresh(id))),
  ...(await count('Scale', () => operator.apps.scale(id, APP, { web: ++processes }, context))),
];
await operator.apps.scale(id, APP, { web: 3 }, context);
rows.push(
  ...(await count('Set App Configuration', () => operator.apps.setConfig(id, APP, { N: `${++version}` }, context))),
);
rows.push(...(await measure('one changed line with plain Docker over SSH', await openPlainDocker())));
// The nodes end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());

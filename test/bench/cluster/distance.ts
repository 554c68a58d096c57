/** Runs in the rig, and prints the rows of the bench as JSON. Its argument is the number of runs. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { SSH_PORT } from '../../../src/core/model/network';
import { privateKeySecret } from '../../../src/core/model/secretKeys';
import { publishedPorts } from '../../../src/providers/local/addresses';
import { run } from '../../base/program';
import { folderOf, visit } from '../../cluster/apps/apps';
import { runPlan } from '../../cluster/deploy/firstDeploy';
import { eventually } from '../../cluster/rig/eventually';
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
const MAX_ROUND_TRIPS = 15;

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
const guarded = { ...context, mayErase: () => Promise.resolve(true) };

/** The calls of Deploy This Folder, which begins with the names of the apps. */
async function deployFromWindow(): Promise<void> {
  changeLine();
  await operator.apps.list(id, context.signal);
  const [deployed] = await runPlan(cluster, APP, folder, (_, work) => work({ ...guarded, write: () => undefined }), {
    hasUser: true,
  });
  assert.equal(await visit(deployed?.address ?? ''), `200 ${version}`);
}

/** Docker's own client builds on one node and updates a service there, over a shared SSH connection as its manual advises. */
async function openPlainDocker() {
  const [{ name } = assert.fail()] = nodes;
  const [port] = farPorts.values();
  await cluster.onNode(name, 'sudo', 'usermod', '--append', '--groups=docker', 'core');
  const { folder: home } = folderOf({});
  writeFileSync(`${home}/key`, (await secretsOf(USER).get(privateKeySecret(id))) ?? '', { mode: 0o600 });
  const ssh = `/usr/bin/ssh -F /dev/null -i ${home}/key -S ${home}/shared -o UserKnownHostsFile=${home}/hosts -o StrictHostKeyChecking=accept-new`;
  writeFileSync(`${home}/ssh`, `#!/bin/sh\nexec ${ssh} "$@"\n`, { mode: 0o700 });
  const shared = spawn(`${home}/ssh`, ['-M', '-N', '-p', `${port}`, 'core@127.0.0.1'], { stdio: 'ignore' });
  await eventually(async () => assert.ok(existsSync(`${home}/shared`)));
  const docker = (...words: string[]) =>
    run('env', `PATH=${home}:${process.env['PATH']}`, 'docker', `--host=ssh://core@127.0.0.1:${port}`, ...words);
  async function build(): Promise<string> {
    changeLine();
    await docker('build', '--quiet', `--tag=plain:${version}`, folder);
    return `plain:${version}`;
  }
  const options = ['--quiet', '--no-resolve-image', '--stop-grace-period=1s', '--update-order=start-first'];
  await docker('service', 'create', ...options, '--name=plain', `--constraint=node.hostname==${name}`, await build());
  return {
    deploy: async () => await docker('service', 'update', ...options, `--image=${await build()}`, 'plain'),
    close: () => shared.kill(),
  };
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
    ...goal,
    note: `${seconds.toFixed(2)} s; nearby: ${near.toFixed(2)} s`,
  });
  const far = row(FAR_MS, median(runs.map((each) => each.far)));
  return notesOf(name)('rows', [far, row(VERY_FAR_MS, await secondsAt(VERY_FAR_MS, work))]);
}

await deployFromWindow();
await deployFromWindow();
let processes = 3;
const rows = [
  ...(await measure('one changed line from the window', deployFromWindow, { limit: MAX_ROUND_TRIPS })),
  ...(await measure('refresh', () => operator.refresh(id))),
  ...(await measure('Scale', () => operator.apps.scale(id, APP, { web: ++processes }, guarded))),
];
await operator.apps.scale(id, APP, { web: 3 }, context);
rows.push(
  ...(await measure('Set App Configuration', () => operator.apps.setConfig(id, APP, { N: `${++version}` }, guarded))),
);
const plain = await openPlainDocker();
rows.push(...(await measure('one changed line with plain Docker over SSH', plain.deploy).finally(plain.close)));
// The nodes end with the rig.
process.stdout.write(JSON.stringify(rows), () => process.exit());

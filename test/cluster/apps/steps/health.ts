import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { deploy, folderOf, siteOf, visit } from '../apps';
import { containersOf, docker, withOneProcess, type AppsCluster } from '../cluster';

const look = <T>(attempt: () => Promise<T>) => eventually(attempt, 120_000, 1_000);
const listed = async ({ apps, id }: AppsCluster, app: string) =>
  (await apps.list(id, context.signal)).find((each) => each.id === app);
const logOf = ({ apps, id }: AppsCluster, app: string) => apps.readLogs(id, app, 200, context.signal);

/** /slow is answered two seconds after SIGTERM. Its "database" is the app `store`, behind the router of its node. */
const SERVER = `const http = require('http');
const waiting = [];
let hangs = false;
const server = http.createServer((request, reply) => {
  if (hangs) return;
  hangs = request.url === '/hang';
  if (request.url === '/slow') return console.log('waiting', waiting.push(reply));
  if (request.url !== '/up') return reply.end(require('os').hostname());
  http.get({ host: process.env.ROUTER, headers: { host: 'store.example.com' }, agent: false }, (answer) =>
    reply.writeHead(answer.resume().statusCode === 200 ? 200 : 503).end());
}).listen(process.env.PORT);
process.once('SIGTERM', () => setTimeout(() => {
  console.log('finished');
  waiting.forEach((reply) => reply.end('finished'));
  server.close();
}, 2000));`;

const nodeApp = (files: Record<string, string>) =>
  folderOf({
    Dockerfile: 'FROM node:20-slim\nWORKDIR /app\nCOPY . .\nENV PORT=3000\nCMD ["npm", "start"]\n',
    'package.json': JSON.stringify({ scripts: { start: 'node server.js' } }),
    'server.js': SERVER,
    ...files,
  });

export async function testHanging(cluster: AppsCluster, t: TestContext): Promise<void> {
  const { id, apps } = cluster;
  await deploy(cluster, 'store', withOneProcess(siteOf('store')));
  await apps.addDomain(id, 'store', 'store.example.com', context);
  await apps.create(id, 'front', context);
  await apps.setConfig(
    id,
    'front',
    { ROUTER: await docker(cluster, 'info', '--format', '{{.Swarm.NodeAddr}}') },
    context,
  );
  await apps.setSettings(id, 'front', { healthCheck: '/up' }, context);
  const { address } = await deploy(cluster, 'front', nodeApp({ Procfile: 'web: node server.js' }));
  const hanging = (await visit(`${address}/hang`)).slice('200 '.length);
  const start = performance.now();
  await look(async () => assert.equal((await listed(cluster, 'front'))?.incidents?.[0]?.kind, 'unhealthy'));
  const healthy = await look(async () => {
    const running: string[] = await containersOf(cluster, 'front');
    assert.deepEqual([running.length, running.includes(hanging)], [3, false]);
    return running;
  });
  t.diagnostic(`The process was replaced after ${Math.round((performance.now() - start) / 1_000)} s.`);
  assert.match(await logOf(cluster, 'front'), /GET \/up got no answer within 4 s\.\n.*failed its health check/);

  await apps.removeDomain(id, 'store', 'store.example.com', context);
  await look(async () => assert.equal((await listed(cluster, 'front'))?.isFailing, true));
  // The log has only the last check before each restart. If that one timed out on a busy machine, the next restart shows the status,
  // after the new process's start period of 120 s.
  await eventually(async () => assert.match(await logOf(cluster, 'front'), /answered with status 503/), 240_000, 1_000);
  assert.match(await visit(address), /^200 /);
  await apps.addDomain(id, 'store', 'store.example.com', context);
  await look(async () => {
    const running = await containersOf(cluster, 'front');
    assert.deepEqual([running.length, running.filter((each) => healthy.includes(each)).length], [3, 2]);
    assert.equal((await listed(cluster, 'front'))?.isFailing, undefined);
  });
  // Its checks would slow the other steps.
  await apps.destroy(id, 'front', context);
}

export async function testShutdown(cluster: AppsCluster): Promise<void> {
  const { id, apps } = cluster;
  const { address } = await deploy(cluster, 'npm', withOneProcess(nodeApp({ Procfile: 'worker: npm start' })));
  await apps.scale(id, 'npm', { worker: 1 }, context);
  const changes = [
    () => deploy(cluster, 'npm', nodeApp({ Procfile: 'web: npm start\nworker: npm start' })),
    () => apps.setConfig(id, 'npm', { A: '1' }, context),
  ];
  for (const [index, change] of changes.entries()) {
    const { port, host } = new URL(address);
    const answer = once(get({ host: '127.0.0.1', port, path: '/slow', headers: { host }, agent: false }), 'response');
    await look(async () => assert.match(await logOf(cluster, 'npm'), new RegExp(`v${index + 1}: waiting`)));
    await change();
    assert.equal(await text((await answer)[0]), 'finished');
  }
  assert.match(await logOf(cluster, 'npm'), /worker\.\d v1: finished/);
}

export async function testCrashLoop(cluster: AppsCluster): Promise<void> {
  const { id, apps } = cluster;
  const worker = (command: string) => folderOf({ Dockerfile: 'FROM busybox\n', Procfile: `worker: ${command}` });
  const delay = () =>
    docker(cluster, 'service', 'inspect', 'crash_worker', '--format', '{{.Spec.TaskTemplate.RestartPolicy.Delay}}');
  await apps.create(id, 'crash', context);
  await apps.addDomain(id, 'crash', 'crash.example.com', context);
  // The router answers 503 while the domain exists, and 404 afterwards.
  const ask = `wget --header Host:crash.example.com ${await docker(cluster, 'info', '--format', 'http://{{.Swarm.NodeAddr}}')} 2>&1`;
  await deploy(cluster, 'crash', worker(`until ${ask} | grep -q 404; do sleep 1; done; exit 7`));
  await apps.removeDomain(id, 'crash', 'crash.example.com', context);
  await look(async () => assert.equal(await delay(), '10s'));
  await look(async () => assert.equal((await listed(cluster, 'crash'))?.isFailing, true));
  assert.match(await logOf(cluster, 'crash'), /crashed: The process exited with code 7/);
  assert.equal(await docker(cluster, 'info', '--format', '{{.Swarm.Cluster.Spec.Raft.SnapshotInterval}}'), '200');
  await deploy(cluster, 'crash', worker('sleep 1000'));
  assert.deepEqual(
    [await delay(), await listed(cluster, 'crash')],
    ['2s', { id: 'crash', owner: '', structure: { worker: 1 } }],
  );
}

/** Takes the same figures from either contender. */
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtempSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import pLimit from 'p-limit';
import { run } from '../../base/program';
import { eventually } from '../../cluster/rig/eventually';
import { stage } from '../../cluster/rig/stage';
import { inNode, type BenchNode, type Contender } from './contender';
import { startMeasuring, type Cost } from './cost';
import { measureRates } from './rate';
import { visit, visitDuring } from './visitors';

/** After this time, the nodes have freed the memory that they needed only to start. */
const IDLE_MS = 30_000;
const DEPLOYS = 3;
const REFRESHES = 15;
/** Plain nodes may never get their processes back: their only registry can die with the leader. */
export const RECOVERY_SECONDS = 60;
const LONG_MS = 300_000;

const DOCKERFILE = 'FROM node:20\nCOPY server.js /\nEXPOSE 8000\nCMD ["node", "/server.js"]\n';
/** The source of an app that finishes its open requests before it exits. */
const serverOf = (version: number): string => `const page = ('${version} ' + require('os').hostname()).padEnd(1024);
const server = require('http').createServer((_, reply) => reply.end(page)).listen(8000);
process.on('SIGTERM', () => server.close(() => process.exit()));
`;

export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;

export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await work();
  return (performance.now() - start) / 1000;
}

export const SUM_ANONYMOUS =
  "cat /proc/[0-9]*/status 2> /dev/null | awk '/^RssAnon/ { kb += $2 } END { print kb / 1024 }'";

export async function measureMemory({ nodes }: Pick<Contender, 'nodes'>): Promise<number> {
  await sleep(IDLE_MS);
  return Math.max(
    ...(await Promise.all(nodes.map(async (node) => Number(await inNode(node, 'sh', '-c', SUM_ANONYMOUS))))),
  );
}

const folder = mkdtempSync(path.join(stage.folder, 'app-'));

export async function deployVersion(cluster: Pick<Contender, 'nodes' | 'deploy'>, version: number): Promise<Cost> {
  const stop = startMeasuring();
  writeFileSync(path.join(folder, 'Dockerfile'), DOCKERFILE);
  writeFileSync(path.join(folder, 'server.js'), serverOf(version));
  await cluster.deploy(folder);
  for (const node of cluster.nodes)
    await eventually(async () => assert.equal((await visit(node))?.split(' ')[0], String(version)));
  return stop();
}

async function measureDeploys(cluster: Contender) {
  const costs: Cost[] = [];
  const visits = await visitDuring(cluster.nodes, async () => {
    for (let version = 1; version <= DEPLOYS; version++) costs.push(await deployVersion(cluster, version));
  });
  const times = costs.map(({ seconds }) => seconds);
  const processorSeconds = median(costs.map((cost) => cost.processorSeconds));
  return { seconds: median(times), processorSeconds, times, visits };
}

async function findNodes(nodes: readonly BenchNode[], ...question: string[]): Promise<BenchNode[]> {
  const answers = await Promise.all(nodes.map((node) => inNode(node, 'docker', ...question)));
  return nodes.filter((_, index) => answers[index] !== '');
}

const countProcesses = async (nodes: readonly BenchNode[]): Promise<number> =>
  (await Promise.all(nodes.map((node) => inNode(node, 'docker', 'ps', '--quiet')))).join(' ').match(/\w+/g)?.length ??
  0;

/** Kills the leader and another node that has a process. The full number is back when three processes have answered since. */
async function measureLoss({ nodes }: Contender) {
  await eventually(async () => assert.equal(await countProcesses(nodes), 3));
  const [leader] = await findNodes(nodes, 'node', 'inspect', 'self', '--format={{if .ManagerStatus.Leader}}yes{{end}}');
  const other = (await findNodes(nodes, 'ps', '--quiet')).find((node) => node !== leader);
  assert.ok(leader !== undefined && other !== undefined);
  const living = nodes.filter((node) => node !== leader && node !== other);
  let seconds = NaN;
  const visits = await visitDuring(living, async () => {
    await run('docker', 'kill', leader.container, other.container);
    const pages = new Set<string>();
    seconds = await secondsOf(() =>
      eventually(async () => {
        for (const page of await Promise.all(living.map(visit))) if (page !== undefined) pages.add(page);
        assert.ok(pages.size >= 3);
      }, RECOVERY_SECONDS * 1000).catch(() => undefined),
    );
  });
  return { seconds, visits };
}

/** Calls are the HTTP requests of this process, which is how the engine asks the agents. */
async function measureRefresh(cluster: Contender, from: number, apps: number) {
  const names = Array.from({ length: apps - from }, (_, index) => `idle-${from + index}`);
  await pLimit(4).map(names, (name) => cluster.addIdleApp(name));
  const times: number[] = [];
  const counts: number[] = [];
  for (let round = 0; round < REFRESHES; round++) {
    // Long enough for nothing to be taken from the last answer.
    await sleep(1_500);
    let calls = 0;
    const count = (): void => void (calls += 1);
    subscribe('http.client.request.start', count);
    times.push(await secondsOf(() => cluster.refresh()));
    unsubscribe('http.client.request.start', count);
    counts.push(calls);
  }
  return { seconds: median(times), calls: median(counts) };
}

/** What can be skipped. `apps` stands for everything but `first`, `database`, `folder` and `redis`. */
export const PARTS = [
  'apps',
  'rate',
  'memory',
  'config',
  'loss',
  'refresh',
  'first',
  'database',
  'folder',
  'redis',
] as const;
type Part = (typeof PARTS)[number];

export type Figures = Awaited<ReturnType<typeof takeFigures>>;

/** Prints each figure at once, so that a later failure does not lose it. */
export const notesOf =
  (name: string) =>
  <T>(what: string, figure: T): T => {
    process.stderr.write(`  ${name}, ${what}: ${JSON.stringify(figure)}\n`);
    return figure;
  };

export async function takeFigures(name: string, createCluster: () => Promise<Contender>, parts: readonly Part[]) {
  const noted = notesOf(name);
  const take = async <T>(part: Part, measure: () => Promise<T>): Promise<T | undefined> =>
    parts.includes(part) ? noted(part, await measure()) : undefined;
  const stop = startMeasuring();
  const cluster = await createCluster();
  try {
    const create = noted('create', stop());
    const memory = await take('memory', () => measureMemory(cluster));
    await deployVersion(cluster, 0);
    return {
      create,
      memory,
      rates: await take('rate', () => measureRates(cluster.nodes)),
      deploy: noted('deploy', await measureDeploys(cluster)),
      config: await take('config', () => visitDuring(cluster.nodes, () => cluster.setValue('GREETING', 'hello'))),
      loss: await take('loss', () => measureLoss(cluster)),
      refresh: await take('refresh', async () => {
        await restore(cluster);
        return { few: await measureRefresh(cluster, 0, 10), many: await measureRefresh(cluster, 10, 100) };
      }),
    };
  } finally {
    await cluster.destroy();
  }
}

/** Starts the killed nodes again, and removes the app. */
async function restore(cluster: Contender): Promise<void> {
  await run('docker', 'start', ...cluster.nodes.map(({ container }) => container));
  for (const node of cluster.nodes) {
    await eventually(async () => {
      const rows = await inNode(node, 'docker', 'node', 'ls', '--format={{.Status}} {{.ManagerStatus}}');
      assert.equal(rows.match(/Ready (Leader|Reachable)/g)?.length, cluster.nodes.length);
    }, LONG_MS);
  }
  await cluster.destroyApp();
}

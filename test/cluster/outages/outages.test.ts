/**
 * One cluster with a database, Redis, a shared folder, backups, alerts and a job goes through the outages of outages.ts, while all
 * observers watch. A new feature adds an observer to `startObservers`, not another outage.
 */
import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { clusterTag } from '../../../src/core/model/cluster/cluster';
import { observeAlerts } from '../observers/alerts';
import { deployApps, SITE } from '../observers/apps';
import { observeBackups } from '../observers/backups';
import { observeHealth, waitForHealth } from '../observers/health';
import { observeInternalNames } from '../observers/internalNames';
import { observeIsolation } from '../observers/isolation';
import { observeJobRuns } from '../observers/jobRuns';
import type { Observer, Outage } from '../observers/observer';
import { deployQueue, observeQueue } from '../observers/queue';
import { observeRoutes } from '../observers/routes';
import { observeRows } from '../observers/rows';
import { observeTree } from '../observers/tree';
import { deployGallery, observeUploads } from '../observers/uploads';
import { observeVisitors } from '../observers/visitors';
import { observeVoters } from '../observers/voters';
import { observeWindow } from '../observers/window';
import { waitForDatabase, withholdLog } from '../rig/database';
import { readJournals } from '../rig/journals';
import { containers, faults, nodesOf } from '../rig/nodes';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { runSteps } from '../rig/steps.mjs';
import { context, openCluster, openOperator, swarmSpec, type OpenCluster } from '../rig/window';
import { startWriters } from '../rig/writers';
import { IS_LONG } from '../../form';
import { checkJobs } from './jobs';
import { OUTAGES, SAVED_VALUES, without, type Plan, type Scene } from './outages';
import { assertSurvivesLostFiles, checkRedis } from './redis';

// DEIS_TEST_OUTAGE is another name for DEIS_TEST_STEP.
const { DEIS_TEST_OUTAGE = '', DEIS_TEST_STEP: chosen = DEIS_TEST_OUTAGE } = process.env;
process.env['DEIS_TEST_STEP'] = chosen;

/** The outages are subtests, which report their own times. */
async function timed<T>(story: TestContext, phase: string, work: Promise<T>): Promise<T> {
  const start = performance.now();
  const result = await work;
  story.diagnostic(`${phase} took ${Math.round((performance.now() - start) / 1000)} s.`);
  return result;
}

async function startObservers(cluster: OpenCluster, story: TestContext) {
  const job = await observeJobRuns(cluster, IS_LONG);
  const starting = mountBackupPrograms().then(startS3Server);
  // A server that is left running would keep a failed run from ending.
  story.after(async () => (await starting).stop());
  // Five PostgreSQL servers that start beside other work starve the nodes of two slow cores, and so does a second build beside npm.
  const [s3] = await Promise.all([
    starting,
    timed(story, 'The database with two apps', deployApps(cluster, job.command)),
  ]);
  await timed(story, 'The gallery', deployGallery(cluster, s3.bucket('backups')));
  await timed(story, 'The queue', deployQueue(cluster));
  if (IS_LONG) await cluster.operator.apps.setConfig(cluster.id, SITE, SAVED_VALUES, context);
  const writers = await startWriters(cluster);
  const queue = await observeQueue(cluster);
  const observers: Observer[] = await Promise.all([
    observeRows(cluster, writers),
    observeVisitors(cluster),
    job,
    observeHealth(cluster),
    observeBackups(cluster, s3),
    observeIsolation(cluster),
    observeInternalNames(cluster),
    observeUploads(cluster),
    observeWindow(cluster),
    queue,
    ...(IS_LONG
      ? [observeAlerts(cluster, story), observeTree(cluster), observeRoutes(cluster), observeVoters(cluster)]
      : []),
  ]);
  return { observers, writers, job, queue };
}

type Started = Awaited<ReturnType<typeof startObservers>>;

/** Runs one check of every observer that has it, all at once. Tells whether all have passed. */
async function checkAll(t: TestContext, observers: readonly Observer[], phase: 'during' | 'after', outage: Outage) {
  let passed = 0;
  const checking = observers.filter((observer) => phase in observer);
  await t.test(`${phase} the outage`, { concurrency: true }, async (all) => {
    const check = (observer: Observer) =>
      all.test(observer.promise, (each) => observer[phase]?.(outage, each).then(() => void passed++));
    await Promise.all(checking.map(check));
  });
  return passed === checking.length;
}

async function causeOutage(
  t: TestContext,
  { cluster, writers, nodes, leader }: Scene,
  plan: Plan,
  observers: readonly Observer[],
) {
  const { kind, lost, behind = [] } = plan;
  const others = without(nodes, lost);
  await Promise.all(behind.map(({ name }) => withholdLog(cluster, name, true)));
  await waitForDatabase(cluster, nodes.length - behind.length);
  await writers.waitForCommit();
  const isLeaderLost = lost.some(({ name }) => name === leader.name);
  const outage = { kind, lost, others, hasQuorum: others.length > lost.length, isLeaderLost };
  for (const observer of observers) observer.before?.(outage);
  const times = await plan.cause(t);
  await Promise.all(without(behind, lost).map(({ name }) => withholdLog(cluster, name, false)));
  return { ...outage, ...times };
}

async function bringBack(clusterId: string): Promise<void> {
  await faults.remove(undefined);
  const off = (await nodesOf(clusterId)).filter(({ status }) => status === 'off');
  await Promise.all(off.map(({ id }) => containers.power(id, 'power_on')));
}

async function runOutage(
  t: TestContext,
  cluster: OpenCluster,
  started: Started,
  makePlan: (scene: Scene) => Promise<Plan>,
): Promise<void> {
  const { observers } = started;
  const [leader, database] = await Promise.all([waitForHealth(cluster), waitForDatabase(cluster)]);
  const nodes = await nodesOf(cluster.id);
  const primary = nodes.find(({ name }) => name === database.primary) ?? assert.fail();
  const scene = { ...started, cluster, nodes, leader, primary };
  const plan = await makePlan(scene);
  const lost = plan.lost.map(({ name }) => name).join(', ');
  t.diagnostic(`${new Date().toISOString()} Losing ${lost}. Leader: ${leader.name}. Primary: ${primary.name}.`);

  let hasPassed = false;
  try {
    const outage = await causeOutage(t, scene, plan, observers);
    const hasHeld = await checkAll(t, observers, 'during', outage);
    await plan.repair?.(t);
    await bringBack(cluster.id);
    hasPassed = (await checkAll(t, observers, 'after', outage)) && hasHeld;
  } finally {
    await bringBack(cluster.id);
    if (!hasPassed) t.diagnostic(await readJournals(await nodesOf(cluster.id), 60));
  }
}

async function checkServices(t: TestContext, cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  try {
    await checkJobs(t, cluster, () => t.test('The Redis of an app', (each) => checkRedis(each, cluster)));
  } finally {
    // Each outage waits until every app runs on three nodes.
    for (const app of await operator.apps.list(id, context.signal)) await operator.apps.destroy(id, app.id, context);
  }
}

async function checkAtEnd(t: TestContext, cluster: OpenCluster, { observers, queue }: Started): Promise<void> {
  if (IS_LONG)
    await t.test("the database is in each node's volume", async () => {
      const file = '/var/lib/docker/deis-database/postgres/17/PG_VERSION';
      for (const { name } of await nodesOf(cluster.id))
        assert.equal(await cluster.onNode(name, 'sudo', 'cat', file), '17');
    });
  if (IS_LONG)
    await t.test('Redis keeps its data when the primary restarts at once without its files', () =>
      assertSurvivesLostFiles(cluster, queue),
    );
  for (const observer of observers)
    if (observer.atEnd !== undefined) await t.test(observer.promise, (each) => observer.atEnd?.(each));
}

it('A cluster with a database, Redis, uploads, backups and a job', { timeout: 3_600_000 }, async (story) => {
  const operator = await openOperator('outages');
  const cluster = openCluster(operator, (await operator.clusters.create(swarmSpec('outages'), context)).id);
  /** The first outage starts the apps and their observers. */
  let starting = undefined as Promise<Started> | undefined;
  story.after(async () => {
    const started = await starting?.catch(() => undefined);
    await Promise.all((started?.observers ?? []).map(async (observer) => await observer.stop?.()));
    operator.dispose();
    await containers.destroy(clusterTag(cluster.id));
  });

  const services = {
    title: 'Scheduled jobs and Redis, while all nodes are up',
    run: (t: TestContext) => checkServices(t, cluster),
  };
  const outages = Object.entries(OUTAGES).map(([name, { title, plan }]) => {
    const run = async (t: TestContext): Promise<void> => {
      starting ??= timed(story, 'All apps and observers', startObservers(cluster, story));
      await runOutage(t, cluster, await starting, plan);
    };
    return [name, { title, run }] as const;
  });
  await runSteps(story, { ...(IS_LONG && { services }), ...Object.fromEntries(outages) });

  const started = await starting;
  if (started !== undefined) await story.test('At the end', (t) => checkAtEnd(t, cluster, started));
});

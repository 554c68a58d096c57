/**
 * One cluster with a database, Redis, a shared folder, backups, alerts and a job goes through the outages of outages.ts, while all
 * observers watch. DEIS_TEST_OUTAGE=NAME runs only that outage. A new feature adds an observer to `startObservers`, not another outage.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { clusterTag } from '../../../src/core/model/cluster';
import { begin } from '../../faults/cluster/breakage';
import { observeAlerts } from '../observers/alerts';
import { deployApps } from '../observers/apps';
import { observeBackups } from '../observers/backups';
import { observeHealth, waitForHealth } from '../observers/health';
import { observeInternalNames } from '../observers/internalNames';
import { observeIsolation } from '../observers/isolation';
import { observeJobRuns } from '../observers/jobRuns';
import type { Observer, Outage } from '../observers/observer';
import { deployQueue, observeQueue } from '../observers/queue';
import { observeRows } from '../observers/rows';
import { deployGallery, observeUploads } from '../observers/uploads';
import { observeVisitors } from '../observers/visitors';
import { waitForDatabase, withholdLog } from '../rig/database';
import { readJournals } from '../rig/journals';
import { containers, faults, nodesOf } from '../rig/nodes';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { context, openCluster, openOperator, swarmSpec, type OpenCluster } from '../rig/window';
import { startWriters } from '../rig/writers';
import { OUTAGES, without, type Plan, type Scene } from './outages';

const only = process.env['DEIS_TEST_OUTAGE'] ?? '';
const chosen = Object.entries(OUTAGES).flatMap(([name, outage]) => (only === '' || name === only ? outage : []));
assert.ok(chosen.length > 0, `DEIS_TEST_OUTAGE must be one of ${Object.keys(OUTAGES).join(', ')}, not "${only}".`);

/** The outages are subtests, which report their own times. */
async function timed<T>(story: TestContext, phase: string, work: Promise<T>): Promise<T> {
  const start = performance.now();
  const result = await work;
  story.diagnostic(`${phase} took ${Math.round((performance.now() - start) / 1000)} s.`);
  return result;
}

async function startObservers(cluster: OpenCluster, story: TestContext, isLong: boolean) {
  const job = await observeJobRuns(cluster);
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
  const writers = await startWriters(cluster);
  const observers = await Promise.all([
    observeRows(cluster, writers),
    observeVisitors(cluster),
    ...(isLong ? [observeAlerts(cluster, story)] : []),
    job,
    observeHealth(cluster),
    observeBackups(cluster, s3, isLong ? 0 : chosen.length - 1),
    observeIsolation(cluster),
    observeInternalNames(cluster),
    observeUploads(cluster),
    observeQueue(cluster),
  ]);
  return { observers, writers, holdRun: job.holdRun };
}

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

async function causeOutage({ cluster, writers, nodes }: Scene, plan: Plan, observers: readonly Observer[]) {
  const { kind, lost, behind = [] } = plan;
  const others = without(nodes, lost);
  await Promise.all(behind.map(({ name }) => withholdLog(cluster, name, true)));
  await waitForDatabase(cluster, nodes.length - behind.length);
  await writers.waitForCommit();
  const outage = { kind, since: Date.now(), lost, others, hasQuorum: others.length > lost.length };
  for (const observer of observers) observer.before?.(outage);
  await begin(
    lost.map((node) => ({ kind, node })),
    nodes,
  );
  const completeAt = Date.now();
  await Promise.all(without(behind, lost).map(({ name }) => withholdLog(cluster, name, false)));
  return { ...outage, completeAt };
}

async function bringBack(clusterId: string): Promise<void> {
  await faults.remove(undefined);
  const off = (await nodesOf(clusterId)).filter(({ status }) => status === 'off');
  await Promise.all(off.map(({ id }) => containers.power(id, 'power_on')));
}

/** `isLong` adds the slowest checks: the alerts, and a backup after each outage instead of only the last. */
export async function runOutages(story: TestContext, { isLong }: { isLong: boolean }): Promise<void> {
  const operator = await openOperator('outages');
  const cluster = openCluster(operator, (await operator.clusters.create(swarmSpec('outages'), context)).id);
  let observers: readonly Observer[] = [];
  story.after(async () => {
    await Promise.all(observers.map(async (observer) => await observer.stop?.()));
    operator.dispose();
    await containers.destroy(clusterTag(cluster.id));
  });
  const started = await timed(story, 'All apps and observers', startObservers(cluster, story, isLong));
  ({ observers } = started);

  for (const { title, plan: makePlan } of chosen)
    await story.test(title, async (t) => {
      const [leader, database] = await Promise.all([waitForHealth(cluster), waitForDatabase(cluster)]);
      const nodes = await nodesOf(cluster.id);
      const primary = nodes.find(({ name }) => name === database.primary) ?? assert.fail();
      const scene = { ...started, cluster, nodes, leader, primary };
      const plan = await makePlan(scene);
      const lost = plan.lost.map(({ name }) => name).join(', ');
      t.diagnostic(`${new Date().toISOString()} Losing ${lost}. Leader: ${leader.name}. Primary: ${primary.name}.`);

      let hasPassed = false;
      try {
        const outage = await causeOutage(scene, plan, observers);
        const hasHeld = await checkAll(t, observers, 'during', outage);
        await plan.repair?.(t);
        await bringBack(cluster.id);
        hasPassed = (await checkAll(t, observers, 'after', outage)) && hasHeld;
      } finally {
        await bringBack(cluster.id);
        if (!hasPassed) t.diagnostic(await readJournals(await nodesOf(cluster.id), 60));
      }
    });

  await story.test('At the end', async (t) => {
    for (const observer of observers)
      if (observer.atEnd !== undefined) await t.test(observer.promise, (each) => observer.atEnd?.(each));
  });
}

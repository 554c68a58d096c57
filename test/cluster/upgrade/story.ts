/**
 * A release creates a cluster with an app, a database, backups, alerts and scheduled jobs. Today's build then updates it while
 * all of them are in use. upgrade.test.ts covers an older release, and clusters with agents of mixed versions.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Message } from '../../../src/agent/cluster/alertsRecord';
import type { Bucket } from '../../../src/core/model/backups';
import type { UpdateResult } from '../../../src/core/upkeep/updateOperations';
import type { Operator } from '../../../src/core/operator';
import { startReceiver } from '../../webhookReceiver';
import { context, openCluster, openOperator, swarmSpec, type OpenCluster } from '../rig/window';
import { underRequests } from '../setup/underRequests';
import { deploy, folderOf } from '../apps/apps';
import { deletingData, sqlAsApp, sqlOn } from '../rig/database';
import { eventually } from '../rig/eventually';
import { startJobWitness } from '../rig/jobWitness';
import { nodesOf } from '../rig/nodes';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { INTERNET } from '../rig/stage';
import { startWriters } from '../rig/writers';
import { assertRunsAgent, assertUpkeep } from './agents';
import { buildRelease, readAgent, VERSION_0_3 } from './builds';

const USER = 'last-release';
/** underRequests visits the app of this name. */
const APP = 'site';
const NODES = ['last-1', 'last-2', 'last-3'];
/** The job that fails until the app has the value MENDED. */
const FAILING_JOB = 'cron.2';

const appWith = (everyMinute: string) =>
  folderOf({
    Dockerfile: 'FROM busybox\nRUN echo hello > /www/index.html\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n',
    'app.json': JSON.stringify({
      cron: [
        { command: everyMinute, schedule: '* * * * *' },
        { command: 'test -n "$MENDED"', schedule: '@daily', maintenance: true },
      ],
    }),
  });

const psql = (operator: Operator, id: string, sql: string) => sqlAsApp(openCluster(operator, id), APP, sql);

/** More that the release sets up. `watch` begins before the update, and gives the tests that follow it. */
export interface Services {
  /** The further apps that have one. */
  readonly databases: readonly string[];
  setUp(old: OpenCluster, bucket: Bucket): Promise<void>;
  watch(cluster: OpenCluster, story: TestContext): Promise<() => Promise<void>>;
}

export async function upgradeFrom(release: string, story: TestContext, services?: Services): Promise<void> {
  const started = performance.now();
  const note = (event: string) => story.diagnostic(`${Math.round((performance.now() - started) / 1000)} s: ${event}`);
  const dist = await buildRelease(release);
  const s3 = await startS3Server(await mountBackupPrograms());
  story.after(() => s3.stop());
  const bucket = s3.bucket('backups');
  const webhook = await startReceiver(story, INTERNET);
  // The nodes share this computer's disk, which may really be nearly full.
  const alerts = () =>
    webhook.requests
      .map(({ body }) => JSON.parse(body) as Message)
      .filter(({ kind }) => kind !== 'disk')
      .map(({ status, kind, subject }) => (kind === 'test' ? status : `${status}: ${kind} ${subject}`));
  const waitForAlert = (alert: string) =>
    eventually(() => Promise.resolve(assert.ok(alerts().includes(alert), `"${alert}" is not in ${alerts().join()}`)));
  const problem = `problem: job ${FAILING_JOB} of ${APP}`;
  const resolved = `resolved: job ${FAILING_JOB} of ${APP}`;

  /** The jobs and alerts come before the database, so that their timers run while it is set up. */
  async function createWith(old: Operator) {
    const { id } = await old.clusters.create(swarmSpec('last', { instances: NODES.length }), context);
    const witness = await startJobWitness(await nodesOf(id), () => 1);
    await deploy({ operator: old, id }, APP, appWith(witness.command));
    await old.alerts.setUp(id, { url: webhook.origin, format: 'json' }, context);
    await old.apps.runJob(id, APP, FAILING_JOB, context);
    await old.databases.add(id, APP, context);
    await psql(old, id, "CREATE TABLE notes AS SELECT 'in the backup' AS body");
    await services?.setUp(openCluster(old, id), bucket);
    await old.backups.setUp(id, bucket, context);
    const backup = (await old.backups.list(id, context)).find(({ app }) => app === APP) ?? assert.fail('No backup.');
    await psql(old, id, "UPDATE notes SET body = 'after the backup'");
    await Promise.all([witness.waitForRun(0), waitForAlert(problem)]);
    return { id, witness, backup };
  }

  const cleanUps: (() => void)[] = [];
  story.after(async () => {
    for (const cleanUp of cleanUps) cleanUp();
    // A window of its own also finds a cluster whose setup has failed.
    const window = await openOperator(USER);
    await Promise.all(window.snapshots().map(({ id }) => window.clusters.destroy(id, deletingData))).finally(() =>
      window.dispose(),
    );
  });
  const old = await openOperator(USER, undefined, dist);
  const { id, witness, backup } = await createWith(old).finally(() => old.dispose());
  note('The release has set up the cluster.');

  const operator = await openOperator(USER);
  cleanUps.push(() => operator.dispose());
  const cluster = openCluster(operator, id);
  const writers = await startWriters(cluster);
  cleanUps.push(() => writers.stop());

  await story.test('opens with its app, jobs, database, backups and alerts, and shows the old agents', async () => {
    await assertUpkeep(cluster, () => ({ isAgentOld: true }));
    for (const name of NODES) await assertRunsAgent(cluster, name, await readAgent(dist));
    const app = (await operator.apps.list(id, context.signal)).find((each) => each.id === APP);
    assert.deepEqual([app?.id, app?.jobs?.map(({ name }) => name)], [APP, ['cron.1', FAILING_JOB]]);
    const { database, alerts: alertStatus } = await cluster.look();
    assert.deepEqual(
      [database?.databases.map((each) => each.app).sort(), database?.backups?.url, alertStatus?.format],
      [[APP, ...(services?.databases ?? [])].sort(), bucket.url, 'json'],
    );
    assert.equal(await operator.backups.readPassphrase(id), bucket.passphrase);
  });

  const testServices = await services?.watch(cluster, story);
  // The visitors' result is kept apart from the update's, so that each has its own test.
  const updateBegan = Date.now();
  let update: Promise<UpdateResult> | undefined;
  const visits = underRequests(cluster, (report) => {
    update = operator.updates.update(id, { ...context, report });
    return Promise.allSettled([update]);
  });
  await Promise.allSettled([visits]);
  const updateEnded = Date.now();
  note('Update Nodes has ended.');

  await story.test("gets today's agent on every node from Update Nodes", async () => {
    assert.deepEqual((await update)?.updated, NODES);
    for (const name of NODES) await assertRunsAgent(cluster, name, await readAgent('dist'));
    await assertUpkeep(cluster, () => undefined);
  });

  await story.test('has answered every visit during the update', async (test) => {
    test.diagnostic(`${await visits} visits`);
  });

  await story.test('has lost no acknowledged row, and takes new ones', async (test) => {
    await writers.check();
    assert.ok(writers.commits.some(({ at }) => at > updateBegan && at < updateEnded));
    test.diagnostic(`${writers.commits.length} rows. The longest pause was ${writers.pauseSince(updateBegan)} s.`);
    assert.match(await psql(operator, id, 'TABLE notes'), /after the backup/);
  });

  await testServices?.();

  await story.test("has today's time zones and limits on every node", async () => {
    const show = `SET timezone = 'Asia/Calcutta'; SELECT name FROM pg_settings WHERE (name, reset_val)
      IN (('tcp_user_timeout', '20000'), ('temp_file_limit', '524288'), ('max_slot_wal_keep_size', '512'))`;
    for (const name of NODES) assert.equal(await sqlOn(cluster, name, show), '', name);
  });

  await story.test('restores the backup that the release took, and takes new ones in the same bucket', async () => {
    await operator.backups.restore(id, APP, { kind: 'backup', id: backup.id }, context);
    assert.match(await psql(operator, id, 'TABLE notes'), /in the backup/);
    await operator.ask(id, 'databases', 'backUpNow', {}, context);
    const backups = await operator.backups.list(id, context);
    assert.ok(backups.some(({ app, takenAt }) => app === APP && takenAt > updateEnded));
    assert.ok(backups.some((each) => each.id === backup.id));
  });

  await story.test(
    'tells the webhook when the problem that the release reported is over, and nothing else',
    async () => {
      await operator.apps.setConfig(id, APP, { MENDED: 'yes' }, context);
      assert.equal((await operator.apps.runJob(id, APP, FAILING_JOB, context)).outcome, 'succeeded');
      await waitForAlert(resolved);
      assert.deepEqual(alerts(), ['test', problem, resolved]);
    },
  );

  await story.test('goes on running the scheduled job', async () => {
    await witness.waitForRun(updateEnded);
  });

  await story.test('has never run the job twice for one due time, or twice at once', (test) => {
    witness.check();
    test.diagnostic(`${witness.runs().length} runs`);
  });

  await story.test('backs up the app only if the user has agreed, and Restore Cluster brings it back', async () => {
    const { apps, clusterRestores } = operator;
    const isAgreed = release !== VERSION_0_3;
    const earlier = await clusterRestores.list(id, bucket, context);
    assert.equal(
      earlier.some(({ takenAt }) => takenAt < updateBegan),
      isAgreed,
    );
    assert.equal(earlier.length > 0, isAgreed);
    await operator.ask(id, 'databases', isAgreed ? 'backUpNow' : 'includeAppsInBackups', {}, context);
    await apps.destroy(id, APP, context);
    await operator.databases.destroy(id, APP, context);

    const [newest = assert.fail()] = await clusterRestores.list(id, bucket, context);
    const restored = await clusterRestores.restore(id, { bucket, id: newest.id, apps: [APP] }, context);

    assert.deepEqual(restored.apps, [{ name: APP, outcome: 'restored', status: 200, notes: [] }]);
    assert.match(await psql(operator, id, 'TABLE notes'), /in the backup/);
    assert.equal((await apps.run(id, APP, 'echo $MENDED; cat /www/index.html', context)).output.trim(), 'yes\nhello');
  });

  await story.test('gets an HTTPS address from Repair Cluster', async () => {
    await operator.repairs.restore(id, context);
    assert.ok(await operator.apps.addresses.findLocalHttps(id, 'site', context.signal));
  });
}

/** The last release creates a cluster with every service. Today's build then updates it while all of them are in use. */
import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { REGISTRY_FOLDER } from '../../../src/agent/deploy/registry';
import type { Bucket } from '../../../src/core/model/data/backups';
import type { Operator } from '../../../src/core/operator';
import { movesData } from '../../../src/platforms/swarm/setup/waitForIdle';
import { deploy, siteOf } from '../apps/apps';
import { deployGallery, GALLERY, startUploads } from '../observers/uploads';
import { readAppRecord } from '../rig/appRecord';
import { deletingData, waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { startJobWitness } from '../rig/jobWitness';
import { nodesOf } from '../rig/nodes';
import { compressStandIn } from '../rig/replicas';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { runSteps } from '../rig/steps.mjs';
import { context, openCluster, openOperator, swarmSpec, type OpenCluster } from '../rig/window';
import { startWriters } from '../rig/writers';
import { assertRunsAgent, assertUpkeep, updateUnderRequests } from './agents';
import { buildRelease, LAST_RELEASE, needsRelease, readAgent } from './builds';
import { assertBlogGetsFile, assertBlogGetsOnlyCode, setUpBlog } from './composeApp';
import {
  assertIsPrivate,
  assertRedisIsKept,
  assertSchemaIsLeftAlone,
  assertWarningIsDismissed,
  INNER,
  setUpPrivateApp,
} from './privateApp';
import {
  assertKeyOperates,
  assertShopIsDeployed,
  assertShopIsPushed,
  assertShopNeedsNoQuestion,
  setUpShop,
  SHOP_API,
} from './shop';
import { backUpNotes, raiseAlert, readNotes, SITE, siteWith } from './site';

const USER = 'last-release';
/** It has no processes during the update, which they would only make slower. */
const LATER = 'later';
const NODES = ['last-1', 'last-2', 'last-3'] as const;

/** The jobs and alerts come before the database, so that their timers run while it is set up. */
async function createWith(release: Operator, bucket: Bucket, story: TestContext) {
  const [{ id }] = await Promise.all([
    release.clusters.create(swarmSpec('last', { instances: NODES.length }), context),
    // This is the base image of the gallery.
    compressStandIn('python:3.13-slim'),
  ]);
  const old = openCluster(release, id);
  const witness = await startJobWitness(await nodesOf(id), () => 1);
  await deploy(old, SITE, siteWith({ command: witness.command, schedule: '* * * * *' }));
  const alert = await raiseAlert(old, story);
  await release.databases.add(id, SITE, context);
  const shop = await setUpShop(old);
  const blog = await setUpBlog(old);
  await setUpPrivateApp(old);
  await deployGallery(old, bucket);
  await deploy(old, LATER, { ...siteOf('first'), counts: { web: 0 } });
  await release.apps.setConfig(id, LATER, { COLOUR: 'teal' }, context);
  const backup = await backUpNotes(old, bucket);
  await Promise.all([witness.waitForRun(0), alert.waitUntilSent()]);
  return { id, witness, alert, shop, blog, backup };
}

/** A window of its own also finds a cluster whose setup has failed. */
async function destroyCluster(): Promise<void> {
  const window = await openOperator(USER);
  try {
    for (const { id } of window.snapshots()) await window.clusters.destroy(id, deletingData);
  } finally {
    window.dispose();
  }
}

const readLater = async ({ operator, id }: OpenCluster): Promise<string> =>
  (await operator.apps.run(id, LATER, 'echo $(cat /www/index.html) $COLOUR', context)).output.trim();

/** The old agents have no gate, so only what an outage needs works. */
async function assertWorksBeforeUpdate(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  await assert.rejects(deploy(cluster, LATER, siteOf('built')), { remedy: 'updateAgents' });
  await operator.apps.rollBack(id, LATER, 1, context);
  assert.equal(await readLater(cluster), 'first');
  await operator.apps.scale(id, LATER, { web: 0 }, context);
}

async function assertBackupIsSeen(cluster: OpenCluster): Promise<void> {
  const { operator, id } = cluster;
  const node = await operator.nodes.connect(id, (await waitForDatabase(cluster)).primary);
  const backup = { hasEnded: false, wasSeen: false };
  const ended = operator.ask(id, 'databases', 'backUpNow', {}, context).finally(() => (backup.hasEnded = true));
  try {
    while (!backup.hasEnded && !backup.wasSeen) backup.wasSeen = await movesData(node, context.signal);
    await ended;
    assert.ok(backup.wasSeen);
  } finally {
    node.dispose();
  }
}

/** The gallery prints only when it starts, so its lines are from before `since`. */
const assertHasTraffic = ({ operator, id }: OpenCluster, since: number): Promise<void> =>
  eventually(async () => {
    const hour = { app: GALLERY, from: since, stepMinutes: 60, count: 1 };
    const { apps } = await operator.ask(id, 'traffic', 'traffic', hour, context);
    assert.ok((apps[0]?.requests[0] ?? 0) > 0, 'No request is counted.');
    const search = { since: since - 3_600_000, until: since, text: '', lines: 10 };
    assert.notDeepEqual((await operator.apps.searchLogs(id, GALLERY, search, context)).lines, []);
  });

async function assertNodesHaveBaseImage(cluster: OpenCluster): Promise<void> {
  const { base = assert.fail('The app has no moved base image.') } = await readAppRecord(cluster, GALLERY);
  const tags = `${REGISTRY_FOLDER}/docker/registry/v2/repositories/apps/_manifests/tags`;
  for (const name of NODES) assert.ok((await cluster.onNode(name, 'sudo', 'ls', tags)).includes(base), name);
}

async function assertSiteComesBack(cluster: OpenCluster, bucket: Bucket, backupId: string): Promise<void> {
  const { operator, id } = cluster;
  const readSite = async () => ({
    notes: await readNotes(cluster),
    valueAndPage: (await operator.apps.run(id, SITE, 'echo $MENDED; cat /www/index.html', context)).output,
  });
  const before = await readSite();
  assert.match(before.valueAndPage, /hello/);
  await operator.apps.destroy(id, SITE, context);
  await operator.databases.destroy(id, SITE, context);

  const restored = await operator.clusterRestores.restore(id, { bucket, id: backupId, apps: [SITE] }, context);

  assert.deepEqual(restored.apps, [{ name: SITE, outcome: 'restored', status: 200, notes: [] }]);
  assert.deepEqual(await readSite(), before);
}

it(`A cluster of the last release, ${LAST_RELEASE}`, needsRelease(LAST_RELEASE), async (story) => {
  const dist = await buildRelease(LAST_RELEASE);
  const cleanUps: (() => unknown)[] = [];
  story.after(async () => {
    for (const cleanUp of cleanUps) await cleanUp();
    await destroyCluster();
  });
  const s3 = await startS3Server(await mountBackupPrograms());
  cleanUps.push(() => s3.stop());
  const bucket = s3.bucket('backups');
  const old = await openOperator(USER, undefined, dist);
  const { id, witness, alert, shop, blog, backup } = await createWith(old, bucket, story).finally(() => old.dispose());

  const operator = await openOperator(USER);
  cleanUps.push(() => operator.dispose());
  const cluster = openCluster(operator, id);
  const openedAt = Date.now();
  const routers = (await nodesOf(id)).map(({ address }) => address);
  const uploads = startUploads(() => routers);
  cleanUps.push(() => uploads.stop());
  const writers = await startWriters(cluster);
  cleanUps.push(() => writers.stop());

  await story.test('opens with all that the release has set up, and shows the old agents', async () => {
    await assertUpkeep(cluster, () => ({ isAgentOld: true }));
    for (const name of NODES) await assertRunsAgent(cluster, name, await readAgent(dist));
    const site = (await operator.apps.list(id, context.signal)).find((each) => each.id === SITE);
    assert.deepEqual(
      site?.jobs?.map(({ name }) => name),
      ['cron.1', 'cron.2'],
    );
    const { database, alerts } = await cluster.look();
    assert.deepEqual(database?.databases.map(({ app }) => app).sort(), [INNER, SHOP_API, SITE]);
    assert.equal(database.backups?.url, bucket.url);
    assert.equal(alerts?.format, 'json');
    assert.equal(await operator.backups.readPassphrase(id), bucket.passphrase);
    await assertWarningIsDismissed(cluster);
    await assertNodesHaveBaseImage(cluster);
  });
  await story.test('follows the recorded deis.jsonc of a site with the old agents', () =>
    assertShopNeedsNoQuestion(cluster, shop),
  );
  await story.test('rolls back with the old agents, and offers their update for a deploy', () =>
    assertWorksBeforeUpdate(cluster),
  );
  await story.test('shows the requests and logs of the old agents', () => assertHasTraffic(cluster, openedAt));
  await story.test('sees a backup that an old agent takes, so that an update can wait for it', () =>
    assertBackupIsSeen(cluster),
  );
  await uploads.waitForMore(openedAt - 1);

  const updateBegan = Date.now();
  const { updated, visits } = await updateUnderRequests(cluster);
  const updateEnded = Date.now();
  story.diagnostic(`Update Nodes took ${Math.round((updateEnded - updateBegan) / 1000)} s.`);

  await runSteps(story, {
    agents: {
      title: "gets today's agent on every node from Update Nodes",
      async run() {
        assert.deepEqual(updated, NODES);
        for (const name of NODES) await assertRunsAgent(cluster, name, await readAgent('dist'));
        await assertUpkeep(cluster, () => undefined);
      },
    },
    visits: { title: 'has answered every visit during the update', run: () => visits },
    rows: {
      title: 'has lost no acknowledged row, and takes new ones',
      async run(t) {
        await writers.check();
        assert.ok(writers.commits.some(({ at }) => at > updateBegan && at < updateEnded));
        t.diagnostic(`${writers.commits.length} rows. The longest pause was ${writers.pauseSince(updateBegan)} s.`);
        writers.stop();
      },
    },
    push: {
      title: "releases the next push of the site's API, which keeps the value of its own and runs no SQL file again",
      run: () => assertShopIsPushed(cluster, shop),
    },
    deploy: {
      title: "asks a user only about the value of its own in the site's next deploy",
      run: () => assertShopIsDeployed(cluster, shop),
    },
    compose: {
      title: 'releases a push of an app from Compose with its stage, port and value, and says what is not applied',
      run: () => assertBlogGetsOnlyCode(cluster, blog),
    },
    writtenFile: {
      title: 'writes the deis.jsonc of that app, whose deploy keeps its stage, port and value',
      run: () => assertBlogGetsFile(cluster, blog),
    },
    key: {
      title: 'lets the key of the release operate apps, and names the value that differs from the file',
      run: () => assertKeyOperates(cluster),
    },
    traffic: { title: 'has kept its counts of requests and its logs', run: () => assertHasTraffic(cluster, openedAt) },
    uploads: {
      title: 'has lost no upload, and stores new ones',
      async run() {
        await uploads.waitForMore(updateEnded);
        await uploads.stop();
        assert.deepEqual(await uploads.findLost(routers[0] ?? ''), []);
      },
    },
    redis: {
      title: 'has the keys of its Redis, and a copy on every node',
      run: () => assertRedisIsKept(cluster),
    },
    warning: { title: 'keeps a warning dismissed', run: () => assertWarningIsDismissed(cluster) },
    baseImage: { title: 'keeps a moved base image on every node', run: () => assertNodesHaveBaseImage(cluster) },
    schema: {
      title: 'pushes no schema over rows in a change of values, a deploy or a rollback',
      run: () => assertSchemaIsLeftAlone(cluster),
    },
    private: { title: 'lets other apps reach the private app, and no visitor', run: () => assertIsPrivate(cluster) },
    restore: { title: 'restores the backup that the release took', run: () => backup.assertIsRestored(cluster) },
    alerts: {
      title: 'tells the webhook when the problem that the release reported is over, and nothing else',
      run: () => alert.assertEndIsReported(cluster),
    },
    job: {
      title: 'goes on running the scheduled job, never twice for one due time or twice at once',
      async run() {
        await witness.waitForRun(updateEnded);
        witness.check();
      },
    },
    backup: {
      title: 'takes new backups in the same bucket, from which Restore Cluster brings back an app',
      async run() {
        await operator.ask(id, 'databases', 'backUpNow', {}, context);
        await backup.assertIsKeptBesideNewer(cluster, updateEnded);
        const [newest = assert.fail(), ...earlier] = await operator.clusterRestores.list(id, bucket, context);
        assert.ok(earlier.some(({ takenAt }) => takenAt < updateBegan));
        await assertSiteComesBack(cluster, bucket, newest.id);
      },
    },
    https: {
      title: 'still has an HTTPS address after Repair Cluster',
      async run() {
        await operator.repairs.restore(id, context);
        assert.ok(await operator.apps.addresses.findLocalHttps(id, SITE, context.signal));
      },
    },
  });
});

/**
 * One cluster lives through all older releases, and gets each service from the first version that had it. Today's build then updates
 * each node from another release. The nodes are droplets, because a cluster on this computer has no access keys.
 */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { tokenSecret } from '../../../src/core/model/cluster/secretKeys';
import { messageOf } from '../../../src/core/model/errors';
import type { Operator } from '../../../src/core/operator';
import { deploy, siteOf } from '../apps/apps';
import { askAgent, sqlOn, waitForDatabase } from '../rig/database';
import { startDigitalOcean, type DigitalOcean } from '../rig/digitalOcean';
import { eventually, eventuallyInCloud } from '../rig/eventually';
import { redisUrlOf, valkeyCli, waitForRedis, waitForRelays } from '../rig/redis';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { stage } from '../rig/stage';
import { runSteps } from '../rig/steps.mjs';
import { visitNode } from '../rig/visitRouter';
import { context, openCluster, openOperator, secretsOf, swarmSpec, type OpenCluster } from '../rig/window';
import { assertRunsAgent, assertUpkeep, putAgent, SETTLE_MS, updateUnderRequests } from './agents';
import {
  buildRelease,
  FIRST_WITH_REDIS,
  LAST_RELEASE,
  needsRelease,
  readAgent,
  RELEASE,
  VERSION_0_3,
  VERSION_0_4,
  VERSION_0_5,
  VERSION_0_6,
  VERSION_0_7,
  VERSION_0_8,
  VERSION_0_9,
} from './builds';
import { backUpNotes, raiseAlert, SITE, siteWith } from './site';
import { assertDeployFollowsPlan, storePlan, type PlannedApp } from './storedPlan';

const NODES = ['chain-1', 'chain-2', 'chain-3'] as const;
const PLACE = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-1gb', instances: 3 } as const;
const PASSPHRASE = 'a long passphrase';
const { signal } = context;

/** Gives a function that installs a release on a user's computer, or else today's build, and opens a window in place of the last. */
function computersOf(rig: DigitalOcean, story: TestContext) {
  const windows = new Map<string, Operator>();
  story.after(() => windows.forEach((window) => window.dispose()));
  return async (user: 'owner' | 'colleague' | 'leaver', release?: string): Promise<Operator> => {
    windows.get(user)?.dispose();
    await secretsOf(user).store(tokenSecret('digitalocean'), rig.token);
    const window = await openOperator(user, rig.apiUrl, release && (await buildRelease(release)));
    windows.set(user, window);
    await window.refresh();
    return window;
  };
}

/** That release stops while DigitalOcean does not list its new SSH key, so its user runs Resume Setup. */
function createInFirstRelease({ clusters }: Operator): Promise<{ id: string }> {
  let created: string | undefined;
  const onCreated = (id: string): void => void (created = id);
  return eventuallyInCloud(
    () =>
      created === undefined
        ? clusters.create(swarmSpec('chain', PLACE), { ...context, onCreated })
        : clusters.resume(created, context),
    60_000,
  );
}

/** Gives both computers a key, and then revokes that of the leaver and that of the file. */
async function shareAccess({ operator, id }: OpenCluster, colleague: Operator, leaver: Operator): Promise<void> {
  await eventuallyInCloud(() => operator.refresh(id).then(() => operator.keys.list(id, signal)), SETTLE_MS);
  const file = await operator.access.export(id, PASSPHRASE);
  await colleague.access.import(file, PASSPHRASE, signal, 'Colleague');
  await leaver.access.import(file, PASSPHRASE, signal, 'Leaver');
  for (const { kind, name, fingerprint } of await operator.keys.list(id, signal))
    if (kind === 'file' || name === 'Leaver') await operator.keys.revoke(id, fingerprint, context);
}

async function assertLockedOut(computer: Operator, id: string): Promise<void> {
  for (const name of NODES) {
    const logIn = async () => (await computer.nodes.connect(id, name)).dispose();
    await eventuallyInCloud(() => assert.rejects(logIn, { code: 'sshAuthFailed' }), 30_000);
  }
}

/** Lets the site write files through each router in turn. Gives a function that waits for one more, and lists all acknowledged ones. */
async function keepStoringFiles(cluster: OpenCluster, story: TestContext): Promise<() => Promise<string[]>> {
  const { nodes, domain = '' } = await cluster.look();
  const stored: string[] = [];
  const end = new AbortController();
  story.after(() => end.abort());
  void (async () => {
    for (let number = 0; !end.signal.aborted; number++) {
      const router = nodes[number % nodes.length]?.publicAddress ?? '';
      const answer = await visitNode(router, `${SITE}.${domain}`, `/cgi-bin/store?${number}`);
      if (answer === 'stored') stored.push(`${number}`);
      await sleep(3_000);
    }
  })();
  return async () => {
    const before = stored.length;
    await eventually(async () => assert.ok(stored.length > before, 'The site stores no file.'), 30_000);
    return [...stored];
  };
}

/** The owner can read and save what she has, and any change offers the update. */
async function assertOnlyReads({ operator, id }: OpenCluster): Promise<void> {
  await operator.apps.readLogs(id, SITE, 10, signal);
  await operator.ask(id, 'databases', 'backUpNow', {}, context);
  const file = `${stage.folder}/${Date.now()}.dump`;
  await operator.backups.download(id, SITE, file, context);
  assert.match(await readFile(file, 'latin1'), /^PGDMP/);
  await assert.rejects(deploy({ operator, id }, SITE, siteWith()), { remedy: 'updateAgents' });
}

it('A cluster that has lived through every older release', needsRelease(RELEASE), async (story) => {
  const [rig, s3] = await Promise.all([startDigitalOcean(), mountBackupPrograms().then(startS3Server)]);
  const install = computersOf(rig, story);
  story.after(() => rig.close().finally(() => s3.stop()));
  const bucket = s3.bucket('backups');

  const creator = await install('owner', RELEASE);
  const { id } = await createInFirstRelease(creator);
  await deploy({ operator: creator, id }, SITE, siteWith());

  /** Resume Setup installs the release's agents without the reboots of Update Nodes. */
  async function moveTo(release: string): Promise<OpenCluster> {
    const window = await install('owner', release);
    await window.clusters.resume(id, context);
    return openCluster(window, id);
  }

  const withDatabase = await moveTo(VERSION_0_3);
  // The agents need a moment to learn each other's new version.
  await eventuallyInCloud(() => withDatabase.operator.databases.add(id, SITE, context), 20_000);
  // The first release has ignored the app's job.
  await deploy(withDatabase, SITE, siteWith());
  const alert = await raiseAlert(withDatabase, story);
  const backup = await backUpNotes(withDatabase, bucket);
  await alert.waitUntilSent();

  const withRedis = await moveTo(FIRST_WITH_REDIS);
  const leaver = await install('leaver', FIRST_WITH_REDIS);
  await shareAccess(withRedis, await install('colleague', FIRST_WITH_REDIS), leaver);
  const keys = await withRedis.operator.keys.list(id, signal);
  const storage = { kind: 'bucket', bucket } as const;
  await withRedis.operator.apps.folders.add(id, { app: SITE, path: '/data', storage, inherit: false }, context);
  // It comes last, because these agents can take back a young primary that they have handed over.
  await withRedis.operator.redis.add(id, SITE, context);

  const operator = await install('owner');
  const cluster = openCluster(operator, id);
  const inSite = async (command: string) => (await operator.apps.run(id, SITE, command, context)).output.trim();
  const listStored = await keepStoringFiles(cluster, story);
  await valkeyCli(cluster, SITE, 'RPUSH versions first');

  await story.test('opens with its services, and offers the update', async () => {
    const { nodes, database, alerts } = await cluster.look();
    for (const { name, upkeep } of nodes) assert.equal(upkeep?.isAgentOld, true, name);
    assert.equal(database?.backups?.url, bucket.url);
    assert.equal(alerts?.format, 'json');
    assert.equal(await operator.backups.readPassphrase(id), bucket.passphrase);
    await assertOnlyReads(cluster);
    await listStored();
  });

  // The primary of Redis goes first, so that all agents are still those that could take it back.
  const { primary, replicas } = await waitForRedis(cluster, SITE);
  const order = [primary, ...replicas];
  const releases = [FIRST_WITH_REDIS, VERSION_0_4, VERSION_0_9];
  let planned: PlannedApp | undefined;

  /** The nodes that are not updated yet get the agent of the release. */
  const repairWith = (release: string, updated: readonly string[]) =>
    story.test(`keeps today's agents when a colleague with ${release} runs Repair Cluster`, async () => {
      const colleague = await install('colleague', release);
      await colleague.repairs.restore(id, context);
      for (const name of updated) await assertRunsAgent(cluster, name, await readAgent('dist'));
      await Promise.all([waitForDatabase(cluster), waitForRedis(cluster, SITE)]);
      if (release !== VERSION_0_6) return;
      // Today's agents refuse a deploy of that version, so they make way for a moment.
      for (const name of updated) await putAgent(cluster, name, await readAgent(await buildRelease(release)));
      planned = await storePlan(openCluster(colleague, id));
      for (const name of updated) await putAgent(cluster, name, await readAgent('dist'));
      await Promise.all([waitForDatabase(cluster), waitForRedis(cluster, SITE)]);
    });

  for (const [index, release] of releases.entries()) {
    const name = order[index] ?? assert.fail();
    // There are more releases than nodes, so the last node lives through five.
    if (release === VERSION_0_9)
      for (const earlier of [VERSION_0_5, VERSION_0_6, VERSION_0_7, VERSION_0_8])
        await repairWith(earlier, order.slice(0, index));
    if (release !== FIRST_WITH_REDIS) await repairWith(release, order.slice(0, index));

    if (release === VERSION_0_9)
      await story.test(
        `shows the old agent, saves data and refuses a deploy while one node has ${release}`,
        async () => {
          assert.equal((await cluster.look()).nodes.find((node) => node.name === name)?.upkeep?.isAgentOld, true);
          await assertOnlyReads(cluster);
        },
      );

    await story.test(`updates a node of ${release} with no failed request`, async () => {
      await assertRunsAgent(cluster, name, await readAgent(await buildRelease(release)));
      let atReboot: Promise<string | undefined> | undefined;
      const { updated, visits } = await updateUnderRequests(cluster, name, (text) => {
        if (release === VERSION_0_9 && text.startsWith(`Update ${name}: Reboot`))
          atReboot ??= askAgent(cluster, primary, 'status', {}).then(({ redis }) => redis?.[0]?.primary, messageOf);
      });
      assert.deepEqual(updated, [name]);
      await assertRunsAgent(cluster, name, await readAgent('dist'));
      if (release === VERSION_0_9) {
        // The last node's return ends the time of the Sentinels, and the election that follows may choose any node.
        const others = (await cluster.look()).nodes.flatMap((node) => (node.name === name ? [] : node.privateAddress));
        assert.ok(others.includes(await atReboot), `At the reboot, the primary of Redis was ${await atReboot}.`);
        await waitForRelays(cluster, SITE);
      } else assert.notEqual((await waitForRedis(cluster, SITE)).primary, name);
      assert.equal(await valkeyCli(cluster, SITE, `RPUSH versions ${release}`), `${index + 2}`);
      await visits;
    });
  }

  await runSteps(story, {
    agents: { title: 'then has nothing due on any node', run: () => assertUpkeep(cluster, () => undefined) },
    redis: {
      title: 'has kept every write to its Redis',
      async run() {
        const client = ['valkey-cli', '--no-auth-warning', '-u', await redisUrlOf(cluster, SITE)];
        const versions = await cluster.onNode(primary, ...client, 'LRANGE', 'versions', '0', '-1');
        assert.deepEqual(versions.split('\n'), ['first', ...releases]);
      },
    },
    folder: {
      title: "has lost no file of its shared folder, which has today's mount options",
      async run() {
        const stored = await listStored();
        assert.deepEqual((await inSite(`cd /data && cat ${stored.join(' ')}`)).split(/\s+/), stored);
        assert.equal(await inSite('chmod 755 /data && echo done'), 'done');
        for (const name of NODES)
          assert.match(await cluster.onNode(name, 'sudo', 'sh', '-c', 'cat /proc/$(pgrep -x s3fs)/maps'), /no-modes/);
      },
    },
    database: {
      title: "has today's time zones and limits on every node",
      async run() {
        const findOldLimits = `SET timezone = 'Asia/Calcutta'; SELECT name FROM pg_settings WHERE (name, reset_val)
          IN (('tcp_user_timeout', '20000'), ('temp_file_limit', '524288'), ('max_slot_wal_keep_size', '512'))`;
        for (const name of NODES) assert.equal(await sqlOn(cluster, name, findOldLimits), '', name);
      },
    },
    restore: {
      title: 'has its rows, and restores the backup of version 0.3.0',
      run: () => backup.assertIsRestored(cluster),
    },
    backup: {
      title: 'takes new backups in the same bucket, with the apps only once the user has agreed',
      async run() {
        const since = Date.now();
        await operator.ask(id, 'databases', 'backUpNow', {}, context);
        assert.deepEqual(await operator.clusterRestores.list(id, bucket, context), []);
        await operator.ask(id, 'databases', 'includeAppsInBackups', {}, context);
        assert.notDeepEqual(await operator.clusterRestores.list(id, bucket, context), []);
        await backup.assertIsKeptBesideNewer(cluster, since);
      },
    },
    alerts: {
      title: 'tells the webhook when the problem that version 0.3.0 reported is over, and nothing else',
      run: () => alert.assertEndIsReported(cluster),
    },
    plan: {
      title: 'asks about no edit in the next deploy of an app that version 0.6.0 has planned',
      run: () => assertDeployFollowsPlan(cluster, planned ?? assert.fail('No plan was stored.')),
    },
    keys: {
      title: 'has the same access keys, and a revoked one stays out',
      async run() {
        assert.deepEqual(await operator.keys.list(id, signal), keys);
        await assertLockedOut(leaver, id);
      },
    },
    colleague: {
      title:
        'asks a colleague to update the extension, and then lets them deploy under their name until that key is revoked',
      async run() {
        const outdated = await install('colleague', LAST_RELEASE);
        await outdated.apps.readLogs(id, SITE, 10, signal);
        await assert.rejects(deploy({ operator: outdated, id }, 'blog', siteOf('first')), /Update the extension/);
        const colleague = await install('colleague');
        await deploy({ operator: colleague, id }, 'blog', siteOf('first'));
        assert.equal((await operator.apps.readDetails(id, 'blog', signal)).releases[0]?.by, 'Colleague');
        await operator.keys.revoke(id, 'Colleague', context);
        await assertLockedOut(colleague, id);
      },
    },
  });
});

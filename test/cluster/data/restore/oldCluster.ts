/** The cluster that is backed up and then destroyed. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { clusterTag } from '../../../../src/core/model/cluster/cluster';
import { parsePublicKey } from '../../../../src/core/model/publicKey';
import { generateHostKey } from '../../../../src/core/ssh/keys/firstLogin';
import { startReceiver } from '../../../webhookReceiver';
import { countRequests } from '../../rig/countingProxy';
import { deletingData } from '../../rig/database';
import { eventually } from '../../rig/eventually';
import { docker, nodesOf } from '../../rig/nodes';
import { restic } from '../../rig/oldBackups';
import { addName, startPebble } from '../../rig/pebble';
import { mountBackupPrograms, startS3Server } from '../../rig/s3Server';
import { INTERNET } from '../../rig/stage';
import { context } from '../../rig/window';
import { backUp, openEmptiedCluster, subtestsOf } from '../cluster';
import { addShop, addSite } from './oldApps';
import { DOMAIN, SITE, siteOn } from './site';

export type OldCluster = Awaited<ReturnType<typeof backUpOldCluster>>;

/** What outlives the cluster. The new cluster restores from `countedBucket`, which has the same objects and notes its `requests`. */
async function startServices(story: TestContext) {
  const root = await mountBackupPrograms();
  const s3 = await startS3Server(root);
  story.after(() => s3.stop());
  const bucket = s3.bucket('backups');
  const { bucket: countedBucket, requests, stop } = await countRequests(bucket);
  story.after(stop);
  const pebble = await startPebble(86_400);
  story.after(() => pebble.close());
  return { root, bucket, countedBucket, requests, pebble, receiver: await startReceiver(story, INTERNET) };
}

/** The site has the row 1 in the backup `older`, and the rows 1 and 2 in `newer`. */
export async function backUpOldCluster(story: TestContext) {
  const services = await startServices(story);
  const { root, bucket, pebble, receiver } = services;
  const cluster = await openEmptiedCluster(story);
  const { operator, id } = cluster;
  const step = subtestsOf(story, cluster);
  await Promise.all([addSite(story, cluster, bucket), addShop(cluster, receiver.origin)]);
  const gitKey = parsePublicKey((await generateHostKey()).publicLine);
  await operator.git.addKey(id, gitKey, context.signal);
  const alerts = { url: `${receiver.origin}/alert`, heartbeatUrl: `${receiver.origin}/beat`, format: 'json' } as const;
  await operator.alerts.setUp(id, alerts, context);

  await step('the site gets a certificate', async () => {
    addName(DOMAIN, (await nodesOf(id))[0]?.address ?? assert.fail());
    await operator.apps.https.enable(id, { directory: pebble.directory }, context.signal);
    await eventually(async () => {
      const { certificates } = await operator.apps.readDetails(id, SITE, context.signal);
      const certificate = certificates?.find(({ domain }) => domain === DOMAIN);
      assert.equal(certificate?.state, 'issued', JSON.stringify(certificate));
    }, 45_000);
  });

  const site = siteOn(cluster, bucket);
  await operator.backups.setUp(id, bucket, context);
  const older = await site.findNewest();
  await site.sql('INSERT INTO t VALUES (2)');
  await backUp(cluster);
  const newer = await site.findNewest();

  await step('an unchanged image is not uploaded again', async () => {
    const { summary } = JSON.parse(await restic(root, bucket, 'cat', 'snapshot', newer.apps, '--no-lock')) as {
      summary: { data_added: number; total_bytes_processed: number };
    };
    assert.ok(summary.total_bytes_processed > 10e6, 'The backup lacks the images.');
    assert.ok(summary.data_added < 100e3, `${summary.data_added} bytes were uploaded.`);
  });

  await step('a shared folder can use the bucket and the key of the backups', async () => {
    const request = { app: SITE, path: '/data', storage: { kind: 'backups' }, inherit: false } as const;
    await operator.apps.folders.add(id, request, context);
    assert.equal(await site.shell('cat /data/file'), 'first');
  });
  return { ...services, cluster, gitKey, older, newer };
}

export async function destroyOldCluster(t: TestContext, { cluster }: OldCluster): Promise<void> {
  const { operator, id } = cluster;
  await t.test('Destroy Cluster names the databases, also when all nodes are off', async () => {
    await assert.rejects(operator.clusters.destroy(id, context), /"deleteDatabases": true.*shop \(\d+ [kM]B\)/);
    for (const { name } of await nodesOf(id))
      await operator.nodes.power(id, name, 'power_off', context, { breakQuorum: true });
    await assert.rejects(operator.clusters.destroy(id, context), /shop, shop\.cache.* site .*out of date/);
  });
  await t.test('Destroy Cluster leaves no volume on this computer', async () => {
    await operator.clusters.destroy(id, deletingData);
    assert.deepEqual(await docker(['volume', 'ls', '--quiet', `--filter=label=deis.cluster=${clusterTag(id)}`]), []);
  });
}

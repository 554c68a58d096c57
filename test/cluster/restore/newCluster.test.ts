import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Bucket } from '../../../src/core/model/backups';
import { tokenSecret } from '../../../src/core/model/secretKeys';
import type { Operator } from '../../../src/core/operator';
import { databaseCluster, deletingData, sqlAsApp, sqlOn, waitForDatabase } from '../rig/database';
import { startDigitalOcean } from '../rig/digitalOcean';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { context, openCluster, openOperator, secretsOf, swarmSpec } from '../rig/window';

const APP = 'diary';

/** Gives a function that runs SQL in the new app's database. */
async function addApp(operator: Operator, id: string): Promise<(sql: string) => Promise<string>> {
  await operator.apps.create(id, APP, context);
  await operator.databases.add(id, APP, context);
  return (sql) => sqlAsApp(openCluster(operator, id), APP, sql);
}

/** Gives the id of the cluster, which no longer exists. */
async function backUpAndDestroy(bucket: Bucket): Promise<string> {
  const { operator, id } = await databaseCluster('lost', 3);
  try {
    const psql = await addApp(operator, id);
    await psql("CREATE TABLE days AS SELECT 'the first day'");
    await operator.backups.setUp(id, bucket, context);
    return id;
  } finally {
    await operator.clusters.destroy(id, deletingData).finally(() => operator.dispose());
  }
}

it('A new cluster on droplets, made on another computer', { timeout: 1_500_000 }, async (t) => {
  const s3 = await startS3Server(await mountBackupPrograms());
  t.after(() => s3.stop());
  const bucket = s3.bucket('backups');
  const oldId = await backUpAndDestroy(bucket);

  const rig = await startDigitalOcean();
  t.after(() => rig.close());
  await secretsOf('heir').store(tokenSecret('digitalocean'), rig.token);
  const operator = await openOperator('heir', rig.apiUrl);
  t.after(() => operator.dispose());
  const place = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: 's-1vcpu-1gb', instances: 3 } as const;
  const { id } = await operator.clusters.create(swarmSpec('heir', { ...place, swapSizeMb: 1024 }), context);
  const psql = await addApp(operator, id);

  await t.test("restores another cluster's backup with only the bucket and the passphrase", async () => {
    await assert.rejects(operator.backups.list(id, context, { ...bucket, passphrase: 'wrong' }), {
      code: 'wrongPassphrase',
    });
    const backup = (await operator.backups.list(id, context, bucket)).find(({ app }) => app === APP);
    assert.equal(backup?.cluster, oldId);
    await operator.backups.restore(id, APP, { kind: 'backup', id: backup.id, bucket }, context);
    assert.match(await psql('TABLE days'), /the first day/);
  });

  await t.test('keeps the data and the disks through Resize Nodes, and raises the connection limit', async () => {
    await assert.rejects(operator.sizes.resize(id, 's-1vcpu-512mb-10gb', context), /databases need nodes with/);
    // The rig's droplets all see this computer's memory, so the limit of a smaller size is set by hand.
    const cluster = openCluster(operator, id);
    await sqlOn(cluster, (await waitForDatabase(cluster)).primary, 'ALTER ROLE app_diary CONNECTION LIMIT 37');
    const { cost, database } = await operator.sizes.resize(id, 's-2vcpu-4gb', context);
    assert.deepEqual([cost.monthly, database?.copies.length], [72, 3]);
    assert.match(await psql('TABLE days'), /the first day/);
    assert.match(await psql('SELECT rolconnlimit FROM pg_roles WHERE rolname = current_user'), /^82$/m);
  });

  await t.test('keeps the data when the resize is undone', async () => {
    const { cost, database } = await operator.sizes.resize(id, place.sizeSlug, context);
    assert.deepEqual([cost.monthly, database?.copies.length], [18, 3]);
    assert.match(await psql('TABLE days'), /the first day/);
  });

  await t.test('names its database to a computer that has only the token', async () => {
    await secretsOf('colleague').store(tokenSecret('digitalocean'), rig.token);
    const colleague = await openOperator('colleague', rig.apiUrl);
    t.after(() => colleague.dispose());
    await assert.rejects(colleague.clusters.destroy(id, context), /The database of diary will be permanently deleted/);
  });
});

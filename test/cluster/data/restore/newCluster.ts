/** Three droplets of another user, who has only the bucket and the passphrase. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { tokenSecret } from '../../../../src/core/model/cluster/secretKeys';
import type { Operator } from '../../../../src/core/operator';
import { deploy, siteOf } from '../../apps/apps';
import { makeBackupDue, sqlAsApp, sqlOn, waitForDatabase } from '../../rig/database';
import { startDigitalOcean } from '../../rig/digitalOcean';
import { eventuallyInCloud } from '../../rig/eventually';
import { restic } from '../../rig/oldBackups';
import { context, openCluster, openOperator, secretsOf, storageOf, swarmSpec } from '../../rig/window';
import type { OldCluster } from './oldCluster';
import { SITE } from './site';

const SIZE = 's-1vcpu-1gb';

export type NewCluster = Awaited<ReturnType<typeof createNewCluster>>;

/** It has an app of its own with the name of the site. */
export async function createNewCluster(story: TestContext) {
  const rig = await startDigitalOcean();
  const operators: Operator[] = [];
  story.after(async () => {
    for (const each of operators) each.dispose();
    await rig.close();
  });
  async function openWindowOf(user: string): Promise<Operator> {
    // In a lab, the droplets of an earlier run are gone.
    rmSync(storageOf(user), { recursive: true, force: true });
    await secretsOf(user).store(tokenSecret('digitalocean'), rig.token);
    const opened = await openOperator(user, rig.apiUrl);
    operators.push(opened);
    return opened;
  }
  const operator = await openWindowOf('heir');
  const place = { provider: 'digitalocean', regionSlug: 'fra1', sizeSlug: SIZE, instances: 3 } as const;
  const spec = swarmSpec('new', { ...place, domain: 'new.test', swapSizeMb: 1024 });
  const cluster = openCluster(operator, (await operator.clusters.create(spec, context)).id);
  await deploy(cluster, SITE, siteOf('another site'));
  const routers = (await cluster.look()).nodes.map(({ publicAddress = '' }) => publicAddress);
  return { cluster, routers, openWindowOf };
}

export async function testSharedBucket(t: TestContext, { root, bucket }: OldCluster, { cluster }: NewCluster) {
  const { operator, id } = cluster;
  const listSnapshots = async () => (await restic(root, bucket, 'list', 'snapshots', '--no-lock')).trim().split('\n');
  const before = await listSnapshots();
  await operator.backups.setUp(id, bucket, context);
  t.after(() => operator.ask(id, 'databases', 'stopBackups', {}, context));
  const since = Date.now();
  await makeBackupDue(cluster, 'new-1');
  await eventuallyInCloud(async () => {
    const { backups, database } = await cluster.look();
    assert.deepEqual([backups?.includesApps, backups?.problem, database], [true, undefined, undefined]);
    assert.ok((backups?.lastAt ?? 0) > since);
  }, 90_000);
  const after = await listSnapshots();
  assert.deepEqual(
    before.filter((snapshot) => !after.includes(snapshot)),
    [],
  );
  assert.equal(after.length, before.length + 2);
}

/** The shop must be restored. */
export async function testResize({ cluster }: NewCluster) {
  const { operator, id } = cluster;
  const psql = (sql: string) => sqlAsApp(cluster, 'shop', sql);
  await assert.rejects(operator.sizes.resize(id, 's-1vcpu-512mb-10gb', context), /databases need nodes with/);
  // The rig's droplets all see this computer's memory, so the limit of a smaller size is set by hand.
  await sqlOn(cluster, (await waitForDatabase(cluster)).primary, 'ALTER ROLE app_shop CONNECTION LIMIT 37');
  const { cost, database } = await operator.sizes.resize(id, 's-2vcpu-4gb', context);
  assert.deepEqual([cost.monthly, database?.copies.length], [72, 3]);
  assert.match(await psql('TABLE releases'), /^500$/m);
  assert.match(await psql('SELECT rolconnlimit FROM pg_roles WHERE rolname = current_user'), /^82$/m);
  // A disk that has grown could never shrink, so the higher price would stay.
  const former = (await operator.sizes.listSizes(id, context.signal)).find(({ size }) => size.slug === SIZE);
  assert.equal((former ?? assert.fail()).refusal, undefined);
}

/** The shop must be restored. */
export async function testTokenOnly({ cluster, openWindowOf }: NewCluster) {
  const colleague = await openWindowOf('colleague');
  await assert.rejects(
    colleague.clusters.destroy(cluster.id, context),
    /The databases of shop.* will be permanently deleted/,
  );
}

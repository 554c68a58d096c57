import assert from 'node:assert/strict';
import type { Bucket } from '../../../../src/core/model/data/backups';
import { deploy, siteOf } from '../../apps/apps';
import { deletingData } from '../../rig/database';
import { eventually } from '../../rig/eventually';
import { mountBackupPrograms, startS3Server } from '../../rig/s3Server';
import type { Steps } from '../../rig/steps.mjs';
import { visitNode, visitRouter } from '../../rig/visitRouter';
import { context, openOperator, swarmSpec } from '../../rig/window';
import { ensureLastNodes } from './members';
import { once } from './once';
import type { UserServers } from './userServers';

const DOMAIN = 'www.blog.test';

/** Leaves only the backup of a cluster on this computer. */
async function backUpLocalSite(bucket: Bucket): Promise<void> {
  const operator = await openOperator('mover');
  const { apps, clusters } = operator;
  const local = await clusters.create(swarmSpec('here', { instances: 3 }), context);
  try {
    await deploy({ operator, id: local.id }, 'blog', siteOf('moved'));
    await apps.setConfig(local.id, 'blog', { KEY: 'secret' }, context);
    await apps.addDomain(local.id, 'blog', DOMAIN, context);
    await deploy({ operator, id: local.id }, 'api', siteOf('api', { build: 'cp /www/index.html /www/api' }));
    await apps.setSettings(local.id, 'api', { isPrivate: true }, context);
    await apps.setSettings(local.id, 'blog', { paths: [{ prefix: '/api', app: 'api' }] }, context);
    await operator.backups.setUp(local.id, bucket, context);
  } finally {
    await clusters.destroy(local.id, deletingData).finally(() => operator.dispose());
  }
}

const ensureBackup = once(async ({ story, operator }) => {
  assert.equal(operator.snapshots().length, 0, 'Only one cluster may run at a time, so also choose the step "backup".');
  const s3 = await startS3Server(await mountBackupPrograms());
  story.after(() => s3.stop());
  const bucket = s3.bucket('backups');
  await backUpLocalSite(bucket);
  return bucket;
});

export const backupSteps = (servers: UserServers): Steps => ({
  backup: {
    title: 'is preceded by a cluster on this computer, which backs up a site',
    run: () => ensureBackup(servers),
  },
});

export function restoreSteps(servers: UserServers): Steps {
  const { operator, lastNodes } = servers;
  const { apps, clusterRestores } = operator;
  return {
    restore: {
      title: 'gets a site of two apps from the backup of a cluster on this computer',
      async run() {
        const bucket = await ensureBackup(servers);
        const { id } = await ensureLastNodes(servers);

        const [backup = assert.fail()] = await clusterRestores.list(id, bucket, context);
        const result = await clusterRestores.restore(id, { bucket, id: backup.id, isOldClusterGone: true }, context);

        const addresses = lastNodes.map(({ publicAddress }) => publicAddress);
        assert.deepEqual(result, {
          apps: ['api', 'blog'].map((name) => ({ name, outcome: 'restored', status: 200, notes: [] })),
          records: [{ name: DOMAIN, addresses }],
        });
        for (const address of addresses)
          for (const host of [DOMAIN, 'blog.example.com']) {
            await eventually(async () => assert.equal(await visitRouter(address, host), 'moved'));
            await eventually(async () => assert.equal(await visitNode(address, host, '/api'), 'api'));
          }
        assert.equal((await apps.run(id, 'blog', 'echo $KEY', context)).output.trim(), 'secret');
        assert.deepEqual(
          (await apps.list(id, context.signal)).filter(({ isPaused }) => isPaused),
          [],
        );
      },
    },
  };
}

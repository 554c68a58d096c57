/** Restore Cluster between places: from a cluster on this computer to servers of the user. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { deploy, siteOf } from '../apps/apps';
import { deletingData } from '../rig/database';
import { eventually } from '../rig/eventually';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { startServer, testLogins } from '../rig/servers';
import { visitNode, visitRouter } from '../rig/visitRouter';
import { context, openOperator, swarmSpec } from '../rig/window';

const DOMAIN = 'www.site.test';

it("A site of two apps moves from this computer to the user's servers", { timeout: 900_000 }, async (test) => {
  const [operator, s3] = await Promise.all([openOperator('mover'), mountBackupPrograms().then(startS3Server)]);
  test.after(() => (operator.dispose(), testLogins.dispose(), s3.stop()));
  const { apps, clusters, clusterRestores } = operator;
  const bucket = s3.bucket('backups');
  const local = await clusters.create(swarmSpec('here', { instances: 3 }), context);
  try {
    await deploy({ operator, id: local.id }, 'site', siteOf('moved'));
    await apps.setConfig(local.id, 'site', { KEY: 'secret' }, context);
    await apps.addDomain(local.id, 'site', DOMAIN, context);
    await deploy({ operator, id: local.id }, 'api', siteOf('api', { build: 'cp /www/index.html /www/api' }));
    await apps.setSettings(local.id, 'api', { isPrivate: true }, context);
    await apps.setSettings(local.id, 'site', { paths: [{ prefix: '/api', app: 'api' }] }, context);
    await operator.backups.setUp(local.id, bucket, context);
  } finally {
    await clusters.destroy(local.id, deletingData);
  }
  const machines = await Promise.all([45, 46, 47].map((number) => startServer(number)));
  test.after(() => Promise.all(machines.map(({ machine }) => machine.remove())));
  const place = { provider: 'servers', instances: 3, domain: 'example.com' } as const;
  const servers = machines.map(({ login }) => login);
  const { id } = await clusters.create(swarmSpec('there', { ...place, servers }), context);

  const [backup = assert.fail()] = await clusterRestores.list(id, bucket, context);
  const result = await clusterRestores.restore(id, { bucket, id: backup.id, isOldClusterGone: true }, context);

  const addresses = machines.map(({ publicAddress }) => publicAddress);
  assert.deepEqual(result, {
    apps: ['api', 'site'].map((name) => ({ name, outcome: 'restored', status: 200, notes: [] })),
    records: [{ name: DOMAIN, addresses }],
  });
  for (const address of addresses)
    for (const host of [DOMAIN, 'site.example.com']) {
      await eventually(async () => assert.equal(await visitRouter(address, host), 'moved'));
      await eventually(async () => assert.equal(await visitNode(address, host, '/api'), 'api'));
    }
  assert.equal((await apps.run(id, 'site', 'echo $KEY', context)).output.trim(), 'secret');
  assert.equal((await apps.list(id, context.signal))[0]?.isPaused, undefined);
});

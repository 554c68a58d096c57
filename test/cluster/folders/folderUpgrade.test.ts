/** The first version with shared folders mounted them with other options. Update Nodes mounts them anew while an app stores uploads. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { clusterTag } from '../../../src/core/model/cluster';
import { buildRelease, needsRelease } from '../upgrade/builds';
import { deployGallery, GALLERY, MEDIA, startUploads } from '../observers/uploads';
import { containers, nodesOf } from '../rig/nodes';
import { mountBackupPrograms, startS3Server } from '../rig/s3Server';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

const FIRST_WITH_FOLDERS = '8230fbec';
const USER = 'old-folders';

it('Update Nodes mounts a shared folder anew, and loses no file', needsRelease(FIRST_WITH_FOLDERS), async (t) => {
  const [dist, s3] = await Promise.all([buildRelease(FIRST_WITH_FOLDERS), mountBackupPrograms().then(startS3Server)]);
  t.after(() => s3.stop());
  const old = await openOperator(USER, undefined, dist);
  const { id } = await old.clusters.create(swarmSpec('mounts', { instances: 3 }), context);
  t.after(() => containers.destroy(clusterTag(id)));
  await deployGallery(openCluster(old, id), s3.bucket('backups')).finally(() => old.dispose());

  const operator = await openOperator(USER);
  t.after(() => operator.dispose());
  const routers = (await nodesOf(id)).map(({ address }) => address);
  const uploads = startUploads(() => routers);
  t.after(() => uploads.stop());
  const chmod = async () => (await operator.apps.run(id, GALLERY, `chmod 755 ${MEDIA} && echo done`, context)).output;
  assert.match(await chmod(), /not permitted/);
  await uploads.waitForMore(Date.now());

  await operator.updates.update(id, context);
  await uploads.waitForMore(Date.now());
  await uploads.stop();
  assert.deepEqual(await uploads.findLost(routers[0] ?? ''), []);
  t.diagnostic(`0 of ${uploads.stored.length} files are lost.`);
  assert.equal((await chmod()).trim(), 'done');
  const cluster = openCluster(operator, id);
  for (const { name } of await nodesOf(id))
    assert.match(await cluster.onNode(name, 'sudo', 'sh', '-c', 'cat /proc/$(pgrep -x s3fs)/maps'), /no-modes/);
});

/** A queue in a Redis and uploads to a shared folder, both under load. */
import assert from 'node:assert/strict';
import { deployQueue, observeQueue, QUEUE } from '../../cluster/observers/queue';
import { deployGallery, startUploads } from '../../cluster/observers/uploads';
import { waitForRedis } from '../../cluster/rig/redis';
import { mountBackupPrograms, startS3Server } from '../../cluster/rig/s3Server';
import type { OpenCluster } from '../../cluster/rig/window';

export type Services = Awaited<ReturnType<typeof startServices>>;

export async function startServices(cluster: OpenCluster, routers: readonly string[]) {
  const s3 = await startS3Server(await mountBackupPrograms());
  await deployGallery(cluster, s3.bucket('backups'));
  await deployQueue(cluster);
  const queue = await observeQueue(cluster);
  const uploads = startUploads(() => routers);
  let checkedCount = 0;

  return {
    /** No job and no upload may be lost. Gives the figures in words. */
    async check(): Promise<string> {
      await waitForRedis(cluster, QUEUE, undefined, 300_000);
      const jobs = await queue.check();
      await uploads.waitForMore(Date.now());
      const files = uploads.stored.slice(checkedCount);
      checkedCount += files.length;
      assert.deepEqual(await uploads.findLost(routers[0] ?? '', files), [], 'Acknowledged uploads are lost.');
      return `${jobs} All ${checkedCount} uploads exist.`;
    },
    countLostJobs: () => queue.findLost().then(({ lost, of }) => ({ lost: lost.length, of })),
    async countLostUploads(router: string): Promise<{ lost: number; of: number }> {
      return { lost: (await uploads.findLost(router)).length, of: uploads.stored.length };
    },
    async stop(): Promise<void> {
      queue.stop();
      await uploads.stop();
    },
    stopBucket: () => s3.stop(),
  };
}

/** Two apps: the gallery gets a folder in a bucket, and `notes` one on this computer. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { TestContext } from 'node:test';
import type { FolderRequest } from '../../../../src/core/ports/folders';
import { askGallery, GALLERY, isStored, MEDIA, upload } from '../../observers/uploads';
import { relayBucket } from '../../rig/bucketRelay';
import { nodesOf } from '../../rig/nodes';
import { mountBackupPrograms, startS3Server } from '../../rig/s3Server';
import { context, type OpenCluster } from '../../rig/window';

export const NOTES = 'notes';

export type FolderApps = Awaited<ReturnType<typeof prepareFolderApps>>;

/** It starts the bucket, and deploys nothing yet. */
export async function prepareFolderApps(story: TestContext, cluster: OpenCluster) {
  const s3 = await startS3Server(await mountBackupPrograms());
  const relay = await relayBucket(s3.bucket('backups'));
  story.after(() => {
    relay.stop();
    s3.stop();
  });
  const { operator, id } = cluster;
  const { apps } = operator;
  const { folders } = apps;
  const nodes = await nodesOf(id);
  const routers = nodes.map(({ address }) => address);
  const [first = '', second = ''] = routers;
  const place = { ...relay.bucket, url: `${relay.bucket.url}/shared-folders/${GALLERY}`, region: 'us-east-1' };

  const add = (changes: Partial<FolderRequest> = {}, on = context) =>
    folders.add(
      id,
      { app: GALLERY, path: MEDIA, storage: { kind: 'bucket', bucket: relay.bucket }, inherit: false, ...changes },
      on,
    );
  const shell = (node: string, script: string) => cluster.onNode(node, 'sudo', 'sh', '-c', script);
  const onAll = (script: string) => Promise.all(nodes.map(({ name }) => shell(name, script)));
  const processes = async (): Promise<string[]> =>
    (await onAll(`docker ps -q --filter label=deis.app=${GALLERY}`)).join(' ').match(/\w+/g) ?? [];
  const problems = async (app = GALLERY) =>
    (await apps.list(id, context.signal)).find((each) => each.id === app)?.folder?.problems.map(({ kind }) => kind);
  const worksEverywhere = async (): Promise<void> => {
    for (const router of [...routers, ...routers]) {
      const name = `${randomBytes(8).toString('hex')}.png`;
      assert.equal((await askGallery(router, `/media/images/${name}`)).status, 404);
      assert.equal(await upload(router, name), 200);
      for (const other of [first, first, second])
        assert.ok(await isStored(other, name), `${name} is missing at ${other}.`);
    }
  };

  return { cluster, relay, place, nodes, routers, add, shell, onAll, processes, problems, worksEverywhere };
}

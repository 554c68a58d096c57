/** Add Shared Folder and Remove Shared Folder. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { listObjects } from '../../../../src/agent/folders/bucket';
import { LOCAL_VOLUME } from '../../../../src/core/model/data/folders';
import { approverOfApi, NO_CONSENT } from '../../../../src/core/model/gate';
import { deploy, siteOf } from '../../apps/apps';
import { GALLERY, GALLERY_SOURCE, MEDIA } from '../../observers/uploads';
import { eventually } from '../../rig/eventually';
import { context } from '../../rig/window';
import { runInApp, subtestsOf } from '../cluster';
import { NOTES, type FolderApps } from './folderApps';

const erasingData = {
  ...context,
  approver: approverOfApi({ ...NO_CONSENT, lifted: ['erasesFiles'] }, () => undefined),
};

export async function testAddingFolders(parent: TestContext, folderApps: FolderApps) {
  const { cluster, relay, place, add, shell, onAll, worksEverywhere } = folderApps;
  const { operator, id } = cluster;
  const step = subtestsOf(parent, cluster);

  await step('without a folder, uploads are lost, and no node has s3fs', async () => {
    await deploy(cluster, GALLERY, GALLERY_SOURCE);
    await deploy(cluster, NOTES, siteOf('notes', { first: 'mkdir /state; touch /state/notes.db' }));
    await operator.apps.scale(id, NOTES, { web: 1 }, context);
    await assert.rejects(worksEverywhere, /is missing/);
    assert.deepEqual(await onAll('ls -d /usr/bin/s3fs /run/deis-folders 2> /dev/null; true'), ['', '', '']);
  });

  await step('a wrong key or bucket, and the path of the app itself or of its database, are refused', async () => {
    const withBucket = (changes: object) =>
      add({ storage: { kind: 'bucket', bucket: { ...relay.bucket, ...changes } } });
    await assert.rejects(withBucket({ secretAccessKey: 'wrong' }), /rejects the key/);
    await assert.rejects(withBucket({ url: `${relay.bucket.url}-missing` }), /not an existing bucket/);
    await assert.rejects(add({ path: '/app' }), /holds the app itself/);
    await assert.rejects(
      add({ app: NOTES, path: '/state', storage: { kind: 'volume' } }),
      /SQLite database.*Add Database/,
    );
  });

  await step('a node without the volume, as an earlier version made it, is named', async () => {
    await shell('data-2', `mkdir /kept; mount --bind ${LOCAL_VOLUME} /kept; umount ${LOCAL_VOLUME}`);
    const adding = add({ app: NOTES, path: '/data', storage: { kind: 'volume' } });
    await assert
      .rejects(adding, /missing on data-2\..*Replace Node/)
      .finally(() => shell('data-2', `mount --bind /kept ${LOCAL_VOLUME}`));
  });

  await step("a folder does not erase an upload on a process's disk without consent", async () => {
    await assert.rejects(add(), /erases what the processes of gallery have written .*\/app\/media/);
  });

  await step('a file that one process has stored is there for the next request, as a plain object', async () => {
    const [{ warnings }] = await Promise.all([
      add({}, erasingData),
      add({ app: NOTES, path: '/data', storage: { kind: 'volume' } }),
    ]);
    assert.doesNotMatch(warnings.join(), /hides/);
    assert.match(await runInApp(cluster, GALLERY, 'find media -type f'), /logo\.png$/);
    await worksEverywhere();
    assert.equal((await listObjects(place)).entries.filter(({ name }) => name.endsWith('.png')).length, 7);
    assert.equal(await runInApp(cluster, GALLERY, 'ls media/images | wc -l'), '6');
    assert.ok(!(await runInApp(cluster, GALLERY, 'env; cat /proc/mounts')).includes(relay.bucket.secretAccessKey));
  });

  await step('SQLite is refused in the configuration', async () => {
    const values = { DATABASE_URL: `sqlite://${MEDIA}/app.db` };
    await assert.rejects(operator.apps.setConfig(id, GALLERY, values, context), /Add Database/);
  });
}

export async function testRemovingFolders(parent: TestContext, folderApps: FolderApps) {
  const { cluster, place, add, onAll } = folderApps;
  const { operator, id } = cluster;
  const { folders } = operator.apps;
  const step = subtestsOf(parent, cluster);

  await step('removing the folders leaves the objects, and deletes local files only on request', async () => {
    const names = async () => (await listObjects(place)).entries.map(({ name }) => name);
    const before = await names();
    await Promise.all([folders.remove(id, GALLERY, true, context), folders.remove(id, NOTES, false, context)]);
    assert.deepEqual(await names(), before);
    assert.equal((await add()).existing, place.url);
    assert.deepEqual((await folders.readStorage(id, context.signal)).localApps, [NOTES]);
    assert.deepEqual(await folders.recallLocalApps(id), [NOTES]);
    await folders.remove(id, NOTES, true, context);
    assert.deepEqual(await folders.readStorage(id, context.signal), { localApps: [], locations: [] });
    await eventually(async () => assert.equal((await onAll('ls /run/deis-folders')).join(''), ''), 60_000, 1_000);
  });
}

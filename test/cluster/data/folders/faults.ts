/** A shared folder whose mounts crash, whose bucket goes down, or that gets an SQLite database. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { askGallery, GALLERY, MEDIA, upload } from '../../observers/uploads';
import { eventually } from '../../rig/eventually';
import { runInApp, subtestsOf } from '../cluster';
import { NOTES, type FolderApps } from './folderApps';

export async function testFolderFaults(parent: TestContext, folderApps: FolderApps) {
  const { cluster, relay, routers, onAll, processes, problems, worksEverywhere } = folderApps;
  const step = subtestsOf(parent, cluster);

  // The cluster looks for these once a minute, so the next subtests run meanwhile.
  const writeTo = (folder: string) =>
    `{ printf 'SQLite format 3'; head -c 8177 /dev/zero; } > "${folder}/ledger (1).bin"`;
  await runInApp(cluster, GALLERY, writeTo(MEDIA));
  await runInApp(cluster, NOTES, writeTo('/data/in/own'));

  await step('a crash of the mounts replaces the processes', async (t) => {
    const before = await processes();
    const since = Date.now();
    await onAll("systemctl kill --signal=KILL 'deis-folder-*'; true");
    await eventually(async () => assert.ok(!(await processes()).some((each) => before.includes(each))), 60_000, 1_000);
    await eventually(worksEverywhere, 60_000);
    t.diagnostic(`All processes work again after ${(Date.now() - since) / 1000} s.`);
  });

  await step('while the bucket is down, writes fail in time, and the cause is named', async (t) => {
    relay.silence();
    try {
      const since = Date.now();
      assert.deepEqual(await Promise.all(routers.map((router) => upload(router, 'late.png'))), [500, 500, 500]);
      const seconds = (Date.now() - since) / 1000;
      t.diagnostic(`Writes failed after ${seconds} s.`);
      assert.ok(seconds < 30);
      await eventually(async () => assert.ok((await problems())?.includes('unreachable')), 30_000);
      assert.equal((await askGallery(routers[0] ?? '', '/')).status, 200);
      await eventually(() => assert.rejects(runInApp(cluster, GALLERY, 'echo started'), /not mounted/), 30_000);
      assert.equal(await runInApp(cluster, NOTES, 'ls /data'), 'in');
    } finally {
      relay.resume();
    }
    const since = Date.now();
    await eventually(worksEverywhere, 90_000);
    t.diagnostic(`All processes work again after ${(Date.now() - since) / 1000} s.`);
  });

  await step('an SQLite database is reported whatever its name, in a bucket and on this computer', async () => {
    for (const app of [GALLERY, NOTES])
      await eventually(async () => assert.deepEqual(await problems(app), ['sqlite']), 90_000, 1_000);
  });
}

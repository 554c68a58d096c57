/** What processes and the user can do with the files of a shared folder. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import { deploy, folderOf } from '../../apps/apps';
import { GALLERY, MEDIA } from '../../observers/uploads';
import { putObject } from '../../rig/s3Server';
import { stage } from '../../rig/stage';
import { context } from '../../rig/window';
import { runInApp, subtestsOf } from '../cluster';
import { NOTES, type FolderApps } from './folderApps';

export async function testFiles(parent: TestContext, folderApps: FolderApps) {
  const { cluster, relay, shell } = folderApps;
  const { operator, id } = cluster;
  const { folders } = operator.apps;
  const step = subtestsOf(parent, cluster);

  await step('any user copies over any object, and changes its mode and owner', async () => {
    await putObject(relay.bucket, `shared-folders/${GALLERY}/foreign/a`, Buffer.from('old'));
    const program = `const fs = require("fs");
      for (const name of ["foreign/a", "foreign/new"]) fs.copyFileSync("/etc/debian_version", name);
      for (const name of [".", "foreign", "foreign/a"]) fs.chownSync(name, 5, 5), fs.chmodSync(name, 0);`;
    const script = `cd /run/deis-folders/*[0-9a-f]; for user in 1000 33; do setpriv --reuid=$user node -e '${program}' || exit; done
      cmp foreign/a /etc/debian_version && echo same`;
    assert.equal((await shell('data-1', script)).trim(), 'same');
    const python = `python -c "import shutil; shutil.copy2('gallery.py', 'media/foreign/a')"`;
    assert.equal(await runInApp(cluster, GALLERY, `${python} && cmp gallery.py media/foreign/a && echo same`), 'same');
  });

  await step('a small read of a large file downloads at most 10 MB', async () => {
    await putObject(relay.bucket, `shared-folders/${GALLERY}/video`, Buffer.alloc(30_000_000));
    const read = () => shell('data-1', 'head -c 64K /run/deis-folders/*[0-9a-f]/video > /dev/null');
    const { downloadedBytes } = await relay.count(read);
    assert.ok(downloadedBytes > 64_000 && downloadedBytes < 10_000_000, `${downloadedBytes}`);
  });

  await step('files and folders are copied in and out, and links lead nowhere', async () => {
    for (const app of [GALLERY, NOTES]) {
      const { folder } = folderOf({ 'set/a b$(x).txt': 'one', "set/deep (a&b's) ~*+/ü\n.txt": '' });
      const large = randomBytes(3_000_000);
      writeFileSync(`${folder}/set/large`, large);
      mkdirSync(`${folder}/set/empty`);
      const request = { app, sources: [`${folder}/set`], into: 'in', mayReplace: () => Promise.resolve(false) };
      assert.equal((await folders.copy(id, 'in', request, context))?.files, 3);
      assert.equal(await folders.copy(id, 'in', request, context), undefined);
      const cut = { app, name: 'in/set/large', bytes: 9, open: () => Readable.from([Buffer.from('half')]) };
      await assert.rejects(folders.write(id, cut, context.signal), /cut off/);
      await runInApp(
        cluster,
        app,
        `cd ${app === NOTES ? '/data' : MEDIA}/in/set && for name in a*; do echo two >> "$name"; done && ln -s /etc link`,
      );
      const out = await folders.copy(id, 'out', { ...request, sources: ['in/set'], into: `${folder}/out` }, context);
      assert.deepEqual([out?.files, out?.skipped], [3, ['in/set/link']]);
      assert.ok(readFileSync(`${folder}/out/set/large`).equals(large));
      assert.equal(readFileSync(`${folder}/out/set/a b$(x).txt`, 'utf8'), 'onetwo\n');
      await assert.rejects(folders.list(id, { app, name: 'in/set/link/hostname', isListing: false }, context.signal), {
        code: 'notFound',
      });
    }
  });

  await step("what is copied into a folder on this computer belongs to the image's user", async () => {
    await deploy(
      cluster,
      NOTES,
      folderOf({
        'index.html': 'notes',
        Dockerfile: 'FROM busybox\nCOPY index.html /www/\nUSER node\nEXPOSE 8080\nCMD exec httpd -f -p 8080 -h /www\n',
      }),
    );
    await folders.change(id, { app: NOTES, name: 'in/own', change: { kind: 'makeFolder' } }, context.signal);
    for (const name of ['in/own/new', 'in/set/large'])
      await folders.write(
        id,
        { app: NOTES, name, bytes: 1, open: () => Readable.from([Buffer.from('x')]) },
        context.signal,
      );
    assert.equal(await runInApp(cluster, NOTES, 'cd /data/in; chmod 755 own own/new set/large && echo done'), 'done');
  });

  await step('an owner who leaves gets the whole folder', async () => {
    const into = mkdtempSync(`${stage.folder}/uploads-`);
    const request = { app: NOTES, sources: [''], into, mayReplace: () => Promise.resolve(false) };
    await folders.copy(id, 'out', request, context);
    assert.equal(readFileSync(`${into}/in/own/new`, 'utf8'), 'x');
  });
}

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { importTypeScript } from '../../../importTypeScript.mjs';
import * as ui from '../../../ui/recipes.mjs';
import { DATABASE_ROW, openGuestbook, readEntries, sign } from './guestbook.mjs';

const { serveWithTls } = await importTypeScript('test/cluster/rig/httpsStandIns.ts');
const { mountBackupPrograms, startS3Server } = await importTypeScript('test/cluster/rig/s3Server.ts');

async function enterBucket(window, { url, accessKeyId, secretAccessKey }) {
  await ui.clickRow(window.page, window.row('No backups'), 'Set Up Backups');
  await window.answer('S3-compatible bucket', url);
  await window.answer('access key ID', accessKeyId);
  assert.equal(await window.answer('secret key', secretAccessKey), 'password');
}

async function setUpBackups(window) {
  const { page, story } = window;
  const s3 = await startS3Server(await mountBackupPrograms());
  story.after(s3.stop);
  const bucket = s3.bucket('backups');
  bucket.url = await serveWithTls(story, bucket.url);
  await enterBucket(window, { ...bucket, secretAccessKey: 'wrong' });
  await window.notified(/signature.*Check the address, the key/);

  await ui.runCommand(page, 'Notifications: Clear All Notifications');
  await enterBucket(window, bucket);
  const shown = await ui.answerDialog(page, 'Save to a File…');
  const file = window.file('passphrase.txt');
  await ui.chooseFile(page, 'Save Passphrase', file);
  await window.notified(/are backed up/);
  await window.rowSays(/^Backups/, /just now|ago/);
  assert.ok(shown.includes(/Passphrase: (.+)/.exec(fs.readFileSync(file, 'utf8'))[1]));
  assert.equal(fs.statSync(file).mode & 0o077, 0, 'Only the user can read the passphrase.');
}

/** Gives the text of the confirmation. */
async function restore(window, way, choose) {
  await window.run('Restore Database…');
  await ui.pick(window.page, way);
  await choose();
  const asked = await ui.answerDialog(window.page, 'Restore');
  await window.notified(/The database of guestbook is restored/);
  return asked;
}

export const backups = {
  title: 'Restore Database brings back a backup from an HTTPS bucket and a downloaded file, and can be undone',
  async run(window) {
    const { page } = window;
    const tab = await window.openTab((await openGuestbook(window)).address);
    const saved = await readEntries(tab);
    await setUpBackups(window);
    await sign(tab, 'After the backup');
    const dump = window.file('guestbook.dump');
    await window.chooseInRow(DATABASE_ROW, 'Download Backup…');
    await ui.chooseFile(page, 'Download Backup', dump);
    await window.notified(/The file is not encrypted/);

    const asked = await restore(window, 'From a Backup…', () => ui.pick(page, /^guestbook/));
    assert.match(asked, new RegExp(`backup of guestbook on deis[^]*${saved.length + 1} rows → ${saved.length} rows`));
    assert.deepEqual(await readEntries(tab), saved);

    await restore(window, 'From a File…', () => ui.chooseFile(page, 'Choose a Dump', dump));
    assert.deepEqual(await readEntries(tab), ['After the backup', ...saved]);

    // Django's table of migrations has one row.
    await restore(window, 'Undo or Finish a Restore…', () =>
      ui.pick(page, new RegExp(`in use until.*2 tables, ${saved.length + 1} rows`)),
    );
    assert.deepEqual(await readEntries(tab), saved);
  },
};

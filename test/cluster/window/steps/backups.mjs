import assert from 'node:assert/strict';
import fs from 'node:fs';
import { importTypeScript } from '../../../importTypeScript.mjs';
import * as ui from '../../../ui/recipes.mjs';
import { MINUTE } from '../userWindow.mjs';
import { DATABASE_ROW, openGuestbook, readEntries, sign } from './guestbook.mjs';

const { serveWithTls } = await importTypeScript('test/cluster/rig/httpsStandIns.ts');
const { mountBackupPrograms, startS3Server } = await importTypeScript('test/cluster/rig/s3Server.ts');

async function enterBucket(window, { url, accessKeyId, secretAccessKey }) {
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
  await ui.clickRow(page, window.row('No backups'), 'Set Up Backups');
  await enterBucket(window, { ...bucket, secretAccessKey: 'wrong' });
  await window.notified(/signature.*Check the address, the key/);

  await window.run('Set Up Backups…');
  await enterBucket(window, bucket);
  const shown = await ui.answerDialog(page, 'Save to a File…');
  const file = window.file('passphrase.txt');
  await ui.chooseFile(page, 'Save Passphrase', file);
  await window.notified(/are backed up/);
  await window.rowSays(/^Backups/, /just now|ago/);
  assert.ok(shown.includes(/Passphrase: (.+)/.exec(fs.readFileSync(file, 'utf8'))[1]));
  assert.equal(fs.statSync(file).mode & 0o077, 0, 'Only the user can read the passphrase.');
  return bucket;
}

const ensureBackups = (window) => window.once('backups', () => setUpBackups(window));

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
    await ensureBackups(window);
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

export const lossyDump = {
  title: 'a dump that loses rows and a constraint is shown in full, can wait, and can be deleted',
  async run(window) {
    const { page, quickInput } = window;
    const tab = await window.openTab((await openGuestbook(window)).address);
    const entries = await readEntries(tab);
    const tables = Array.from({ length: 9 }, (_, index) => `CREATE TABLE public.extra${index} (n int);`);
    const expired = `CREATE TABLE public.sessions AS SELECT '2001-01-01'::date AS expires;
ALTER TABLE ONLY public.sessions ADD CONSTRAINT is_valid CHECK (expires > now());`;
    fs.writeFileSync(window.file('lossy.sql'), [...tables, expired].join('\n'));

    await window.run('Restore Database…');
    await ui.pick(page, 'From a File…');
    await ui.chooseFile(page, 'Choose a Dump', window.file('lossy.sql'));
    assert.match(await ui.answerDialog(page, 'Show Details'), /rows → no table[^]*could not be restored[^]*is_valid/);
    await ui.webview(page).getByText('extra8').waitFor();
    await ui.pick(page, /Decide Later/);
    await window.notified(/is kept for 24 hours/);
    assert.deepEqual(await readEntries(tab), entries);

    await window.chooseInRow(DATABASE_ROW, 'Show Data Kept by Restores');
    await quickInput
      .getByText(/guestbook · loaded/)
      .first()
      .click();
    await quickInput.getByRole('button', { name: 'OK' }).click();
    assert.match(await ui.answerDialog(page, 'Delete'), /delete 1 kept database on deis[^]*loaded/);
  },
};

export const destroyedApp = {
  title: 'Restore Cluster brings back an app that was destroyed with its database, without a pause',
  async run(window) {
    const { page } = window;
    const tab = await window.openTab((await openGuestbook(window)).address);
    const entries = await readEntries(tab);
    const bucket = await ensureBackups(window);
    await window.run('Back Up Now');
    await window.notified(/are backed up/);
    for (const command of ['Destroy App', 'Destroy Database']) {
      await window.run(command);
      await window.answer('Type guestbook', 'guestbook');
      await window.notified(/is destroyed/);
    }

    await window.run('Restore Cluster…');
    await enterBucket(window, bucket);
    await ui.acceptDefault(page, 'Which backup do you want to restore into deis?');
    await ui.question(page, 'Which apps of');
    await window.quickInput.getByRole('button', { name: 'OK' }).click();
    await ui.answerDialog(page, 'Restore');
    await ui
      .webview(page)
      .getByText('guestbook is restored, and answers with status 200')
      .waitFor({ timeout: 4 * MINUTE });
    assert.deepEqual(await readEntries(tab), entries);
    await window.rowSays(/^guestbook/, /3 running/);
    assert.equal(await window.row(/paused/i).count(), 0);
  },
};

/** The tutorial's free path with a database, and then its backups, in a real VS Code window. The bucket and the webhook use HTTPS. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { launch } from '../../../scripts/serve/window.mjs';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { importTypeScript } from '../../importTypeScript.mjs';
import { saveWindow } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { confirmPlan } from '../window/guestbook.mjs';

const { serveWithTls } = await importTypeScript('test/cluster/rig/httpsStandIns.ts');
const { mountBackupPrograms, startS3Server } = await importTypeScript('test/cluster/rig/s3Server.ts');
const { INTERNET, stage } = await importTypeScript('test/cluster/rig/stage.ts');
const { startReceiver } = await importTypeScript('test/webhookReceiver.ts');

const VIEW = 'Clusters';
const MINUTE = 60_000;

const home = fs.mkdtempSync(path.join(stage.folder, 'backups-window-'));
const docker = (...args) => execFileSync('docker', args, { encoding: 'utf8' }).split('\n').filter(Boolean);
const listNodes = () => docker('ps', '-aq', '--filter=label=deis.node');
const otherNodes = listNodes();
const ownNodes = () => listNodes().filter((id) => !otherNodes.includes(id));

const story = storySteps();
const { storyStep } = story;
let window, page, tab, bucket;

const picture = (name) => saveWindow(window, `backups-${name}`);
const databaseRow = () => ui.treeRow(page, VIEW, /^guestbook\s*\d+ MB/);

async function answerPrompt(prompt, text) {
  await ui.inputMessage(page, prompt);
  return await ui.answer(page, text);
}

async function enterBucket({ url, accessKeyId, secretAccessKey }) {
  await answerPrompt('S3-compatible bucket', url);
  await answerPrompt('access key ID', accessKeyId);
  assert.equal(await answerPrompt('secret key', secretAccessKey), 'password');
}

async function sign(text) {
  await tab.getByRole('textbox').fill(text);
  await tab.getByRole('button', { name: 'Sign' }).click();
  await tab.getByRole('listitem').getByText(text).waitFor();
}

async function assertEntries(...entries) {
  await tab.reload();
  assert.deepEqual((await tab.getByRole('listitem').allInnerTexts()).sort(), entries);
}

async function beginRestore(way) {
  await ui.runWithoutNotifications(page, 'Deis: Restore Database…');
  await ui.question(page, 'Restore the Database of guestbook');
  await ui.pick(page, way);
}

/** Resolves with the text of the dialog. */
async function finishRestore() {
  const asked = await ui.answerDialog(page, 'Restore');
  await ui.notification(page, 'The database of guestbook is restored');
  return asked;
}

describe('Backups through the window', { timeout: 25 * MINUTE }, () => {
  before(async () => {
    story.after(() => ownNodes().forEach((id) => docker('rm', '--force', '--volumes', id)));
    const s3 = await startS3Server(await mountBackupPrograms());
    story.after(s3.stop);
    bucket = s3.bucket('backups');
    bucket.url = await serveWithTls(story, bucket.url);
    const folder = path.join(home, 'guestbook');
    fs.cpSync(path.join(ROOT, 'media/guestbook'), folder, { recursive: true });
    window = await launch({
      extension: ROOT,
      folder,
      // The login shell would set another PATH, with another docker command than the rig's.
      flags: ['--force-disable-user-env'],
      settings: { 'workbench.colorTheme': 'Default Dark Modern' },
    });
    story.after(() => window.close());
    ({ page } = window);
    await ui.openContainer(page, 'Deis');
  });
  after(async () => {
    if (story.hasFailed)
      await page.screenshot({ path: path.join(ROOT, 'test-results/screenshots/backups-failed.png') });
    await story.end();
  });

  storyStep('Deploy This Folder creates the cluster, the database and the app', async () => {
    await page.getByRole('button', { name: 'Deploy This Folder' }).click();
    await confirmPlan(page, picture);
    await ui.pick(page, /On this computer, free/);
    await ui.question(page, 'Create 5 privileged containers?');
    await ui.pick(page, 'Create Cluster');
    await ui.rowSays(page, VIEW, ui.CLUSTER, 'healthy · 2 may fail', 6 * MINUTE);
    await ui.rowSays(page, VIEW, 'Databases', '5 of 5 copies', 8 * MINUTE);
    const done = await ui.notification(page, 'guestbook v1 is running');
    tab = await page.context().newPage();
    await tab.goto(/http:\/\/guestbook\.localhost:\d+/.exec(await done.innerText())[0]);
    await sign('first');
    await page.bringToFront();
  });

  storyStep('a click on the warning starts Set Up Backups, which refuses a wrong key', async () => {
    await ui.clickRow(page, ui.treeRow(page, VIEW, 'No backups'), 'Set Up Backups');
    await picture('address');
    await enterBucket({ ...bucket, secretAccessKey: 'wrong' });
    await ui.notification(page, /signature.*Check the address, the key/);
    await picture('wrong-key');
  });

  storyStep('the first backup is taken once the passphrase is in a file that only the user can read', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Set Up Backups…');
    await enterBucket(bucket);
    await ui.dialog(page).waitFor();
    await picture('passphrase');
    const shown = await ui.answerDialog(page, 'Save to a File…');
    const file = path.join(home, 'passphrase.txt');
    await ui.chooseFile(page, 'Save Passphrase', file);
    await ui.notification(page, 'are backed up');
    await ui.rowSays(page, VIEW, /^Backups/, 'just now');
    assert.ok(shown.includes(/Passphrase: (.+)/.exec(fs.readFileSync(file, 'utf8'))[1]));
    assert.equal(fs.statSync(file).mode & 0o077, 0);
    await picture('on');
  });

  storyStep('Restore Database brings the backup back, and can be undone', async () => {
    await sign('second');
    await beginRestore('From a Backup…');
    await ui.question(page, 'Which backup do you want to restore into guestbook on deis?');
    await picture('list');
    await ui.pick(page, /^guestbook/);
    await ui.dialog(page).waitFor();
    await picture('confirm');
    assert.match(await finishRestore(), /guestbook on deis with the backup of guestbook on deis[^]*2 rows → 1 row/);
    await assertEntries('first');
    await beginRestore('Undo or Finish a Restore…');
    await ui.question(page, 'Which data should guestbook on deis get?');
    await ui.pick(page, /in use until.*2 tables, 3 rows/);
    await finishRestore();
    await assertEntries('first', 'second');
  });

  storyStep('a downloaded backup can be restored, and half of it changes nothing', async () => {
    const [whole, half] = ['whole.dump', 'half.dump'].map((name) => path.join(home, name));
    await ui.chooseFromContextMenu(page, databaseRow(), 'Download Backup…');
    await ui.chooseFile(page, 'Download Backup', whole);
    await ui.notification(page, 'The file is not encrypted');
    const dump = fs.readFileSync(whole);
    fs.writeFileSync(half, dump.subarray(0, dump.length / 2));
    await sign('third');

    await beginRestore('From a File…');
    await ui.chooseFile(page, 'Choose a Dump', half);
    await ui.notification(page, "The app's data was not changed");
    await picture('half');
    await assertEntries('first', 'second', 'third');

    await beginRestore('From a File…');
    await ui.chooseFile(page, 'Choose a Dump', whole);
    await finishRestore();
    await assertEntries('first', 'second');
  });

  storyStep('a dump that loses rows and a constraint is shown in full, can wait, and can be deleted', async () => {
    const file = path.join(home, 'lossy.sql');
    const tables = Array.from({ length: 9 }, (_, index) => `CREATE TABLE public.extra${index} (n int);`);
    const expired = `CREATE TABLE public.sessions AS SELECT '2001-01-01'::date AS expires;
ALTER TABLE ONLY public.sessions ADD CONSTRAINT is_valid CHECK (expires > now());`;
    fs.writeFileSync(file, [...tables, expired].join('\n'));
    await ui.runWithoutNotifications(page, 'View: Close All Editors');
    await beginRestore('From a File…');
    await ui.chooseFile(page, 'Choose a Dump', file);
    await ui.dialog(page).waitFor();
    await picture('lossy');
    assert.match(await ui.answerDialog(page, 'Show Details'), /2 rows → no table[^]*could not be restored[^]*is_valid/);
    await ui.question(page, 'Replace the data of guestbook on deis?');
    await ui.webview(page).getByText('extra8').waitFor();
    await picture('details');
    await ui.pick(page, /Decide Later/);
    await ui.notification(page, 'is kept for 24 hours');
    await assertEntries('first', 'second');

    await ui.chooseFromContextMenu(page, databaseRow(), 'Show Data Kept by Restores');
    await ui.question(page, 'have kept on deis');
    const box = page.locator('.quick-input-widget');
    await box.getByText(/guestbook · loaded/).click();
    await picture('kept');
    await box.getByRole('button', { name: 'OK' }).click();
    await ui.dialog(page).waitFor();
    await picture('delete');
    assert.match(await ui.answerDialog(page, 'Delete'), /delete 1 kept database on deis[^]*loaded/);
  });

  storyStep('Back Up Databases Now adds a backup to those that Show Backups lists', async () => {
    await ui.chooseFromContextMenu(page, ui.treeRow(page, VIEW, /^Backups/), 'Back Up Databases Now');
    await ui.notification(page, 'are backed up');
    await ui.runWithoutNotifications(page, 'Deis: Show Backups');
    await ui.question(page, 'Backups in the bucket');
    assert.equal(await page.getByRole('option', { name: /^guestbook/ }).count(), 2);
    await page.keyboard.press('Escape');
  });

  storyStep('Restore Cluster brings back an app that was destroyed with its database, without a pause', async () => {
    for (const command of ['Destroy App', 'Destroy Database']) {
      await ui.runWithoutNotifications(page, `Deis: ${command}`);
      await answerPrompt('Type guestbook', 'guestbook');
      await ui.notification(page, 'is destroyed');
    }
    await ui.runWithoutNotifications(page, 'View: Close All Editors');
    await ui.runWithoutNotifications(page, 'Deis: Restore Cluster…');
    await enterBucket(bucket);
    await ui.question(page, 'Which backup do you want to restore into deis?');
    await picture('cluster-list');
    await ui.accept(page);
    await ui.question(page, 'Which apps of');
    await picture('cluster-apps');
    await page.locator('.quick-input-widget').getByRole('button', { name: 'OK' }).click();
    await ui.dialog(page).waitFor();
    await picture('cluster-confirm');
    await ui.answerDialog(page, 'Restore');
    await page.getByRole('tab', { name: /Restore into deis/ }).waitFor({ timeout: 3 * MINUTE });
    await ui.webview(page).getByText('guestbook is restored, and answers with status 200').waitFor();
    await ui.rowSays(page, VIEW, 'guestbook', /3 running/);
    assert.equal(await ui.treeRow(page, VIEW, 'Paused after a restore').count(), 0);
    await picture('cluster-report');
    await assertEntries('first', 'second');

    await ui.runWithoutNotifications(page, 'Deis: Back Up Databases Now');
    await ui.notification(page, 'are backed up');
  });

  storyStep("Set Up Alerts sends its test only if the nodes trust the webhook's certificate", async () => {
    const webhook = await startReceiver(story, INTERNET);
    const url = await serveWithTls(story, `${webhook.origin}/topic`);
    const setUp = async () => {
      await ui.runWithoutNotifications(page, 'Deis: Set Up Alerts…');
      await answerPrompt('Paste the address', url);
      await ui.pick(page, /^ntfy/);
      await answerPrompt('every five minutes', '');
    };
    await setUp();
    await ui.notification(page, 'SELF_SIGNED_CERT');
    assert.equal(webhook.requests.length, 0);
    // restic reads every file in this folder, but Node finds a certificate only by its hash.
    for (const id of ownNodes()) docker('exec', id, 'openssl', 'rehash', '/etc/ssl/certs');
    await setUp();
    await ui.notification(page, 'Alerts are on');
    assert.match(webhook.requests[0].body, /This is a test alert from deis-\d\. 5 of 5 nodes are up/);
  });

  storyStep('Destroy Cluster names the database and its last backup', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Destroy Cluster');
    await ui.inputMessage(page, /database of guestbook .*last backup/);
    await picture('destroy');
    await ui.answer(page, 'deis');
    await ui.notification(page, 'Its containers, volumes and network are removed');
    assert.deepEqual(ownNodes(), []);
  });
});

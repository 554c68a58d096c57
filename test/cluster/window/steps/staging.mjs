/** The guestbook gets a staging copy, which is destroyed at the end. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { importTypeScript } from '../../../importTypeScript.mjs';
import * as ui from '../../../ui/recipes.mjs';
import { MINUTE } from '../userWindow.mjs';
import { openGuestbook } from './guestbook.mjs';

const { visit } = await importTypeScript('test/cluster/apps/apps.ts');
const { eventually } = await importTypeScript('test/cluster/rig/eventually.ts');

const COPY = 'staging';
const ROW = /^staging.*running/;

const withPassword = (address, password) => address.replace('//', `//ann:${password}@`);

/** The clipboard changes a moment after the click. */
async function copiedBy(page, click) {
  await page.evaluate("navigator.clipboard.writeText('')");
  await click();
  const read = async () => (await page.evaluate('navigator.clipboard.readText()')) || assert.fail('Nothing is copied.');
  return await eventually(read, MINUTE);
}

/** The texts in `part` of the window that end in an ellipsis for lack of room. */
const findCutOff = (part) =>
  part
    .locator('.monaco-icon-label-container, .notification-list-item-message')
    .evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent));

/** The mouse keeps the notification open. */
async function readWhole(window, pattern, picture) {
  const text = await window.notified(pattern, MINUTE);
  const toast = window.toasts.filter({ hasText: pattern }).first();
  await toast.hover();
  await window.saveDialogInAllThemes(picture);
  assert.deepEqual(await findCutOff(toast), []);
  return text;
}

async function takePassword(window) {
  const { page } = window;
  await ui.dialog(page).getByText(`the new password of ${COPY}`).waitFor();
  await window.saveDialogInAllThemes('staging-password');
  const shown = await ui.dialog(page).innerText();
  const password = await copiedBy(page, () => ui.answerDialog(page, 'Copy Password'));
  assert.ok(shown.includes(password), shown);
  return password;
}

async function choose(page, title, label) {
  await ui.question(page, title);
  await ui.pick(page, label);
}

async function openSettings(window) {
  await window.run('App Settings…');
  await ui.question(window.page, `Settings of ${COPY}`);
}

async function changeSetting(window, setting, title, label) {
  await openSettings(window);
  await ui.pick(window.page, setting);
  await choose(window.page, title, label);
}

async function deployCopy(window) {
  const { page } = window;
  await window.run('Deploy App Elsewhere…');
  await choose(page, 'Where do you want to deploy', /deis/);
  await choose(page, 'What do you want to deploy', /guestbook/);
  await choose(page, 'As which app?', 'New app…');
  await window.answer('Name of the app', COPY);
  await ui.answerDialog(page, 'Deploy');
  await ui.dialog(page).getByText('already runs as guestbook').waitFor();
  await window.saveDialogInAllThemes('staging-offer');
  // The first button has the focus.
  await ui.dialog(page).locator('.monaco-button:focus').click();
  const password = await takePassword(window);
  return { address: await window.released(), password };
}

async function seeCopy(window, { address, password, original }) {
  await window.rowSays(ROW, 'password · jobs off');
  assert.match(await visit(address), /^401/);
  assert.match(await visit(withPassword(address, password)), /^200/);
  assert.match(await visit(original), /^200/);

  await window.expand(COPY, 'Settings');
  await window.rowSays(/^Password/, /on$/);
  await window.rowSays(/^Jobs and workers/, /off$/);
  await window.saveDialogInAllThemes('staging-rows');
  await openSettings(window);
  await window.saveDialogInAllThemes('staging-settings');
}

async function replacePassword(window, { address, password }) {
  await changeSetting(window, /^Password/, `Password for ${COPY}`, 'Generate a new password');
  assert.match(await visit(withPassword(address, await takePassword(window))), /^200/);
  assert.match(await visit(withPassword(address, password)), /^401/);
}

async function addWildcard(window, { address }) {
  await openSettings(window);
  await window.quickInput.locator('.quick-input-box input').fill('Domains');
  await ui.pick(window.page, /^Domains/);
  await window.answer('domain name', '*.shop.example');
  const advice = await readWhole(window, /answers requests for \*\.shop\.example/, 'staging-wildcard');
  assert.match(advice, /points to the routers\./);
  assert.doesNotMatch(advice, /certificate of your own/);
  await window.expand(COPY, 'Domains');
  await window.rowSays('*.shop.example', 'no certificate');
  await eventually(async () => assert.match(await visit(address, 'ann.shop.example'), /^401/), MINUTE);
}

async function closeAndOpen(window, { address }) {
  const { page } = window;
  await changeSetting(window, /^Maintenance/, `Maintenance of ${COPY}`, /^Close the site,/);
  await readWhole(window, /Closed staging for maintenance/, 'staging-closed');
  await ui.notificationButton(page, 'Closed staging', 'Open as Owner');
  const [tab, link] = await Promise.all([page.context().waitForEvent('page'), ui.answerDialog(page, 'Open')]);
  assert.ok(link.includes(address), link);
  await tab.getByRole('button', { name: 'Sign' }).waitFor();
  await tab.close();
  assert.match(await visit(address), /^503/);
  await window.rowSays(ROW, 'maintenance');
  await window.saveDialogInAllThemes('staging-maintenance');

  await changeSetting(window, /^Maintenance/, `Maintenance of ${COPY}`, 'Open the site again');
  await window.notified(/Ended the maintenance of staging/, MINUTE);
  assert.match(await visit(address), /^401/);
}

async function resumeJobs(window) {
  await changeSetting(window, /^Jobs and workers/, `Jobs and Workers of ${COPY}`, /^On/);
  await window.notified(/jobs and workers of staging on/, MINUTE);
  await window.row(ROW).filter({ hasNotText: 'jobs off' }).waitFor();
}

async function addLimitedKey(window) {
  const { page, quickInput } = window;
  const cwd = fs.mkdtempSync(window.file('ssh-'));
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'tester@example.com', '-f', 'key'], { cwd });
  await window.run('Add Git Key…');
  await ui.pick(page, 'Paste a public key…');
  await window.answer('configuration', fs.readFileSync(path.join(cwd, 'key.pub'), 'utf8').trim());
  await ui.question(page, 'What may this key do?');
  await window.saveDialogInAllThemes('staging-key');
  assert.deepEqual(await findCutOff(quickInput), []);
  await ui.pick(page, 'operate some apps…');
  await ui.question(page, 'Which apps may this key reach?');
  await quickInput.getByText(COPY, { exact: true }).click();
  await quickInput.getByRole('button', { name: 'OK' }).click();
  await readWhole(window, /The key can push to staging on deis/, 'staging-key-added');
  const copy = (button) => copiedBy(page, () => ui.notificationButton(page, 'The key can push', button));
  const alias = await copy('Copy Alias');
  fs.writeFileSync(path.join(cwd, 'hosts'), await copy('Copy Lines for known_hosts'));

  const ssh = 'ssh() { command ssh -F none -i key -o BatchMode=yes -o UserKnownHostsFile=hosts "$@"; }';
  const apps = execFileSync('bash', ['-c', `${ssh}\n${alias}\ndeis apps`], { cwd, encoding: 'utf8' });
  assert.match(apps, /staging/);
  assert.doesNotMatch(apps, /guestbook/);
}

async function destroyCopy(window) {
  for (const command of ['Destroy App', 'Destroy Database']) {
    await window.run(command);
    await window.answer(`Type ${COPY}`, COPY);
    await window.notified(/is destroyed/);
  }
}

const PARTS = {
  'only the copy has a password and paused work': seeCopy,
  'a new password replaces the first': replacePassword,
  'a wildcard sends subdomains to the copy': addWildcard,
  'maintenance lets in only the owner': closeAndOpen,
  'the jobs are turned on': resumeJobs,
  'the alias of a key for the copy lists no other app': addLimitedKey,
  'the copy is destroyed': destroyCopy,
};

export const staging = {
  title: 'the folder becomes a staging copy under a second name, and App Settings changes what protects it',
  async run(window, t) {
    const { address: original } = await openGuestbook(window);
    await window.withApp(COPY, async () => {
      const copy = { ...(await deployCopy(window)), original };
      for (const [title, part] of Object.entries(PARTS))
        await t.test(title, () => window.runStep(`staging-${part.name}`, () => part(window, copy)));
    });
  },
};

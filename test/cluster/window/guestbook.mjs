/** The steps in which a Django app gets a database. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ROOT } from '../../../scripts/shared/root.mjs';
import * as ui from '../../ui/recipes.mjs';

const VIEW = 'Clusters';
const ENTRY = 'Signed in the browser';
const databaseRow = (page) => ui.treeRow(page, VIEW, /^guestbook\s*\d+ MB/);

/** The app in the browser. */
let tab;

export const copyGuestbook = (folder) =>
  fs.cpSync(path.join(ROOT, 'media/guestbook'), folder, { recursive: true });

/** Deploys the app from a subfolder of the open folder, to a cluster that exists. */
export async function deployGuestbook(page, { folder, explorerRow, picture }) {
  copyGuestbook(path.join(folder, 'guestbook'));
  await ui.openContainer(page, 'Explorer');
  await ui.runWithoutNotifications(page, 'View: Close All Editors');
  await ui.chooseFromContextMenu(page, explorerRow('guestbook'), 'Deploy App…');
  await confirmPlan(page, picture);
  await waitForDatabase(page, 5);
  await signGuestbook(page);
}

/** Accepts the plan, which has a Dockerfile and a database. */
export async function confirmPlan(page, picture) {
  await ui.question(page, /Deploy guestbook to .* with this plan\?/);
  const labels = (await ui.pickLabels(page)).join();
  assert.match(labels, /Write a Dockerfile.*Django.*PostgreSQL database, for psycopg2/);
  await picture('database-plan');
  await ui.pick(page, ui.DEPLOY);
}

export async function waitForDatabase(page, nodes) {
  await ui.openContainer(page, 'Deis');
  await ui.rowSays(page, VIEW, 'Databases', `${nodes} of ${nodes} copies`, 8 * 60_000);
}

/** Waits for the end of the deploy, and adds an entry on the app's page. */
export async function signGuestbook(page) {
  const done = await ui.notification(page, 'guestbook v1 is running', ui.LONG_WORK_MS);
  const [address] = /http:\/\/guestbook\.localhost:\d+/.exec(await done.innerText());
  tab = await page.context().newPage();
  await tab.goto(address);
  await tab.getByRole('textbox').fill(ENTRY);
  await tab.getByRole('button', { name: 'Sign' }).click();
  await tab.getByRole('listitem').getByText(ENTRY).waitFor();
  await page.bringToFront();
  await ui.rowSays(page, VIEW, 'Primary', /deis-\d/);
  await databaseRow(page).waitFor();
}

export async function findEntryOnPage(page) {
  await tab.reload();
  assert.deepEqual(await tab.getByRole('listitem').allInnerTexts(), [ENTRY]);
  await tab.close();
  await page.bringToFront();
}

export async function findEntryInPsql(page) {
  const terminalSays = (text, nth = 0) =>
    page.locator('.xterm-rows > div').filter({ hasText: text }).nth(nth).waitFor();
  await ui.chooseFromContextMenu(page, databaseRow(page), 'Open psql');
  await terminalSays('app_guestbook=>');
  // Ctrl+C must not end the session.
  await ui.typeInTerminal(page, 'nonsense\n');
  await terminalSays('app_guestbook->');
  await page.keyboard.press('Control+C');
  await terminalSays('app_guestbook=>', 1);
  await ui.typeInTerminal(page, 'TABLE guestbook_entry;\n');
  await terminalSays(ENTRY);
  await ui.typeInTerminal(page, '\\connect postgres\n');
  await terminalSays('Previous connection kept');
}

export async function connectToDatabase(page) {
  await ui.runWithoutNotifications(page, 'Deis: Connect This Computer to Database');
  await ui.notification(page, /The database of guestbook is at 127\.0\.0\.1:\d+/);
  await ui.rowSays(page, VIEW, 'guestbook', /MB · port \d+/);
}

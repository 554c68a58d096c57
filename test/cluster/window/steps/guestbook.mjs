/** The tutorial's app, which is built with real packages. Its first deploy creates the cluster. */
import assert from 'node:assert/strict';
import { shipWindow } from '../../../ui/guidePictures.mjs';
import * as ui from '../../../ui/recipes.mjs';
import { docker, inventory } from '../docker.mjs';
import { MINUTE } from '../userWindow.mjs';

export const ENTRIES = ['Still here when two nodes fail?', 'Greetings from five small nodes', 'Hello, cluster!'];
export const DATABASE_ROW = /^guestbook\s*\d+ MB/;

export async function sign(tab, text) {
  await tab.getByRole('textbox').fill(text);
  await tab.getByRole('button', { name: 'Sign' }).click();
  await tab.getByRole('listitem').getByText(text).first().waitFor();
}

/** The newest is first. */
export async function readEntries(tab) {
  await tab.reload();
  return await tab.getByRole('listitem').allInnerTexts();
}

/** Any question that the tutorial does not name stops this. It checks nothing else, because all other steps need its result. */
async function followTutorial(window) {
  const { page } = window;
  docker('volume', 'create', 'volume-of-the-user');
  const dockerBefore = inventory();
  await page.getByRole('button', { name: 'Deploy This Folder' }).click();
  await ui.pick(page, 'Add the Guestbook');
  await ui.dialog(page).waitFor();
  const plan = await window.readDocument('Plan for guestbook');
  await window.saveDialogInAllThemes('plan');
  await shipWindow(page, 'plan', { x: 349, height: 716 });
  const question = await ui.answerDialog(page, 'Deploy');
  await ui.pick(page, /On this computer, free/);
  await ui.question(page, 'Create 5 privileged containers? Free');
  const clusterPlan = await window.readDocument('After the setup');
  await ui.pick(page, 'Create Cluster');

  const address = await window.released();
  await ui.notificationButton(page, 'is running at', 'Open in Browser');
  const [tab] = await Promise.all([page.context().waitForEvent('page'), ui.answerDialog(page, 'Open')]);
  for (const entry of ENTRIES.toReversed()) await sign(tab, entry);
  await tab.close();
  return { address, dockerBefore, question, plan, clusterPlan };
}

export const ensureCluster = (window) => window.oncePerCluster('guestbook', () => followTutorial(window));

export async function openGuestbook(window) {
  await window.openFolder('guestbook');
  return await ensureCluster(window);
}

export const deploy = {
  title: 'seven clicks lead from an empty folder to a guestbook that stores its entries on five nodes',
  async run(window) {
    const { address, question, plan, clusterPlan } = await openGuestbook(window);
    assert.deepEqual((await readEntries(await window.openTab(address))).slice(-ENTRIES.length), ENTRIES);
    await window.rowSays('Databases', '5 of 5 copies', 3 * MINUTE);
    await window.row(DATABASE_ROW).waitFor();

    assert.match(question, /Deploy guestbook to a new cluster with this plan\?[^]*Write Dockerfile[^]*PostgreSQL/);
    assert.match(plan, /"database": true[^]*FROM python:/);
    assert.match(clusterPlan, /privileged containers[^]*GB of memory and [\d.]+ GB of disk/);
    assert.doesNotMatch(clusterPlan, /\$|account|token|droplet|firewall|etcd/i);
  },
};

export const psql = {
  title: "Open psql finds the entries and reaches no other database, and Connect gives the app's database a local port",
  async run(window) {
    const { page } = window;
    await openGuestbook(window);
    await window.chooseInRow(DATABASE_ROW, 'Open psql');
    await window.terminalSays('app_guestbook=>');
    // Ctrl+C must not end the session.
    await ui.typeInTerminal(page, 'nonsense\n');
    await window.terminalSays('app_guestbook->');
    await page.keyboard.press('Control+C');
    await window.terminalSays('app_guestbook=>', 1);
    await ui.typeInTerminal(page, 'TABLE guestbook_entry;\n');
    await window.terminalSays(ENTRIES[0]);
    await ui.typeInTerminal(page, '\\connect postgres\n');
    await window.terminalSays('Previous connection kept');

    await window.chooseInRow(DATABASE_ROW, 'Connect This Computer to Database');
    await window.notified(/The database of guestbook is at 127\.0\.0\.1:\d+/);
    await window.rowSays(DATABASE_ROW, /port \d+/);
  },
};

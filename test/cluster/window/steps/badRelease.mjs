/** The user edits the guestbook. The first edit does not build, and the second has a page that fails. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { importTypeScript } from '../../../importTypeScript.mjs';
import { shipWindow } from '../../../ui/guidePictures.mjs';
import * as ui from '../../../ui/recipes.mjs';
import { MINUTE } from '../userWindow.mjs';
import { ensureAlerts } from './alerts.mjs';
import { openGuestbook, readEntries, sign } from './guestbook.mjs';

const { visit } = await importTypeScript('test/cluster/apps/apps.ts');
const { eventually } = await importTypeScript('test/cluster/rig/eventually.ts');

const BAD_PAGE = '\nurlpatterns.append(path("latest", lambda request: Entry.objects.newest()))\n';

export const failedBuild = {
  title: 'a failed build says what to do, marks its line, and leaves the app running',
  async run(window, t) {
    const { page } = window;
    const { address } = await openGuestbook(window);
    const requirements = window.file('guestbook/requirements.txt');
    const original = fs.readFileSync(requirements);
    t.after(() => fs.writeFileSync(requirements, original));
    fs.appendFileSync(requirements, 'pywin32==308\n');

    await window.run('Deploy This Folder');
    assert.match(
      await window.notified(/The build failed/),
      /pywin32 exists only for Windows.*sys_platform == "win32"/s,
    );
    await ui.runWithoutNotifications(page, 'Problems: Focus on Problems View');
    await page.getByRole('treeitem', { name: /The build failed.* at line \d+ and/s }).waitFor();
    assert.match(await visit(address), /^200/);
  },
};

/** The deploy takes one click above the Dockerfile, and asks nothing. */
async function ensureBadRelease(window) {
  const { page } = window;
  await openGuestbook(window);
  return await window.oncePerCluster('badRelease', async () => {
    fs.appendFileSync(window.file('guestbook/guestbook/urls.py'), BAD_PAGE);
    await ui.openContainer(page, 'Explorer');
    await page
      .getByRole('tree', { name: 'Files Explorer' })
      .getByRole('treeitem', { name: /^Dockerfile/ })
      .click();
    await page.locator('.editor-actions').getByRole('button', { name: 'Deploy App…' }).click();
    const address = await window.released();
    await ui.runWithoutNotifications(page, 'View: Close All Editors');
    await window.hidePanel();
    await ui.openContainer(page, 'Deis');
    return address;
  });
}

async function openDashboard(window) {
  await ui.runWithoutNotifications(window.page, 'View: Close All Editors');
  const row = window.row(/^guestbook.*running/);
  await row.hover();
  await row.getByRole('button', { name: 'Show Dashboard' }).click();
  return ui.webview(window.page);
}

/** The dashboard reads the numbers when it opens. */
async function readFailed(window) {
  const row = (await openDashboard(window)).locator('.apps tr', { hasText: 'guestbook' });
  return parseInt((await row.locator('td').nth(1).innerText()).replaceAll(',', ''));
}

/** The text below the charts describes the bar at the mouse. */
async function clickLastFailure(view) {
  const chart = view.getByRole('img', { name: /^Failed requests of guestbook: highest/ }).locator('.u-over');
  for (let x = (await chart.boundingBox()).width - 2; x > 0; x -= 10) {
    const position = { x, y: 50 };
    await chart.hover({ position });
    if (await view.getByText(/ · failed [1-9]/).isVisible()) return await chart.click({ position });
  }
  assert.fail('The chart has no bar.');
}

export const dashboard = {
  title: "a release with a failing page raises an alert, and two clicks lead from the app's row to its stack trace",
  async run(window) {
    const { page } = window;
    const address = await ensureBadRelease(window);
    const messages = await ensureAlerts(window);
    let failed = await readFailed(window);
    async function visitUntilAlert() {
      for (const path of ['/', '/', '/latest']) if ((await visit(address + path)).startsWith('5')) failed += 1;
      return messages().find(({ kind }) => kind === 'requests') ?? assert.fail('The webhook has got no alert.');
    }
    const alert = await eventually(visitUntilAlert, 3 * MINUTE, 500);
    await window.rowSays(/^guestbook/, /\d+% of requests fail/);
    await window.rowSays(ui.CLUSTER, 'guestbook is failing');
    await page.locator('.statusbar').getByText('guestbook is failing').waitFor();
    await eventually(async () => assert.equal(await readFailed(window), failed), MINUTE);

    const view = ui.webview(page);
    await view.getByRole('radio', { name: '15 minutes' }).check();
    await view.getByRole('img', { name: /^Disk of 5 nodes/ }).waitFor();
    const violations = [];
    await window.inAllThemes(async () => violations.push(...(await ui.accessibilityViolations(page))));
    await shipWindow(page, 'dashboard', { y: 35, height: 640 });
    await clickLastFailure(view);
    await window.editorShows(/no\sattribute\s'newest'/);

    await window.searchLog('Applying');
    await window.editorShows(/guestbook\.0001_initial/);
    assert.deepEqual(violations, []);
    assert.match(alert.text, /guestbook get errors: \d+% of requests fail since v\d+\./);
  },
};

export const rollBack = {
  title: 'Roll Back App brings the old code back, and keeps the newer entries',
  async run(window) {
    const address = await ensureBadRelease(window);
    const tab = await window.openTab(address);
    await sign(tab, 'Before the rollback');
    const entries = await readEntries(tab);

    await window.chooseInRow(/^guestbook.*running/, 'Roll Back App…');
    await ui.acceptDefault(window.page, 'Which release of guestbook');
    assert.match(await ui.answerDialog(window.page, 'Roll Back'), /The database stays as it is/);
    await window.notified(/Rolled back guestbook/);
    assert.match(await visit(`${address}/latest`), /^404/);
    assert.deepEqual(await readEntries(tab), entries);
  },
};

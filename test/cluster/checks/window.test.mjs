/** By mouse: an app with SQLite is deployed, gets a row, and is deployed again. The user saves the file first. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { saveWindow } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { makeHome, openLocalWindow } from '../window/localWindow.mjs';
import { waitForRelease } from '../window/plans.mjs';

const MINUTE = 60_000;
const VIEW = 'Clusters';
const NOTE = 'Entered in the browser';

const steps = storySteps();
const { storyStep } = steps;
let home;
let window;
let page;
let address;
const appRow = () => ui.treeRow(page, VIEW, /^notes/);

async function addNote() {
  const tab = await page.context().newPage();
  await tab.goto(address);
  await tab.getByRole('textbox').fill(NOTE);
  await tab.getByRole('button', { name: 'Add' }).click();
  await tab.getByText(`Added ${NOTE}`).waitFor();
  await tab.close();
  await page.bringToFront();
}

describe('The warnings of an app, through the window', { timeout: 20 * MINUTE }, () => {
  before(async () => {
    home = makeHome();
    const folder = path.join(home, 'notes');
    fs.cpSync(path.join(ROOT, 'test/fixtures/checks/notes'), folder, { recursive: true });
    window = await openLocalWindow(steps, 'checks', { extension: ROOT, folder });
    ({ page } = window);
  });
  after(() => steps.end());

  storyStep('the first deploy finds nothing', async () => {
    await page.getByRole('button', { name: 'Deploy This Folder' }).click();
    await ui.question(page, 'with this plan?');
    await ui.pick(page, ui.DEPLOY);
    await ui.pick(page, 'Choose where');
    await ui.question(page, ui.WHERE);
    await ui.pick(page, /This computer, free/);
    await ui.changeAnswer(page, 'Nodes');
    await ui.pick(page, '3 nodes');
    await ui.acceptDefault(page, ui.ANSWERS);
    await ui.question(page, 'Create 3 privileged containers?');
    await ui.pick(page, 'Create Cluster');
    [address] = /http:\/\/notes\.localhost:\d+/.exec(await (await waitForRelease(page, 'notes')).innerText());
    assert.doesNotMatch(await appRow().innerText(), /warning/);
  });

  storyStep("the first note brings a warning under the app's row", async () => {
    await addNote();
    await ui.rowSays(page, VIEW, /^notes/, '1 warning', 6 * MINUTE);
    await ui.expand(page, VIEW, 'notes');
    await ui.retry(page, 'The warning does not open', async (timeout) => {
      await ui.treeRow(page, VIEW, 'SQLite data at risk').click({ timeout });
      await ui.dialog(page).waitFor({ timeout });
    });
    await saveWindow(window, 'checks-warning');
    assert.match(await ui.answerDialog(page, 'Cancel'), /SQLite database \/app\/notes\.store/);
  });

  storyStep('the next deploy asks, and saves the file', async () => {
    const out = path.join(home, 'out');
    fs.mkdirSync(out);
    await ui.chooseFromContextMenu(page, appRow(), 'Deploy App…');
    await ui.question(page, 'What do you want to deploy');
    await ui.pick(page, 'with its Dockerfile');
    await ui.dialog(page).waitFor();
    await saveWindow(window, 'checks-question');
    assert.match(await ui.answerDialog(page, 'Copy and Deploy…'), /erases .* the SQLite database \/app\/notes\.store/);
    await ui.chooseFile(page, 'Copy the Data of notes', out);
    await ui.notification(page, 'Copied 2 files of notes');
    const log = fs.readdirSync(out, { recursive: true }).find((name) => name.endsWith('notes.store-wal'));
    assert.ok(fs.readFileSync(path.join(out, log), 'latin1').includes(NOTE));
    await ui.notification(page, 'notes v2 is running', ui.LONG_WORK_MS);
    await saveWindow(window, 'checks-saved');
  });

  storyStep('a failing app takes the place of "healthy"', async () => {
    const tab = await page.context().newPage();
    for (let count = 0; count < 12; count++) await tab.goto(`${address}/fail`);
    await tab.close();
    await page.bringToFront();
    await ui.rowSays(page, VIEW, ui.CLUSTER, 'notes is failing');
    await page.locator('.statusbar').getByText('notes is failing').waitFor();
    await appRow().hover();
    await appRow().getByRole('button', { name: 'Show Dashboard' }).click();
    await ui.webview(page).locator('header').getByText('notes is failing').waitFor();
    await saveWindow(window, 'checks-failing');
  });

  storyStep('the next note brings the warning back', async () => {
    await addNote();
    await ui.treeRow(page, VIEW, 'SQLite data at risk').waitFor({ timeout: 6 * MINUTE });
  });

  storyStep('a rollback asks too, and Update Nodes names the app', async () => {
    await ui.chooseFromContextMenu(page, appRow(), 'Roll Back App…');
    await ui.pick(page, 'v1');
    await ui.answerDialog(page, 'Roll Back');
    await ui.dialog(page).getByText('Erase the data').waitFor();
    await saveWindow(window, 'checks-rollback');
    assert.match(await ui.answerDialog(page, 'Cancel'), /erases .* the SQLite database/);
    await ui.runCommand(page, 'Deis: Update Nodes');
    assert.match(await ui.answerDialog(page, 'Cancel'), /notes keeps an SQLite database or uploads/);
  });

  storyStep('a warning can be dismissed', async () => {
    const row = ui.treeRow(page, VIEW, 'SQLite data at risk');
    await ui.retry(page, 'The warning does not open', async (timeout) => {
      await row.click({ timeout });
      await ui.dialog(page).waitFor({ timeout });
    });
    await ui.answerDialog(page, 'Dismiss…');
    await ui.pick(page, 'Only This Warning');
    await ui.treeRow(page, VIEW, '1 dismissed warning').waitFor();
  });
});

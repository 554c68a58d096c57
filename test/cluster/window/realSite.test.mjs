/** A repository with Vite, Express and a SQL file goes from its root folder to a saved row, by mouse and with real packages. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { importTypeScript } from '../../importTypeScript.mjs';
import { saveWindow } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { createSmallCluster, makeHome, openLocalWindow } from './localWindow.mjs';

const { openRegistries } = await importTypeScript('test/cluster/rig/registries.ts');
const { publishReplica } = await importTypeScript('test/cluster/rig/replicas.ts');

const MINUTE = 60_000;

describe('A repository with pages, an API and a SQL file', { timeout: 30 * MINUTE }, () => {
  const steps = storySteps();
  let folder;
  let window;
  let page;
  /** The site in the browser. */
  let tab;

  /** Gives the status of the answer. */
  async function sendForm(field, text, button) {
    await tab.bringToFront();
    await tab.reload();
    await tab.getByLabel(field).fill(text);
    await tab.getByRole('button', { name: button }).click();
    const status = await tab.getByText(/^Status \d+$/).innerText();
    await page.bringToFront();
    return status;
  }

  async function readNotes() {
    await tab.reload();
    await tab.getByRole('listitem').first().waitFor();
    return await tab.getByRole('listitem').allInnerTexts();
  }

  before(async () => {
    for (const undo of await Promise.all([openRegistries(), publishReplica('node:24-trixie-slim')])) steps.after(undo);
    folder = path.join(makeHome(), 'notes');
    fs.cpSync(path.join(ROOT, 'test/fixtures/real/notes-site'), folder, { recursive: true });
    window = await openLocalWindow(steps, 'real-site', { extension: ROOT, folder });
    ({ page } = window);
  });
  after(() => steps.end());

  steps.storyStep('becomes one site that saves a row', async () => {
    await page.getByRole('button', { name: 'Deploy This Folder' }).click();
    await ui.question(page, 'with this plan?');
    await saveWindow(window, 'real-site-plan');
    await ui.pick(page, ui.DEPLOY);
    await createSmallCluster(page);
    const done = await ui.notification(page, /notes v\d is running/, 12 * MINUTE);
    const [address] = /http:\/\/notes\.localhost:\d+/.exec(await done.innerText());
    await saveWindow(window, 'real-site-running');
    tab = await page.context().newPage();
    await tab.goto(address);

    assert.equal(await sendForm('Note', 'First', 'Save'), 'Status 201');
    assert.deepEqual(await readNotes(), ['First']);
  });

  steps.storyStep('leads from a form that fails to its cause in the log', async () => {
    assert.equal(await sendForm('Name', 'Visitor', 'Sign up'), 'Status 500');
    const warning = await ui.notification(page, 'POST /api/members');
    assert.match(await warning.innerText(), /A table that notes-api needs does not exist/);
    await saveWindow(window, 'real-site-error');

    await warning.getByRole('button', { name: 'Show Log at That Moment' }).click();
    const lines = page.locator('.editor-instance .view-line');
    await lines.filter({ hasText: /relation\s"members"\sdoes\snot\sexist/ }).waitFor();
    await saveWindow(window, 'real-site-log');
  });

  steps.storyStep('has the row after a fault drill, and saves another', async () => {
    await ui.rowSays(page, 'Clusters', ui.CLUSTER, 'healthy · 1 may fail');
    await ui.runWithoutNotifications(page, 'Deis: Run Fault Drill…');
    await ui.pick(page, 'The most important node');
    await ui.answerDialog(page, /^Run (Fault Drill|Anyway)$/); // A node may have answered late.
    await ui.notification(page, 'The fault drill on deis has finished', 10 * MINUTE);
    await ui
      .webview(page)
      .getByText(/notes kept answering/)
      .waitFor();
    await saveWindow(window, 'real-site-drill');

    assert.equal(await sendForm('Note', 'Second', 'Save'), 'Status 201');
    assert.deepEqual(await readNotes(), ['First', 'Second']);
  });

  steps.storyStep('names a change of the SQL file, and keeps the rows that it would drop', async () => {
    fs.appendFileSync(path.join(folder, 'database/schema.sql'), 'CREATE TABLE members (name text);\n');
    await ui.runWithoutNotifications(page, 'Deis: Deploy This Folder');
    await ui.notification(page, /schema\.sql.* changed/, ui.LONG_WORK_MS);
    await saveWindow(window, 'real-site-changed');

    assert.deepEqual(await readNotes(), ['First', 'Second']);
  });
});

/** A folder goes from the empty sidebar to a working page, with one plan and no failed deploy, in a real VS Code window. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { saveWindow } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { makeHome, openLocalWindow } from './localWindow.mjs';

const MINUTE = 60_000;
const MAX_CLICKS = 6;

/** Resolves when the app runs. Any error that the window shows until then fails the test. */
export async function waitForRelease(page, app) {
  const toasts = page.locator('.notifications-toasts .notification-list-item');
  const ended = toasts.filter({ hasText: new RegExp(`${app} v\\d+ is (running|released)`) });
  const first = ended.or(toasts.filter({ has: page.locator('.codicon-error') })).first();
  await first.waitFor({ timeout: 10 * MINUTE });
  assert.match(await first.innerText(), /is running at/);
  return first;
}

/** Deploys a fixture with the plan's choice `deploy`, and gives `use` the window and the app's tab. */
export async function deployAndOpen(app, { deploy, planSays }, use) {
  const story = storySteps();
  story.hasFailed = true;
  try {
    const folder = path.join(makeHome(), app);
    fs.cpSync(path.join(ROOT, 'test/fixtures/plans', app), folder, { recursive: true });
    const opened = await openLocalWindow(story, `plan-${app}`, { extension: ROOT, folder });
    const { page } = opened;
    // The window counts what it gets. Enter confirms whatever was typed.
    await page.evaluate(() => {
      window.actions = 0;
      window.addEventListener('mousedown', () => window.actions++, true);
      window.addEventListener('keydown', ({ key }) => key === 'Enter' && window.actions++, true);
    });
    await page.getByRole('button', { name: 'Deploy This Folder' }).click();
    await ui.question(page, `Deploy ${app} to a new cluster with this plan?`);
    await ui
      .webview(page)
      .getByRole('heading', { name: `Plan for ${app}` })
      .waitFor();
    const text = await ui.webview(page).locator('body').innerText();
    for (const expected of planSays) assert.match(text, expected);
    await saveWindow(opened, `plan-${app}`);
    await ui.pick(page, deploy);
    await ui.pick(page, /On this computer, free/);
    await ui.question(page, 'Create 5 privileged containers?');
    await ui.pick(page, 'Create Cluster');
    const done = await waitForRelease(page, app);
    const popup = page.context().waitForEvent('page');
    await done.getByRole('button', { name: 'Open in Browser' }).click();
    await ui.answerDialog(page, 'Open');
    const tab = await popup;
    const clicks = await page.evaluate(() => window.actions);
    console.log(`${app}: ${clicks} clicks`);
    assert.ok(clicks > 0 && clicks <= MAX_CLICKS, `${clicks} clicks`);
    await use(page, tab);
    story.hasFailed = false;
  } finally {
    await story.end();
  }
}

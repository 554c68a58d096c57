/** Ask Coding Agent by mouse, in the newest VS Code. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import { NEWEST, temporaryFolder } from '../../scripts/serve/vscode.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import * as ui from './recipes.mjs';
import { launchWithCluster } from './standInWindow.mjs';

const FILES = { Dockerfile: 'FROM node\nRUN node build.js\nEXPOSE 80\n', '.env': 'API_KEY=key-of-the-env-file\n' };

async function open(t, hasChat) {
  const folder = path.join(temporaryFolder(), 'shop');
  fs.mkdirSync(folder);
  for (const [name, text] of Object.entries(FILES)) fs.writeFileSync(path.join(folder, name), text);
  const settings = { 'chat.disableAIFeatures': !hasChat };
  const { page, close } = await launchWithCluster('standInBuilds', { ...NEWEST, folder, settings });
  t.after(close);
  await ui.openContainer(page, 'Explorer');
  return page;
}

/** Resolves with the clipboard's text. */
async function askAfterFailure(page, name) {
  const screenshot = (what) =>
    page.screenshot({ path: path.join(ROOT, `test-results/screenshots/${name}-${what}.png`) });
  await ui.runCommand(page, 'Notifications: Clear All Notifications');
  await ui.chooseFromContextMenu(page, page.getByRole('treeitem', { name: 'Dockerfile' }), 'Deploy App…');
  await ui.notification(page, 'The build failed');
  await screenshot('failure');
  await ui.notificationButton(page, 'The build failed', 'Ask Coding Agent');
  await ui.notification(page, 'The prompt is copied, and nothing was sent');
  await screenshot('prompt');
  const prompt = await page.evaluate('navigator.clipboard.readText()');
  assert.match(prompt, /^I want to deploy[^]*Connecting with \[hidden\]\nError: The module left-pad[^]*## Rules/);
  return prompt;
}

it('A failed deploy leads to an unsent prompt in the chat, in three themes', { timeout: 600_000 }, async (t) => {
  const page = await open(t, true);
  const input = page.locator('.interactive-input-editor');
  for (const theme of ['light', 'contrast', 'dark']) {
    await ui.setTheme(page, theme);
    const prompt = await askAfterFailure(page, `agent-${theme}`);

    // The input draws only its visible lines.
    await ui.notificationButton(page, 'The prompt is copied', 'OK');
    await page.evaluate("navigator.clipboard.writeText('')");
    await input.click();
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.press('ControlOrMeta+C');
    assert.equal(await page.evaluate('navigator.clipboard.readText()'), prompt);
    assert.equal(await page.locator('.interactive-request').count(), 0);
  }

  await page.keyboard.type('/deis');
  await page.locator('.suggest-widget').getByText('deis-deploy').first().waitFor();
});

it('Without a chat, a failed deploy leads to the prompt in the clipboard', { timeout: 600_000 }, async (t) => {
  const page = await open(t, false);
  await askAfterFailure(page, 'agent-no-chat');
  await ui.notification(page, 'Paste it into your coding agent');
  assert.equal(await page.locator('.interactive-input-editor').count(), 0);
});

/** Token and custom image of a DigitalOcean account. The account is simulated by a practice cloud with today's catalogue. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { TOKEN } from '../localAccount.mjs';
import * as ui from '../recipes.mjs';

export async function useAccount(t, { page, account }) {
  const question = (title) =>
    page.locator('.quick-input-widget .quick-input-title').filter({ hasText: title }).waitFor();

  await t.test('a token is checked with the account before it is stored', async () => {
    await ui.runCommand(page, 'Deis: Set DigitalOcean Token');
    assert.equal(await ui.answer(page, 'dop_v1_of_another_account'), 'password');
    await ui.inputMessage(page, 'rejected the token');
    await ui.answer(page, TOKEN);
    await ui.notification(page, 'Token stored');
    await page.getByText('A DigitalOcean token is stored').waitFor();
  });

  const editor = page.locator('.settings-editor');
  const setting = editor.locator('.setting-item-contents').filter({ hasText: 'debian-13-x64' });

  await t.test('a setup fails when the account does not have the image in the settings', async () => {
    // Version 0.1.0 saved the setting as a number.
    const file = path.join(account.home, 'data/User/settings.json');
    fs.writeFileSync(file, JSON.stringify({ ...JSON.parse(fs.readFileSync(file, 'utf8')), 'deis.image': 4711 }));
    await ui.reloadWindow(page); // VS Code does not watch that file.
    await page.getByText('A DigitalOcean token is stored').waitFor();
    await ui.runCommand(page, 'Preferences: Open Settings (UI)');
    await editor.locator('.search-container .inputarea, .search-container textarea').first().focus();
    await page.keyboard.insertText('@id:deis.image');
    await setting.and(page.locator('.is-configured')).waitFor();

    await ui.startCreate(page, 'DigitalOcean');
    await ui.acceptDefault(page, 'on CoreOS');
    assert.match(await ui.answerDialog(page, 'Cancel'), /4711/);
  });

  await t.test('emptying the image setting in the settings editor selects the default image', async () => {
    assert.equal(await setting.getByRole('textbox').inputValue(), '4711');
    await setting.getByRole('textbox').fill('');
    await setting.and(page.locator(':not(.is-configured)')).waitFor();

    await ui.startCreate(page, 'DigitalOcean');
    await question('on Debian 13');
    await page.keyboard.press('Escape');
  });

  await t.test('Remove DigitalOcean Token removes the token', async () => {
    await ui.runCommand(page, 'Deis: Remove DigitalOcean Token');
    await ui.notification(page, 'DigitalOcean token removed.');
    await page.getByText('For real droplets, set a DigitalOcean token.').waitFor();
  });
}

/** Token and custom image of a DigitalOcean account. The account is simulated by a practice cloud with today's catalogue. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import { startLocalAccount, TOKEN } from './localAccount.mjs';
import * as ui from './recipes.mjs';

describe('A DigitalOcean account', { timeout: 900_000 }, () => {
  let account;
  let window;
  let page;
  const question = (title) =>
    page.locator('.quick-input-widget .quick-input-title').filter({ hasText: title }).waitFor();

  before(async () => {
    account = await startLocalAccount();
    // Version 0.1.0 saved the setting as a number.
    const settings = { 'deis.image': 4711 };
    window = await launch({ extension: ROOT, home: account.home, settings, viewport: { width: 1280, height: 900 } });
    ({ page } = window);
    await ui.openContainer(page, 'Deis');
    await page.getByText('No cluster yet.').waitFor();
  });
  after(async () => {
    await window?.close();
    await account?.end();
  });

  it('a token is checked with the account before it is stored', async () => {
    await ui.runCommand(page, 'Deis: Set DigitalOcean Token');
    assert.equal(await ui.answer(page, 'dop_v1_of_another_account'), 'password');
    await ui.inputMessage(page, 'rejected the token');
    await ui.answer(page, TOKEN);
    await ui.notification(page, 'Token stored');
    await page.getByText('A DigitalOcean token is stored').waitFor();
  });

  it('a create fails when the account does not have the image in the settings', async () => {
    await ui.startCreate(page, 'DigitalOcean');
    await ui.acceptDefault(page, 'on CoreOS');
    assert.match(await ui.answerDialog(page, 'Cancel'), /4711/);
  });

  it('emptying the image setting in the settings editor selects the default image', async () => {
    await ui.runCommand(page, 'Preferences: Open Settings (UI)');
    const editor = page.locator('.settings-editor');
    await editor.locator('.search-container .inputarea, .search-container textarea').first().focus();
    await page.keyboard.type('@id:deis.image');
    const field = editor.locator('.setting-item-contents').filter({ hasText: 'debian-13-x64' }).getByRole('textbox');
    await field.waitFor();
    assert.equal(await field.inputValue(), '4711');
    await field.fill('');
    await editor.locator('.setting-item-contents:not(.is-configured)').first().waitFor();

    await ui.startCreate(page, 'DigitalOcean');
    await question('on Debian 13');
    await page.keyboard.press('Escape');
  });

  it('Remove DigitalOcean Token removes the token', async () => {
    await ui.runCommand(page, 'Deis: Remove DigitalOcean Token');
    await ui.notification(page, 'DigitalOcean token removed.');
    await page.getByText('For real droplets, set a DigitalOcean token.').waitFor();
  });
});

/** The deis.jsonc that the site's first deploy has written. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import * as ui from '../../../ui/recipes.mjs';
import { MINUTE } from '../userWindow.mjs';
import { openSite, sendForm } from './site.mjs';

const fileOf = (window) => window.file('notes/deis.jsonc');

async function edit(window, from, to) {
  const text = fs.readFileSync(fileOf(window), 'utf8');
  assert.ok(text.includes(from), text);
  fs.writeFileSync(fileOf(window), text.replace(from, to));
}

async function addNote(window, address, text) {
  const tab = await window.openTab(address);
  assert.equal(await sendForm(tab, 'Note', text, 'Save'), 'Status 201');
  await tab.getByRole('listitem').getByText(text).first().waitFor();
  await tab.close();
}

export const appFile = {
  title: 'the editor underlines a misspelt key of deis.jsonc and completes a path, and one line adds Redis',
  async run(window) {
    const { page } = window;
    await openSite(window);
    const line = (text) => page.locator('.editor-instance .view-line').filter({ hasText: text });

    await edit(window, '"database": true,', '"databse": true,');
    await window.run('Deploy This Folder');
    assert.match(await window.notified(/mistake in line \d+/), /The nearest one is "database"/);
    await line('databse').waitFor();
    await page.locator('.editor-instance .squiggly-warning').waitFor();
    await window.saveInAllThemes('misspelt');
    await edit(window, '"databse": true,', '"database": true,\n      "redis": true,');

    await edit(window, '"/api": "api"', '"/api": "api", "/old": { "app": "api", }');
    await line('/old')
      .getByText(/^"api"$/)
      .last()
      .click();
    await page.keyboard.press('End');
    const rest = /"api",(\s\}.*)$/.exec((await line('/old').innerText()).replaceAll('\u00a0', ' '))[1];
    for (let left = rest.length - 1; left > 0; left--) await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('Control+Space');
    const suggestion = page.locator('.suggest-widget').getByText('strip', { exact: true });
    await suggestion.waitFor();
    await window.screenshot('completion');
    await suggestion.click();
    await page.locator('.suggest-widget').getByText('true', { exact: true }).click();

    await window.run('Deploy This Folder');
    await ui.dialog(page).waitFor();
    await window.screenshot('changes');
    const question = await ui.answerDialog(page, 'Apply and Deploy');
    assert.match(question, /Send \/old to notes-api, without that prefix[^]*Add a Redis/);
    const address = await window.released();
    await addNote(window, address, 'After the edit');
    assert.match(await (await window.openTab(`${address}/old/api/notes`)).content(), /After the edit/);
    await window.expand('notes-api');
    await window.rowSays(/^Redis.*copies/, /\d of 5 copies/, 3 * MINUTE);
  },
};

export const lostFile = {
  title: 'Write deis.jsonc restores a lost file from the running site, and never overwrites one',
  async run(window) {
    await openSite(window);
    fs.rmSync(fileOf(window));
    await window.expand('notes');
    // The API's row may be expanded too, and the settings of either app write the file of the whole site.
    await window.chooseInRow(/^Settings/, 'Write deis.jsonc');
    await window.notified(/now says what notes(-api)? has/);
    await window.editorShows(/"\/api":\s"api"/);

    await edit(window, '"database": true,', '"database": true, // Our own note');
    await window.run('Write deis.jsonc');
    await window.notified(/exists already, and was not changed/);
    await window.page.locator('.monaco-diff-editor .line-insert').first().waitFor({ state: 'attached' });
    await window.saveInAllThemes('difference');
    assert.match(fs.readFileSync(fileOf(window), 'utf8'), /Our own note/);
  },
};

/** It needs the first cluster to be destroyed, because the rig has room for only one. */
export const secondCluster = {
  title: 'the same folder becomes the same site on a second cluster, which asks only for its secret',
  async run(window) {
    const { page } = window;
    await window.openFolder('notes', 'real/notes-site', { hasCluster: false });
    await edit(window, '"database": true,', '"database": true,\n      "env": { "MAIL_KEY": { "ask": true } },');
    await window.run('Deploy This Folder');
    assert.match(
      await ui.answerDialog(page, 'Deploy'),
      /to a new cluster as deis\.jsonc says[^]*This makes notes-api public/,
    );
    await window.answer('asks for it', 'secret');
    await ui.pick(page, /On this computer, free/);
    await ui.pick(page, 'Create Cluster');
    await addNote(window, await window.released(), 'On the second cluster');
  },
};

import assert from 'node:assert/strict';
import * as ui from '../../../ui/recipes.mjs';
import { ensureCluster } from './guestbook.mjs';

/** Gives the status of the answer. */
export async function sendForm(tab, field, text, button) {
  await tab.getByLabel(field).fill(text);
  await tab.getByRole('button', { name: button }).click();
  const status = await tab.getByText(/^Status \d+$/).innerText();
  await tab.reload();
  return status;
}

/** Gives its address. */
export async function openSite(window) {
  await ensureCluster(window);
  await window.openFolder('notes', 'real/notes-site');
  return await window.oncePerCluster('notes', async () => {
    await window.run('Deploy This Folder');
    await ui.dialog(window.page).waitFor();
    await window.saveDialogInAllThemes('plan-of-site');
    assert.match(await ui.answerDialog(window.page, 'Deploy'), /with this plan\?[^]*This makes notes-api public/);
    return await window.released();
  });
}

export const site = {
  title: 'Vite, Express and a SQL file become one site, and a form that fails leads to its cause in the log',
  async run(window) {
    const { page } = window;
    const tab = await window.openTab(await openSite(window));
    assert.equal(await sendForm(tab, 'Note', 'First', 'Save'), 'Status 201');
    assert.equal(await tab.getByRole('listitem').first().innerText(), 'First');

    assert.equal(await sendForm(tab, 'Name', 'Visitor', 'Sign up'), 'Status 500');
    assert.match(await window.notified(/POST \/api\/members/), /A table that notes-api needs does not exist/);
    await ui.notificationButton(page, 'POST /api/members', 'Show Log at That Moment');
    await window.editorShows(/relation\s"members"\sdoes\snot\sexist/);
  },
};

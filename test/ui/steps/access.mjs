/** The keys of computers and access files in a real VS Code window. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { saveWindow } from '../guidePictures.mjs';
import * as ui from '../recipes.mjs';

const VIEW = 'Clusters';

export async function manageKeys(t, window) {
  const { page } = window;

  await t.test('Import Access asks for the name of this computer, and the Security row lists its key', async () => {
    await ui.runCommand(page, 'Deis: Import Access…');
    await ui.chooseFile(page, 'Import Access', path.join(ROOT, 'package.json'));
    await ui.inputMessage(page, 'Enter the passphrase');
    await ui.answer(page, 'a passphrase');
    await ui.inputMessage(page, 'Enter a name for this computer');
    await saveWindow(window, 'access-name');
    await ui.answer(page, "Bob's desktop");
    await ui.notification(page, `This computer has the key "Bob's desktop"`);
    for (const label of ['Security', 'Access keys']) await ui.expand(page, VIEW, label);
    await ui.rowSays(page, VIEW, "Bob's desktop", 'this computer');
    await saveWindow(window, 'access-keys');
  });

  await t.test('Revoke Access says what stays valid, what the person may know, and which node is down', async () => {
    const row = ui.treeRow(page, VIEW, 'Access file from');
    await ui.chooseFromContextMenu(page, row, 'Revoke Access…', ui.dialog(page));
    await saveWindow(window, 'access-revoke');
    assert.match(await ui.answerDialog(page, 'Revoke Key'), /stay valid: "Bob's desktop"[^]*passphrase of the backups/);
    await ui.notification(page, 'deis-3 did not answer');
    await ui.rowSays(page, VIEW, 'Access keys', '2 keys');
  });
}

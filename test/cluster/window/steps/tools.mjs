import assert from 'node:assert/strict';
import fs from 'node:fs';
import { importTypeScript } from '../../../importTypeScript.mjs';
import * as ui from '../../../ui/recipes.mjs';
import { openGuestbook } from './guestbook.mjs';

const { eventually } = await importTypeScript('test/cluster/rig/eventually.ts');

/** Asks the extension in test/fixtures/toolCaller. */
async function call(window, name, input) {
  const port = fs.readFileSync(window.file('tool-port'), 'utf8');
  const body = JSON.stringify({ name, input: { app: 'guestbook', ...input } });
  return await (await fetch(`http://127.0.0.1:${port}`, { method: 'POST', body })).text();
}

/** Outside a chat, VS Code asks in a dialog. */
async function callAndAnswer(window, name, input, button) {
  const [result, question] = await Promise.all([call(window, name, input), ui.answerDialog(window.page, button)]);
  assert.match(question, /guestbook on deis\?/);
  return result;
}

export const tools = {
  title: "a coding agent changes nothing without the user's Yes, and sees no value of the app",
  async run(window) {
    await openGuestbook(window);
    assert.match(await eventually(() => call(window, 'deis_status')), /SECRET_KEY/);
    assert.match(await callAndAnswer(window, 'deis_setValues', { values: { UNWANTED: 'yes' } }, 'Cancel'), /Canceled/);

    const command = 'env; login=${DATABASE_URL%@*}; echo "${login##*:} opens ${DATABASE_URL##*/}"';
    const output = await callAndAnswer(window, 'deis_run', { command }, 'Yes');
    assert.match(output, /exited with code 0[^]*DATABASE_URL=\[hidden\]/);
    assert.match(output, /SECRET_KEY=\[hidden\]/);
    assert.match(output, /^\[hidden\] opens app_guestbook$/m);
    assert.doesNotMatch(output, /UNWANTED/);
    assert.match(await call(window, 'deis_logs'), / web\.\d/);

    const values = { DATABASE_URL: '${{database.url}}2' };
    assert.match(await call(window, 'deis_setValues', { values }), /^Error: .*reaches its data/);
  },
};

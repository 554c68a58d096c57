import assert from 'node:assert/strict';
import { it } from 'node:test';
import { NEWEST, OPEN_GUIDE } from '../../scripts/serve/vscode.mjs';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import * as ui from './recipes.mjs';

it('An editor named Cursor shows a new user the whole guide as a document', { timeout: 600_000 }, async (t) => {
  const { page, close } = await launch({
    ...NEWEST,
    extension: ROOT,
    flags: ['--app-name=Cursor'],
    settings: { [OPEN_GUIDE]: true },
  });
  t.after(close);

  const preview = ui.webview(page);
  await preview.getByRole('heading', { name: '13. Run your own app on real nodes' }).waitFor();

  const text = await preview.locator('body').innerText();
  assert.match(text, /Five of the smallest droplets[^]*Press F1 and run Create Cheap Cluster/);
  assert.doesNotMatch(text, /command:/);

  await page.getByRole('button', { name: 'Create Cheap Cluster' }).last().click();
  await ui.acceptDefault(page, ui.WHERE);
  await ui.acceptDefault(page, ui.ANSWERS);
  await page.getByRole('tab', { name: /Plan for deis/ }).waitFor();
  assert.equal(await page.getByRole('tab', { name: /The guide/ }).count(), 1);
});

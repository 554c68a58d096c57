import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as ui from '../../ui/recipes.mjs';
import { deployAndOpen, waitForRelease } from '../window/plans.mjs';

const MINUTE = 60_000;

it('Django gets a database, Redis, a worker, a shared folder and a private app', { timeout: 15 * MINUTE }, () =>
  deployAndOpen(
    'photos',
    { deploy: ui.DEPLOY, planSays: [/1 worker process/, /Left out[^]*The command of web[^]*The service mail/] },
    async (page, tab) => {
      await tab
        .locator('input')
        .setInputFiles({ name: 'cat.txt', mimeType: 'text/plain', buffer: Buffer.from('a cat') });
      await tab.getByRole('button', { name: 'Upload' }).click();
      const caption = tab.getByText('A photo of a cat, through the entry point');
      for (let tries = 0; tries < 30 && !(await caption.isVisible()); tries++) {
        await tab.reload();
        await caption.waitFor({ timeout: 2000 }).catch(() => undefined);
      }
      assert.ok(await caption.isVisible(), await tab.locator('body').innerText());
      const { port } = new URL(tab.url());
      assert.equal((await tab.goto(`http://photos-captions.localhost:${port}/`)).status(), 404);

      // The next deploy asks nothing.
      await page.bringToFront();
      await ui.runWithoutNotifications(page, 'Deis: Deploy This Folder');
      await waitForRelease(page, 'photos');
    },
  ),
);

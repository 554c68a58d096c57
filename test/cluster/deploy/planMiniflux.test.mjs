import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as ui from '../../ui/recipes.mjs';
import { deployAndOpen } from '../window/plans.mjs';

const MINUTE = 60_000;

it('Miniflux gets its database, and its password from .env', { timeout: 15 * MINUTE }, () =>
  deployAndOpen(
    'miniflux',
    {
      deploy: 'Deploy with .env',
      planSays: [/PostgreSQL database, in place of the service db/, /your own ADMIN_PASSWORD/],
    },
    async (page, tab) => {
      await tab.locator('#form-username').fill('admin');
      await tab.locator('#form-password').fill('a long password');
      await tab.locator('button[type=submit]').first().click();
      await tab.waitForURL(/\/unread$/);
      await page.bringToFront();
      assert.doesNotMatch(await ui.treeRow(page, 'Clusters', /^miniflux/).innerText(), /warning/);
    },
  ),
);

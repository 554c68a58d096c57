/** A new site in Chromium: its first address, its login, and its forms while its domains change. */
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { it } from 'node:test';
import type { Page } from 'playwright-core';
import type { DomainEvent } from '../../../src/core/deploy/addresses/newAddresses';
import { acceptCertificate, inBrowser } from '../builds/logins';
import { assertNoWarning } from '../checks/warnings';
import { runPlan } from '../deploy/firstDeploy';
import { eventually } from '../rig/eventually';
import { stage } from '../rig/stage';
import { context } from '../rig/window';
import { folderOf } from './apps';
import { CAFE } from './cafe';
import { emptyCluster } from './cluster';

async function click(page: Page, button: string): Promise<string> {
  await page.waitForLoadState();
  await page.evaluate("document.querySelector('output').textContent = ''");
  await page.getByRole('button', { name: button }).click();
  return await page.locator('output:not(:empty)').innerText({ timeout: 15_000 });
}

it('A site whose API has no prefix', { timeout: 900_000 }, async (story) => {
  const cluster = await emptyCluster(story);
  const { id, apps, operator } = cluster;
  const { folder } = folderOf(CAFE);
  const [api, pages] = await runPlan(
    cluster,
    'shop',
    folder,
    (_, work) => work({ ...context, write: () => undefined }),
    {},
  );
  const first = pages?.browserAddress ?? assert.fail(`The pages have only ${pages?.address}.`);
  const at = (host: string): string => `https://${host}:${new URL(first).port}`;

  /** Does what the window's button Update Variables does. Gives the names of the values. */
  async function updateVariables(event: DomainEvent): Promise<string[]> {
    const found = await operator.plans.findNewAddresses(id, 'shop', event, context);
    for (const [app, values] of found) await apps.setConfig(id, app, values, context);
    return [...found.values()].flatMap((values) => Object.keys(values));
  }

  await inBrowser(mkdtempSync(path.join(stage.folder, 'browser-')), async (page) => {
    async function accept(address: string): Promise<void> {
      await acceptCertificate(page, address);
      await page.waitForURL(`${address}/`);
    }

    /** A change of domains reloads the routers. A connection that is idle then gets one more answer with the old routes and processes. */
    const order = (address: string, { shown = address, answer = 'Ordered' } = {}) =>
      eventually(async () => {
        await page.goto(address);
        assert.equal(page.url(), `${shown}/`);
        assert.equal(await click(page, 'Order'), answer);
      }, 60_000);

    await story.test('keeps a login with a secure cookie at the first address that is given', async () => {
      assert.match(pages?.address ?? '', /^http:\/\/shop\.localhost:/);
      const ofApi = api?.browserAddress ?? assert.fail('The API has no address on the same site.');
      assert.ok(pages?.httpsNote?.includes(ofApi));
      for (const address of [ofApi, first]) await accept(address);
      assert.equal(await click(page, 'Log in'), 'Logged in');
      for (let number = 1; number <= 12; number++) assert.equal(await click(page, 'Account'), 'Hello');
      for (const app of ['shop', 'shop-api']) await assertNoWarning(cluster, app);
    });

    await story.test('takes a form at a new domain', async () => {
      await apps.scale(id, 'shop-api', { web: 1 }, context);
      await apps.addDomain(id, 'shop', 'www.cafe.localhost', context);
      await accept(at('www.cafe.localhost'));
      await order(at('www.cafe.localhost'), { answer: 'Refused' });
      assert.deepEqual(await updateVariables({ kind: 'added', domain: 'www.cafe.localhost' }), ['CLIENT_URL']);
      await order(at('www.cafe.localhost'));
    });

    await story.test('takes a form at a new primary domain', async () => {
      await apps.addDomain(id, 'shop', 'cafe.localhost', context);
      await accept(at('cafe.localhost'));
      await apps.setSettings(id, 'shop', { primaryDomain: 'cafe.localhost' }, context);
      assert.deepEqual(await updateVariables({ kind: 'primary', domain: 'cafe.localhost' }), ['CLIENT_URL']);
      await order(at('www.cafe.localhost'), { shown: at('cafe.localhost') });
    });

    await story.test('takes a form after its domains are removed, one by one', async () => {
      for (const [domain, left] of [
        ['cafe.localhost', at('www.cafe.localhost')],
        ['www.cafe.localhost', first],
      ] as const) {
        await apps.removeDomain(id, 'shop', domain, context);
        assert.deepEqual(await updateVariables({ kind: 'removed', domain }), ['CLIENT_URL']);
        await order(left);
      }
    });
  });
});

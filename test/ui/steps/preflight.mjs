/** Plan, price and problems before a setup with a DigitalOcean account, which a practice cloud simulates. */
import assert from 'node:assert/strict';
import { storeToken } from '../localAccount.mjs';
import * as ui from '../recipes.mjs';

export async function readPlans(t, { page, account }) {
  // VS Code closes the text behind a preview after three minutes. This reduces the delay to one second.
  await page.evaluate(() => {
    const { setTimeout } = window;
    window.closedTexts = 0;
    window.setTimeout = (run, ms, ...args) =>
      ms === 180_000 ? setTimeout(() => (run(), window.closedTexts++), 1000) : setTimeout(run, ms, ...args);
  });
  await storeToken(page);

  const startFault = (fault) => account.call('POST', '/practice/faults', fault);
  t.after(() => account.call('DELETE', '/practice/faults'));

  /** Accepts the preselected answers, except for those in `answers`, by their labels. */
  async function answerWithDefaults(answers = {}) {
    await ui.startCreate(page, 'DigitalOcean');
    for (const [label, answer] of Object.entries(answers)) {
      await ui.changeAnswer(page, label);
      await ui.pick(page, answer);
    }
    await ui.acceptDefault(page, ui.ANSWERS);
    return page.locator('.quick-input-widget .quick-input-title');
  }

  await t.test('the confirmation shows the price and the warnings', async () => {
    await startFault({ kind: 'image-missing', image: 'heroku/cedar:14' });
    const title = await answerWithDefaults();
    await title.filter({ hasText: 'Create 5 droplets for $0.045 an hour ($30 a month)?' }).waitFor();
    await page.getByRole('option', { name: /Create Cluster, opens ports 80, 443 and 2222 to the Internet/ }).waitFor();
    const warning = { name: /Not found on Docker Hub: heroku\/cedar:14\. The builder can't run/ };
    await page.locator('.quick-input-widget').getByRole('option', warning).waitFor();
    await ui.pick(page, 'Cancel');
  });

  await t.test('plan and confirmation show the same price, even if an older plan is open', async () => {
    const plan = ui.webview(page);
    let title = await answerWithDefaults();
    await title.filter({ hasText: '$30 a month' }).waitFor();
    await plan.getByText('$0.045 an hour ($30 a month)').first().waitFor();
    await ui.pick(page, 'Cancel');
    await page.waitForFunction(() => window.closedTexts > 0);

    title = await answerWithDefaults({ Size: 's-1vcpu-2gb' });

    await title.filter({ hasText: '$60 a month' }).waitFor();
    await plan.getByText('$0.089 an hour ($60 a month)').first().waitFor();
    await ui.pick(page, 'Cancel');
  });

  await t.test('a missing image prevents the create, and the dialog offers the practice cloud', async () => {
    await startFault({ kind: 'image-missing', image: 'deis/router' });
    await answerWithDefaults();
    const text = await ui.answerDialog(page, 'Try the Practice Cloud');
    assert.match(text, /Can't create "deis": 1 problem/);
    assert.match(text, /Not found on Docker Hub or quay\.io: deis\/router:v1\.13\.4/);
    await page.locator('.quick-input-widget .quick-input-title').filter({ hasText: ui.WHERE }).waitFor();
    await page.keyboard.press('Escape');
  });

  await t.test('the same dialog offers Docker Swarm, whose plan needs none of the images', async () => {
    await answerWithDefaults();
    await ui.answerDialog(page, 'Use Docker Swarm');
    await ui.acceptDefault(page, ui.ANSWERS);
    await ui.question(page, /Create 5 droplets for .* a month\)\?/);
    await ui.webview(page).getByText('Docker Swarm, HAProxy and a registry').waitFor();
    await ui.pick(page, 'Cancel');
  });
}

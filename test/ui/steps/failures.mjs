/** Simulated failures in the practice cloud, started and ended by palette and tree. */
import assert from 'node:assert/strict';
import * as ui from '../recipes.mjs';

const VIEW = 'Clusters';

export async function simulateFailures(t, { page }) {
  const row = (label) => ui.treeRow(page, VIEW, label);
  const rows = (label, pattern) =>
    page
      .getByRole('tree', { name: VIEW })
      .getByRole('treeitem')
      .filter({ hasText: label })
      .filter({ hasText: pattern });
  const rowSays = (label, pattern) => rows(label, pattern).first().waitFor();
  const question = (title) =>
    page.locator('.quick-input-widget .quick-input-title').filter({ hasText: title }).waitFor();

  await t.test('a node that hangs is shown in the tree, and one more may fail', async () => {
    await ui.runCommand(page, 'Practice: Simulate a Failure');
    await question('Simulate a Failure');
    await ui.pick(page, 'Node hangs');
    await question('Which node do you want to break?');
    await ui.pick(page, 'deis-3');
    await question('For how long?');
    await ui.pick(page, 'Until you end it');

    await ui.notification(page, 'deis-3 hangs.');
    await rowSays('Simulated failures', '1 active');
    await rowSays('deis-3 hangs', 'unresponsive');
    await rowSays('deis-3', 'unreachable');
    await rowSays(ui.CLUSTER, '4 of 5 up · 1 more may fail');
  });

  await t.test('the button of its row ends a simulated failure', async () => {
    const fault = row('deis-3 hangs');
    await fault.hover();
    await fault.getByRole('button', { name: 'End Simulated Failure' }).click();

    await rows('Simulated failures', '').first().waitFor({ state: 'detached' });
    await rowSays('Nodes', '5 of 5 ready');
    await rowSays(ui.CLUSTER, 'healthy · 2 may fail');
  });

  await t.test('a missing image can be simulated and ended', async () => {
    await ui.runCommand(page, 'Practice: Simulate a Failure');
    await question('Simulate a Failure');
    await page.locator('.quick-input-widget input[type=text]').fill('Image is missing');
    await ui.pick(page, 'Image is missing');
    await question('Which image is missing?');
    await ui.pick(page, 'deis/router:v1.13.4');
    await question('Which registry does not have it?');
    await ui.pick(page, 'Docker Hub only');
    await question('For how long?');
    await ui.pick(page, 'Until you end it');
    await rowSays('deis/router:v1.13.4 is missing', 'on Docker Hub');

    await ui.runCommand(page, 'Practice: End Simulated');
    await ui.pick(page, 'deis/router:v1.13.4 is missing');
    await rows('Simulated failures', '').first().waitFor({ state: 'detached' });
  });

  await t.test('the menu of a node offers only node failures, and the palette ends all failures', async () => {
    await rowSays(ui.CLUSTER, 'healthy · 2 may fail');
    await ui.chooseFromContextMenu(page, row('deis-2'), 'Simulate a Failure');
    await question('Simulate a Failure');
    assert.ok(!(await ui.pickLabels(page)).some((label) => /API|Network/.test(label)), 'only node failures');
    await ui.pick(page, 'SSH is refused');
    await question('For how long?');
    await ui.pick(page, 'Until you end it');
    await rowSays('deis-2 refuses SSH', '');
    await rowSays('deis-2', 'unreachable');

    await ui.runCommand(page, 'Practice: Simulate a Failure');
    await question('Simulate a Failure');
    await page.locator('.quick-input-widget input[type=text]').fill('API returns errors');
    await ui.pick(page, 'API returns errors');
    await question('Which calls are affected?');
    await ui.pick(page, 'Create droplets');
    await question('For how long?');
    await ui.pick(page, 'Next 5 calls');
    await rowSays('API returns error 500', 'POST /v2/droplets · 5 calls left');
    await rowSays('Simulated failures', '2 active');

    await ui.runCommand(page, 'Practice: Simulate a Failure');
    await question('Simulate a Failure');
    await ui.pick(page, 'Clock is wrong');
    await question('Which node do you want to break?');
    await ui.pick(page, 'deis-1');
    await question('For how long?');
    await ui.pick(page, 'For 10 minutes');
    await rowSays('deis-1 has a wrong clock', 'for 10 min');
    await rows('deis-1 has a wrong clock', '').first().waitFor({ state: 'detached' }); // The failure ends after this time.

    await ui.runCommand(page, 'Practice: End Simulated');
    await ui.pick(page, 'End All');
    await rows('Simulated failures', '').first().waitFor({ state: 'detached' });
    await rowSays('Nodes', '5 of 5 ready');
  });
}

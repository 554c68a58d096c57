/**
 * The life of a cluster at DigitalOcean in a real VS Code window, from create to destroy, with palette, tree, mouse and keyboard. The
 * account is simulated by a practice cloud with today's catalogue.
 */
import assert from 'node:assert/strict';
import { storeToken } from '../localAccount.mjs';
import * as ui from '../recipes.mjs';

const VIEW = 'Clusters';
const MINUTE = 60_000;
const PRICE = '$0.045 an hour ($30 a month)';

export async function runDroplets(t, { page }) {
  const row = (label) => ui.treeRow(page, VIEW, label);
  const rowSays = (label, pattern, timeout) => ui.rowSays(page, VIEW, label, pattern, timeout);
  const question = (title) => ui.question(page, title);

  /** Waits for text in the visible terminal. */
  const screenSays = (text) =>
    page
      .locator('.terminal-wrapper.active .xterm-rows')
      .filter({ hasText: text })
      .waitFor({ timeout: 2 * MINUTE });

  await t.test('the empty Clusters view offers Create Cheap Cluster', async () => {
    await ui.openContainer(page, 'Deis');
    await page.getByText('No cluster yet.').waitFor();
    assert.equal(await page.getByRole('button', { name: 'Create Cheap Cluster' }).count(), 2);
  });

  await t.test(
    'Create Cheap Cluster asks where and for the platform, then shows the answers, the plan and its price',
    async () => {
      await storeToken(page);
      await ui.startCreate(page, 'DigitalOcean');
      await ui.acceptDefault(page, '"deis" on Debian 13');
      await question(`Create 5 droplets for ${PRICE}?`);
      const plan = ui.webview(page);
      await plan.getByRole('heading', { name: 'Fault tolerance' }).waitFor();
      await ui.pick(page, 'Create Cluster');
    },
  );

  await t.test('the tree shows the progress of the setup', async () => {
    await rowSays('Setup', 'steps done');
    await rowSays('deis-5', /(member|leader) · \d{1,3}(\.\d{1,3}){3}/);
    await ui.notification(page, 'is up', ui.LONG_WORK_MS);
  });

  await t.test('Open SSH Terminal opens a shell on a node', async () => {
    await ui.notificationButton(page, 'is up', 'Open SSH Terminal');
    await screenSays('core@deis-1');
    await ui.typeInTerminal(page, 'fleetctl list-machines\r');
    await screenSays('METADATA');
    const lines = (await ui.terminalText(page)).split('\n');
    const table = lines.slice(lines.findIndex((line) => line.startsWith('MACHINE')) + 1);
    assert.equal(table.filter((line) => /^[0-9a-f]{8}\.\.\.\s+10\./.test(line)).length, 5, lines.join('\n'));
  });

  await t.test('the tree shows that nodes, platform and swap of the new cluster are up', async () => {
    await rowSays('Nodes', '5 of 5 ready');
    await rowSays('Platform', '41 of 41 running');
    await rowSays('Other units', 'swapon.service 5/5');
    await rowSays('Reserved IP', /\d+(\.\d+){3}/);
    await rowSays('moves only while VS Code is open', /./);
  });

  await t.test('cluster and price are shown again after reloading the window', async () => {
    await ui.runCommand(page, 'View: Hide Panel'); // In a restored panel, VS Code opens a shell. Its focus would close a menu.
    await ui.reloadWindow(page);
    await page.locator('.statusbar').filter({ hasText: PRICE }).waitFor();
    await ui.openContainer(page, 'Deis');
    await rowSays('Nodes', '5 of 5 ready');
    await rowSays('Platform', '41 of 41 running');
  });

  await t.test('Power off node shows the effect on quorum, and the units move to other nodes', async () => {
    await ui.expand(page, VIEW, 'Platform');
    await ui.expand(page, VIEW, 'Control plane');
    await rowSays('deis-controller', /deis-\d · running/);
    const before = await row('deis-controller').locator('.label-description').innerText();
    const node = /deis-\d/.exec(before)[0];
    const prompt = page.locator('.terminal-wrapper.active .xterm-rows').filter({ hasText: `core@${node}` });
    await ui.chooseFromContextMenu(page, row(node), 'Open SSH Terminal', prompt);

    await ui.chooseFromContextMenu(page, row(node), 'Power off node', ui.dialog(page));
    const asked = await ui.answerDialog(page, 'Power Off');
    assert.match(asked, /After this, 4 of 5 etcd members are up; 1 more may fail/i);

    await rowSays(node, /powered off/);
    await rowSays('deis-controller', new RegExp(`(?!${node})deis-\\d · running`), 2 * MINUTE);
    await screenSays(`Connection to ${node} lost`);
    await ui.typeInTerminal(page, '\r');
    await screenSays(/does not answer/);

    await row(node).hover();
    await row(node).getByRole('button', { name: 'Power on node' }).click();
    await rowSays('Nodes', '5 of 5 ready', 2 * MINUTE);
    await rowSays('Other units', 'swapon.service 5/5', 2 * MINUTE);
    await ui.typeInTerminal(page, '\r');
    await screenSays(new RegExp(`does not answer[\\s\\S]*core@${node}`));
  });

  await t.test('Destroy Cluster needs the name of the cluster', async () => {
    await ui.runCommand(page, 'Deis: Destroy Cluster');
    const title = page.locator('.quick-input-widget .quick-input-title');
    await title.filter({ hasText: 'Destroy Cluster' }).waitFor();
    const name = (await title.innerText()).replace('Destroy Cluster ', '').trim();
    await page.keyboard.type(`${name}x`);
    await ui.accept(page);
    await ui.inputMessage(page, `Type ${name} exactly`);
    await ui.answer(page, name);
    await ui.notification(page, 'is destroyed');
    await page.getByText('No cluster yet.').waitFor();
  });
}

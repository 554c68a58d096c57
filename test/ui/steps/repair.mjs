/** Replaces a lost node and inspects a unit with context menus. */
import assert from 'node:assert/strict';
import * as ui from '../recipes.mjs';

const VIEW = 'Clusters';

export async function repairCluster(t, { page }) {
  const row = (label) => ui.treeRow(page, VIEW, label);
  const rowSays = (label, pattern) => ui.rowSays(page, VIEW, label, pattern);

  await t.test('Replace Node replaces a powered-off node, and the cluster is healthy again', async () => {
    await ui.chooseFromContextMenu(page, row('deis-3'), 'Power off node', ui.dialog(page));
    await ui.answerDialog(page, 'Power Off');
    await rowSays('deis-3', 'powered off');

    await ui.chooseFromContextMenu(page, row('deis-3'), 'Replace Node', ui.dialog(page));
    assert.match(await ui.answerDialog(page, 'Replace Node'), /5 etcd members need 3 for a majority/);

    await ui.notification(page, 'deis-3 is replaced');
    await rowSays('Nodes', '5 of 5 ready');
    await rowSays(ui.CLUSTER, 'healthy · 2 may fail');
  });

  await t.test('A destroyed last router is missed; Repair Cluster restores it, or keeps four routers', async () => {
    const screen = page.locator('.terminal-wrapper.active .xterm-rows');
    await ui.chooseFromContextMenu(page, row('deis-1'), 'Open SSH Terminal', screen.filter({ hasText: 'core@deis-1' }));
    for (const [button, message, units] of [
      ['Repair Cluster', 'Restored on', 41],
      ['Keep 4 Routers', 'Nothing is missing', 40],
    ]) {
      await ui.typeInTerminal(page, 'fleetctl destroy deis-router@5.service\n');
      await rowSays('Platform', '40 of 41 running');

      await ui.runCommand(page, 'Deis: Repair Cluster');
      assert.match(await ui.answerDialog(page, button), /deis-router@5\.service, which was destroyed/);

      await ui.notification(page, message);
      await rowSays('Platform', `${units} of ${units} running`);
      await rowSays(ui.CLUSTER, 'healthy · 2 may fail');
    }
  });

  await t.test('Show Unit File and Show Journal open the file and the journal of a unit', async () => {
    await ui.expand(page, VIEW, 'Platform');
    await ui.expand(page, VIEW, 'Control plane');
    const file = page.locator('.monaco-editor .view-line').filter({ hasText: 'Description' }).first();
    await ui.chooseFromContextMenu(page, row('deis-controller'), 'Show Unit File', file);

    const terminal = page.locator('.terminal-wrapper.active .xterm-rows');
    const journal = terminal.filter({ hasText: 'deis-controller running' });
    await ui.chooseFromContextMenu(page, row('deis-controller'), 'Show Journal', journal);
  });
}

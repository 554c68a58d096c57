/** The tree in an editor that answers slowly, while two other clusters are being set up. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as ui from './recipes.mjs';
import { launchWithCluster } from './standInWindow.mjs';

/** Runs in the page. Delays its messages to the extension. After `holdAtTopRows`, they wait from the next request for the top rows. */
function delayMessages(ms) {
  const { send } = window.WebSocket.prototype;
  let sent = Promise.resolve();
  let held;
  window.holdAtTopRows = () => new Promise((resolve) => (held = resolve));
  window.WebSocket.prototype.send = function (data) {
    const text = new window.TextDecoder().decode(data);
    const isHeld = held !== undefined && text.includes('$getChildren') && !text.includes('"1/');
    const due = new Promise((resolve) => (isHeld ? (window.release = resolve) : setTimeout(resolve, ms)));
    if (isHeld) held = void held();
    sent = Promise.all([sent, due]).then(() => send.call(this, data));
  };
}

/** Runs in the page. Counts how often the busy row is drawn between the news in the status bar and that in the tree. */
function countRedraws(news) {
  const label = (start) => document.querySelector(`[role=treeitem][aria-label^="${start}"]`)?.ariaLabel ?? '';
  const texts = new Set();
  return new Promise((resolve) => {
    new window.MutationObserver(() => {
      if (document.querySelector('.statusbar').textContent.includes(news)) texts.add(label('one,'));
      if (label('deis,').includes(news)) resolve(texts.size - 1);
    }).observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true });
  });
}

it('The tree in a slow editor', { timeout: 900_000 }, async (t) => {
  const window = await launchWithCluster('standInSetups', { viewport: { width: 1280, height: 1200 } });
  t.after(() => window.close());
  const { page } = window;
  const row = (label) => ui.treeRow(page, 'Clusters', label);
  await ui.expand(page, 'Clusters', 'deis-1');
  await page.evaluate(delayMessages, 400);

  await t.test('a right-click in a quiet cluster acts on its row', async () => {
    for (const node of ['deis-1', 'deis-2', 'deis-3']) {
      await ui.chooseFromContextMenu(page, row(node), 'Power off node', ui.dialog(page));
      assert.match(await ui.answerDialog(page, 'Cancel'), new RegExp(`^Power Off ${node}\\?`));
    }
  });

  await t.test('a command that has lost its row asks once, and Enter chooses nothing', async () => {
    const isHeld = page.evaluate(() => globalThis.holdAtTopRows());
    await ui.runCommand(page, 'Deis: Refresh Clusters');
    await isHeld;
    await ui.chooseFromContextMenu(page, row('deis-2'), 'Power off node');
    await page.evaluate(() => globalThis.release());
    await ui.question(page, 'Which row did you click for "Power off node"?');

    assert.deepEqual(await ui.pickLabels(page), ['one-1', 'deis-1', 'deis-2', 'deis-3', 'two-1']);
    assert.equal(await page.locator('.quick-input-list .monaco-list-row.focused').count(), 0);
    await ui.accept(page);
    await ui.pick(page, 'deis-2, deis › Nodes');
    assert.match(await ui.dialog(page).innerText(), /Power Off deis-2\?/);
  });

  await t.test('a change waits for no more than the refresh that is running', async () => {
    const redraws = page.evaluate(countRedraws, '2 of 3 up');
    await ui.answerDialog(page, 'Power Off');

    // The running one, and that which has the change.
    assert.ok((await redraws) <= 2, `${await redraws} redraws`);
    await ui.rowSays(page, 'Clusters', 'deis-2', 'powered off');
  });
});

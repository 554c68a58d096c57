/** Show Quorum in a real VS Code window, by keyboard: a node goes off, the network splits and is whole again. */
import assert from 'node:assert/strict';
import * as ui from '../recipes.mjs';

export async function showQuorum(t, { page }) {
  const quorum = () => ui.webview(page);
  const headline = (text) => quorum().getByRole('heading', { level: 1, name: text }).waitFor();
  const told = (text) => quorum().getByRole('region', { name: 'Timeline' }).getByText(text).first().waitFor();
  const question = (title) =>
    page.locator('.quick-input-widget .quick-input-title').filter({ hasText: title }).waitFor();

  /** Presses Enter on what has this name in the page. */
  const enter = (role, name) => quorum().getByRole(role, { name }).press('Enter');

  await ui.runCommand(page, 'View: Toggle Primary Side Bar Visibility');

  await t.test('Show Quorum opens from the palette with the number of nodes that may fail', async () => {
    await ui.runCommand(page, 'Deis: Show Quorum');
    await headline('5 of 5 up · 2 may fail');
    const members = quorum().getByRole('region', { name: 'Members' });
    await members.getByRole('img', { name: '3 votes needed. 5 of 5 members vote.' }).waitFor();
    await quorum()
      .getByRole('button', { name: /^deis-\d leader up/ })
      .waitFor();
  });

  await t.test('Enter on a node powers it off, and the timeline tells where its database moves', async () => {
    await enter('button', /database/);
    await ui.acceptDefault(page, /^deis-\d: ready/);
    await ui.answerDialog(page, 'Power Off');

    await told(/^.*deis-\d off$/);
    await told(/database moved to deis-\d (after|after about|within) \d+/);
    await headline('4 of 5 up · 1 more may fail');
    await enter('button', /powered off/);
    await ui.acceptDefault(page, /^deis-\d: powered off/);
    await told(/(votes|answers) again$/);
    await headline('5 of 5 up · 2 may fail');
  });

  await t.test('Show Quorum splits two nodes from the other three and ends the split', async () => {
    await enter('button', 'Two against three');
    await quorum().getByText('3 votes: the majority').waitFor();
    await quorum().getByText('2 votes: no majority').waitFor();
    await quorum().getByText('3 against 2: 3 votes are needed, so only the side with 3 can change anything.').waitFor();
    await told(/cut off from the majority$/);
    await headline('3 of 5 up · none may fail');
    for (const theme of Object.keys(ui.THEMES)) {
      await ui.setTheme(page, theme);
      assert.deepEqual(await ui.accessibilityViolations(page), []);
    }
    await enter('button', 'Undo');
    await quorum().getByText('5 members: 3 votes needed, 2 may fail.').waitFor();
    await told(/reaches the majority again$/);
    await headline('5 of 5 up · 2 may fail');
  });

  await t.test(
    'Show Quorum cuts off one node after the other, which then reach each other, until the split is ended',
    async () => {
      for (const name of [/^deis-2/, /^deis-3/]) {
        await enter('button', name);
        await question(/^deis-\d: ready/);
        await ui.pick(page, 'Cut Off From the Others');
        await quorum()
          .getByText(name.test('deis-2') ? '1 vote: no majority' : '2 votes: no majority')
          .waitFor();
      }
      await quorum().getByText('3 votes: the majority').waitFor();
      await enter('button', 'End the split');
      await headline('5 of 5 up · 2 may fail');
    },
  );

  await t.test('Show Quorum calculates how many of four members may fail', async () => {
    await quorum().getByRole('radio', { name: '5', exact: true }).press('ArrowLeft');
    await quorum().getByText('4 members: 3 votes needed, 1 may fail. No gain over 3').waitFor();
  });

  await t.test(
    'Show Quorum keeps the timeline after a reload of the window, and does not say its lines again',
    async () => {
      const entries = quorum().getByRole('region', { name: 'Timeline' }).getByRole('listitem');
      const before = await entries.count();
      assert.ok(before > 0);
      await ui.reloadWindow(page);
      await entries.nth(before - 1).waitFor({ state: 'attached' });
      await told(/database moved to deis-\d (after|after about|within) \d+/);
      // The power-off of the second test is an old line.
      assert.doesNotMatch(await quorum().locator('.news [role=status]').textContent(), /deis-\d off/);
    },
  );
}

/** The row "Ready for production" in a real VS Code window. */
import assert from 'node:assert/strict';
import { saveWindow, shipWindow } from '../guidePictures.mjs';
import * as ui from '../recipes.mjs';

const VIEW = 'Clusters';

export async function readChecklist(t, window) {
  const { page } = window;
  const row = (label) => ui.treeRow(page, VIEW, label);
  const countIs = (count) => ui.rowSays(page, VIEW, 'Ready for production', `Ready for production: ${count} of 7`);

  async function press(label, button) {
    await row(label).hover();
    await row(label).getByRole('button', { name: button }).click();
  }

  await t.test('shows seven lines, and tells a screen reader their states', async () => {
    await countIs(2);
    await row('Fault drill').waitFor();
    assert.deepEqual(
      (await ui.treeRows(page, VIEW)).slice(2, 9).map(({ spoken }) => spoken),
      [
        'Address failover, on. Done',
        'DNS, works. Done',
        'HTTPS, off. To do',
        'Alerts, off. To do',
        'Backups, off. To do',
        'Second way of access, none. To do',
        'Fault drill, not run yet. To do',
      ],
    );
  });

  await t.test('a click on a line runs its command', async () => {
    await ui.clickRow(page, row('Alerts'), 'Set Up Alerts for deis');
    await page.keyboard.press('Escape');
  });

  await t.test('offers weekly reboots below the seven lines, without counting them', async () => {
    await ui.clickRow(page, row('Reboots'), 'Schedule Reboots of deis');
    await ui.pick(page, 'Wednesday');
    await ui.pick(page, 'Wednesday 03:00 UTC');
    assert.match(await ui.answerDialog(page, 'Schedule Reboots'), /every Wednesday 03:00 UTC\?[^]*Alerts are off/);
    await ui.rowSays(page, VIEW, 'Reboots', 'Wednesday 03:00 UTC');
    await countIs(2);
    await saveWindow(window, 'reboots');
    await shipWindow(page, 'production', { y: 35, width: 348, height: 258 });
    await ui.clickRow(page, row('Reboots'), 'Schedule Reboots of deis');
    await ui.pick(page, 'Turn Off Weekly Reboots');
    await ui.rowSays(page, VIEW, 'Reboots', 'optional');
  });

  await t.test('a line can be dismissed and brought back', async () => {
    await press('Fault drill', 'Dismiss Line');
    await countIs(3);
    await ui.rowSays(page, VIEW, 'Fault drill', 'dismissed');
    await saveWindow(window, 'production');
    await press('Fault drill', 'Bring Line Back');
    await countIs(2);
  });

  await t.test('folds up when no line is open', async () => {
    for (const [index, label] of ['HTTPS', 'Alerts', 'Backups', 'Second way', 'Fault drill'].entries()) {
      await press(label, 'Dismiss Line');
      await countIs(3 + index);
    }
    await row('Fault drill').waitFor({ state: 'hidden' });
  });
}

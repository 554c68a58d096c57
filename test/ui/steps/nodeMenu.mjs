/** The first steps of the README. With DEIS_KEEP_SCREENSHOTS=1 it renews the README's picture. */
import { keepsPictures, shipWindow } from '../guidePictures.mjs';
import * as ui from '../recipes.mjs';

const VIEW = 'Clusters';
/** Low enough to leave room for the README's first steps on one screen. */
const PICTURE = { width: 1100, height: 520 };

export async function showNodeMenu(t, { page }) {
  const row = (label) => ui.treeRow(page, VIEW, label);
  const viewport = page.viewportSize();
  t.after(() => page.setViewportSize(viewport));

  await t.test('the units of one droplet are listed, while another has its menu open', async () => {
    if (keepsPictures) {
      await ui.setTheme(page, 'dark');
      await page.setViewportSize(PICTURE);
      await ui.runWithoutNotifications(page, 'Deis: Show Quorum');
      await ui.webview(page).locator('h1').filter({ hasText: /\w/ }).waitFor();
    }
    for (const label of ['deis-5', 'Units']) await ui.expand(page, VIEW, label);
    await row('deis-router@').waitFor();
    const powerOff = page.getByRole('menuitem', { name: 'Power off node' });
    const { width } = await row('deis-2').boundingBox();
    await ui.openContextMenu(page, row('deis-2'), { x: width - 60, y: 12 });
    await powerOff.waitFor();
    await shipWindow(page, 'tree', {}, powerOff);
    await page.keyboard.press('Escape');
    await row('deis-5').locator('.monaco-tl-twistie').click();
  });
}

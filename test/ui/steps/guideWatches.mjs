/** The guide ticks its steps from checks of the cluster. The status bar shows them, with a cluster whose droplets no longer exist. */
import * as ui from '../recipes.mjs';

export async function watchFromGuide(t, { page }) {
  const statusSays = (text) => page.locator('.statusbar-item').filter({ hasText: text }).waitFor();

  await t.test('Open the Guide starts the checks of the cluster', async () => {
    await statusSays('deis-saved · free');

    await ui.runCommand(page, 'Deis: Open the Guide');

    await statusSays('deis-saved: unreachable');
  });

  await t.test('The checks go on after a reload of the window with the guide in front', async () => {
    await ui.reloadWindow(page);

    await statusSays('deis-saved: unreachable');
  });
}

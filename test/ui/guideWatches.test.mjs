/** The guide ticks its steps from checks of the cluster. The status bar shows them, with a cluster whose droplets no longer exist. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import * as ui from './recipes.mjs';
import { removeFolder } from './removeFolder.mjs';
import { writeSavedCluster } from './savedCluster.mjs';

describe('The guide without the Clusters view', { timeout: 900_000 }, () => {
  let home;
  let window;
  let page;
  const statusSays = (text) => page.locator('.statusbar-item').filter({ hasText: text }).waitFor();

  before(async () => {
    home = fs.mkdtempSync(path.join(os.tmpdir(), 'deis-guide-'));
    await writeSavedCluster(home, 'deis-saved');
    window = await launch({ extension: ROOT, home });
    ({ page } = window);
  });
  after(async () => {
    await window?.close();
    if (home !== undefined) await removeFolder(home);
  });

  it('Open the Guide starts the checks of the cluster', async () => {
    await statusSays('deis-saved · free');

    await ui.runCommand(page, 'Deis: Open the Guide');

    await statusSays('deis-saved: unreachable');
  });

  it('The checks go on after a reload of the window with the guide in front', async () => {
    await ui.reloadWindow(page);

    await statusSays('deis-saved: unreachable');
  });
});

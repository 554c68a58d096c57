/** The speed of the practice cloud in a real VS Code window, with a cluster whose droplets no longer exist. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import * as ui from './recipes.mjs';
import { removeFolder } from './removeFolder.mjs';
import { writeSavedCluster } from './savedCluster.mjs';

const VIEW = 'Clusters';

describe('The speed of the practice cloud', { timeout: 900_000 }, () => {
  let home;
  let window;
  let page;

  before(async () => {
    home = fs.mkdtempSync(path.join(os.tmpdir(), 'deis-speed-'));
    await writeSavedCluster(home, 'deis-saved');
    window = await launch({ extension: ROOT, home });
    ({ page } = window);
    await ui.openContainer(page, 'Deis');
  });
  after(async () => {
    await window?.close();
    if (home !== undefined) await removeFolder(home);
  });

  it('the tree shows the speed, and a click on it changes it', async () => {
    await ui.rowSays(page, VIEW, 'Time', '60 times real time');
    await ui.clickRow(page, ui.treeRow(page, VIEW, 'Time'), 'How fast do you want the practice cloud to run?');
    if (process.env.PICTURES) await page.screenshot({ path: path.join(process.env.PICTURES, 'speed.png') });
    await ui.pick(page, 'Real time');
    await ui.rowSays(page, VIEW, 'Time', /Time\s*real time/);
  });

  it('the palette changes the speed too', async () => {
    await ui.runCommand(page, 'Practice: Change Speed');
    await ui.question(page, 'How fast do you want the practice cloud to run?');
    await ui.pick(page, 'As fast as possible');
    await ui.rowSays(page, VIEW, 'Time', 'as fast as possible');
  });
});

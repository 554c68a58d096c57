/** One window with 30 days of a cluster whose droplets no longer answer. */
import fs from 'node:fs';
import { it } from 'node:test';
import { temporaryFolder } from '../../scripts/serve/vscode.mjs';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import { writeSavedCluster } from './savedCluster.mjs';
import { MARKUP, readDashboard } from './steps/dashboard.mjs';
import { watchFromGuide } from './steps/guideWatches.mjs';
import { runInWindow } from './windowSteps.mjs';

const ID = 'deis-saved';

const STEPS = {
  // It comes first, because the dashboard starts the checks too.
  guide: { title: 'The guide without the Clusters view', run: watchFromGuide },
  dashboard: { title: 'The dashboard', run: readDashboard },
};

it('A window with an unreachable cluster', { timeout: 900_000 }, async (t) => {
  const home = temporaryFolder();
  const history = await writeSavedCluster(home, ID, { hasNights: true });
  const now = Math.floor(Date.now() / 1000);
  fs.appendFileSync(history, `\n${JSON.stringify([now, 60, {}, [`app/${MARKUP}`], []])}\n[${now},60,{"deis-`);
  const window = await launch({ extension: ROOT, home, viewport: { width: 1280, height: 1400 } });
  try {
    await window.page.locator('.statusbar').getByText(ID).waitFor();
    await runInWindow(t, window, STEPS);
  } finally {
    await window.close();
  }
});

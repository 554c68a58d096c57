/** The guide's cluster in one window. Each step starts with a healthy cluster. */
import { it } from 'node:test';
import { temporaryFolder } from '../../scripts/serve/vscode.mjs';
import * as ui from './recipes.mjs';
import { launchWithCluster } from './savedCluster.mjs';
import { runSampleApp } from './steps/apps.mjs';
import { simulateFailures } from './steps/failures.mjs';
import { showNodeMenu } from './steps/nodeMenu.mjs';
import { usePlatform } from './steps/platform.mjs';
import { showQuorum } from './steps/quorum.mjs';
import { repairCluster } from './steps/repair.mjs';
import { readTree } from './steps/tree.mjs';
import { runInWindow } from './windowSteps.mjs';

const STEPS = {
  nodeMenu: { title: 'A droplet shows its units, and its menu has Power off node', run: showNodeMenu },
  tree: { title: 'The tree', run: readTree },
  platform: { title: "The platform's users, and a failed build", run: usePlatform },
  quorum: { title: 'Show Quorum', run: showQuorum },
  failures: { title: 'Simulated failures', run: simulateFailures },
  apps: { title: 'An app from the first deploy to four processes', run: runSampleApp },
  repair: { title: 'Replace Node, Repair Cluster and the menu of a unit', run: repairCluster },
  destroy: { title: 'The terminals of a cluster close when it is destroyed', run: destroyWithTerminal },
};

async function destroyWithTerminal(_, { page }) {
  await ui.runCommand(page, 'Deis: Open SSH Terminal');
  await ui.acceptDefault(page, 'Which node do you want to open a terminal on?');
  const terminal = page.locator('.terminal-wrapper').filter({ hasText: 'core@deis-' }).first();
  await terminal.waitFor({ state: 'attached' });
  await ui.destroyCluster(page);
  await terminal.waitFor({ state: 'detached' });
}

async function showHealthyCluster(page) {
  await ui.openContainer(page, 'Deis');
  await ui.rowSays(page, 'Clusters', ui.CLUSTER, 'healthy · 2 may fail');
}

it('A window with a practice cluster', { timeout: 40 * 60_000 }, async (t) => {
  const folder = temporaryFolder();
  const window = await launchWithCluster({ folder, viewport: { width: 1360, height: 900 } });
  try {
    await runInWindow(t, { ...window, folder }, STEPS, showHealthyCluster);
  } finally {
    await window.close();
  }
});

/** One window in which a stand-in plays a Swarm cluster of droplets. */
import { it } from 'node:test';
import { launchWithCluster } from './standInWindow.mjs';
import { manageKeys } from './steps/access.mjs';
import { readChecklist } from './steps/production.mjs';
import { runInWindow } from './windowSteps.mjs';

const STEPS = {
  production: { title: 'Ready for production', run: readChecklist },
  access: { title: 'Access keys', run: manageKeys },
};

it('A window with a cluster of droplets', { timeout: 900_000 }, async (t) => {
  const window = await launchWithCluster();
  try {
    await runInWindow(t, window, STEPS);
  } finally {
    await window.close();
  }
});

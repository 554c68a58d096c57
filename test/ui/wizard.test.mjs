/** Create Cheap Cluster in one window. Each step starts and ends without a cluster. */
import { it } from 'node:test';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import { importTypeScript } from '../importTypeScript.mjs';
import { startLocalAccount } from './localAccount.mjs';
import * as ui from './recipes.mjs';
import { useAccount } from './steps/account.mjs';
import { runDroplets } from './steps/droplets.mjs';
import { enterOddInput } from './steps/input.mjs';
import { readPlans } from './steps/preflight.mjs';
import { resumeSetup } from './steps/resume.mjs';
import { chooseServers } from './steps/servers.mjs';
import { runInWindow } from './windowSteps.mjs';

const { SshHome } = await importTypeScript('test/integration/adapters/sshHome.ts');

const STEPS = {
  account: { title: 'A DigitalOcean account', run: useAccount },
  input: { title: 'Invalid and unusual input', run: enterOddInput },
  servers: { title: 'My own servers', run: chooseServers },
  droplets: { title: 'A cluster at DigitalOcean from create to destroy', run: runDroplets },
  preflight: { title: 'The plan of a cluster at DigitalOcean', run: readPlans },
  resume: { title: 'Cancelling and resuming a setup', run: resumeSetup },
};

async function showEmptyView(page) {
  await ui.openContainer(page, 'Deis');
  await page.getByText('No cluster yet.').waitFor();
}

it('A window without a cluster', { timeout: 40 * 60_000 }, async (t) => {
  const account = await startLocalAccount();
  const user = new SshHome();
  const env = { HOME: user.home, SSH_AUTH_SOCK: '' };
  let window;
  try {
    window = await launch({ extension: ROOT, home: account.home, env, viewport: { width: 1360, height: 900 } });
    await runInWindow(t, { ...window, account, user }, STEPS, showEmptyView);
  } finally {
    await window?.close();
    await account.end();
    user.remove();
  }
});

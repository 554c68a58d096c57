/**
 * The story of the guide on the practice cloud, in the newest VS Code: Create Cheap Cluster, the palette's commands for
 * swapon.service and the platform, and Power off node from a row's menu. lesson.test.mjs goes through every step of the walkthrough.
 */
import assert from 'node:assert/strict';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { NEWEST } from '../../scripts/serve/vscode.mjs';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import * as ui from './recipes.mjs';
import { storySteps } from './storySteps.mjs';
import { packageExtension } from './vsix.mjs';

const VIEW = 'Clusters';

const steps = storySteps();
const { storyStep } = steps;
let window;
let page;
const row = (label) => ui.treeRow(page, VIEW, label);
const rowSays = (label, pattern) => ui.rowSays(page, VIEW, label, pattern);
const run = (title) => ui.runWithoutNotifications(page, `Deis: ${title}`);
const screenSays = (text) => page.locator('.terminal-wrapper.active .xterm-rows').filter({ hasText: text }).waitFor();

describe("The guide's story on the practice cloud", { timeout: 15 * 60_000 }, () => {
  before(async () => {
    const settings = { 'deis.practice.speed': 600, 'chat.disableAIFeatures': false };
    window = await launch({ ...NEWEST, vsix: packageExtension(), settings, viewport: { width: 1440, height: 900 } });
    ({ page } = window);
    await ui.openContainer(page, 'Deis');
  });
  after(async () => {
    if (steps.hasFailed) await page.screenshot({ path: path.join(ROOT, 'test-results/screenshots/guide-failed.png') });
    await window?.close();
  });

  storyStep('Open the Guide has room for its pictures, although VS Code starts with Chat open', async () => {
    await page.locator('.part.auxiliarybar').waitFor();
    await run('Open the Guide');
    await page.locator('.getting-started-step').filter({ hasText: 'See the votes' }).click();
    await page.getByAltText('Five members of etcd').waitFor();
    await page.locator('.part.auxiliarybar').waitFor({ state: 'hidden' });
  });

  storyStep('Create Cheap Cluster makes five nodes with swap and a running platform', async () => {
    await ui.startCreate(page);
    await ui.acceptDefault(page, '"deis" on CoreOS');
    await ui.acceptDefault(page, 'Create 5 simulated droplets? Free');
    await ui.notification(page, 'is up', ui.LONG_WORK_MS);
    await rowSays('Nodes', '5 of 5 ready');
    await rowSays('Other units', 'swapon.service 5/5');
    await rowSays('Platform', '41 of 41 running');
  });

  // Create Cheap Cluster has done the work of the guide's other commands. These two steps undo it, so that each has an effect.
  storyStep('Stop Platform and Uninstall Platform ask first, and leave the nodes running', async () => {
    await run('Stop Platform');
    await ui.answerDialog(page, 'Stop Platform');
    await ui.notification(page, 'Platform stopped');
    await rowSays('Platform', 'stopped');
    await run('Uninstall Platform');
    await ui.answerDialog(page, 'Uninstall Platform');
    await ui.notification(page, 'Platform uninstalled');
    await rowSays('Platform', 'not installed');
    await rowSays('Nodes', '5 of 5 ready');
  });

  storyStep("the tree notices that swapon.service was removed in a node's terminal", async () => {
    await run('Open SSH Terminal');
    await ui.acceptDefault(page, 'Which node do you want to open a terminal on?');
    await screenSays('core@deis-');
    await ui.typeInTerminal(page, 'fleetctl destroy swapon.service\r');
    await screenSays('Destroyed swapon.service');
    await run('Refresh Clusters');
    await row('swapon.service 5/5').waitFor({ state: 'hidden' });
  });

  storyStep('Register swapon.service turns on swap on every node', async () => {
    await run('Register swapon.service');
    await ui.notification(page, 'swapon.service is active on every node');
    await rowSays('Other units', 'swapon.service 5/5');
  });

  storyStep('Configure Platform, Install Platform and Start Platform bring the platform up', async () => {
    await run('Configure Platform');
    await ui.acceptDefault(page, /Configure the Platform of deis.*1\/2/);
    await ui.acceptDefault(page, /Configure the Platform of deis.*2\/2/);
    await ui.notification(page, /Platform of deis\S* configured/);
    await run('Install Platform');
    await ui.notification(page, 'Platform installed');
    await rowSays('Platform', 'stopped');
    await run('Start Platform');
    await ui.notification(page, 'Platform started');
    await rowSays('Platform', '41 of 41 running');
  });

  storyStep(
    "Power off node in the menu of the controller's node keeps the quorum, and the controller moves",
    async () => {
      await ui.runCommand(page, 'View: Hide Panel');
      await ui.expand(page, VIEW, 'Platform');
      await ui.expand(page, VIEW, 'Control plane');
      await rowSays('deis-controller', /deis-\d · running/);
      const [node] = /deis-\d/.exec(await row('deis-controller').locator('.label-description').innerText());

      await ui.chooseFromContextMenu(page, row(new RegExp(`^${node}`)), 'Power off node', ui.dialog(page));
      assert.match(
        await ui.answerDialog(page, 'Power Off'),
        /After this, 4 of 5 etcd members are up; 1 more may fail/i,
      );

      await rowSays(node, /powered off/);
      await rowSays('Nodes', '4 of 5 ready');
      await rowSays('deis-controller', new RegExp(`(?!${node})deis-\\d · running`));
    },
  );
});

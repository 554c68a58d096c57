/** Takes the guide's steps one by one with the packaged extension: once from the palette, and once in an SSH terminal. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import { saveWindow } from './guidePictures.mjs';
import * as ui from './recipes.mjs';
import { storySteps } from './storySteps.mjs';
import { packageExtension } from './vsix.mjs';

const VIEW = 'Clusters';

const steps = storySteps();
const { storyStep } = steps;
let window;
let page;
const row = (label) => ui.treeRow(page, VIEW, label);
const rowSays = (label, pattern) => ui.rowSays(page, VIEW, label, pattern, ui.LONG_WORK_MS);
const run = (title) => ui.runWithoutNotifications(page, `Deis: ${title}`);
const says = (text) => ui.notification(page, text, ui.LONG_WORK_MS);
const screenSays = (text) =>
  page.locator('.terminal-wrapper.active .xterm-rows').filter({ hasText: text }).waitFor({ timeout: ui.LONG_WORK_MS });

async function create(picture) {
  await ui.startCreate(page);
  await saveWindow(window, picture);
  await ui.pick(page, /Step by step/);
  await ui.acceptDefault(page, 'Create 5 simulated droplets? Free');
  await says('deis is up: 5 nodes with etcd and fleet. Next, run Register swapon.service');
  await expectNext('Register swapon.service', 0);
}

/** The cluster's row names the next step only while the cluster is healthy. */
async function expectNext(title, done) {
  await rowSays(ui.CLUSTER, `next: ${title}`);
  await rowSays('Step by step', `${done} of 5 done`);
  await rowSays('Security', 'no problems');
  assert.doesNotMatch((await page.getByRole('treeitem').allInnerTexts()).join('\n'), /Repair|not logged in/);
}

async function expectWholeCluster() {
  await rowSays(ui.CLUSTER, 'healthy · 2 may fail');
  await row('Step by step').waitFor({ state: 'hidden' });
  await rowSays('Platform', '41 of 41 running');
  await rowSays('Reserved IP', '203.0.113.');
  await rowSays('Apps', 'none');
  await ui.expand(page, VIEW, 'Security');
  await rowSays('Open ports', '22, 80, 443, 2222');
  await rowSays('Administrator', /^Administrator\s*admin/);
  await rowSays('Registration', /administrators only|no new users/);
}

/** Types the command that the tree shows below the next step. */
async function typeShown(start) {
  const shown = page.getByRole('treeitem').locator('.label-name', { hasText: start });
  await ui.typeInTerminal(page, `clear; ${await shown.innerText()}; echo "${start} ended with $?"\r`);
  await screenSays(`${start} ended with 0`);
}

describe("The guide's steps one by one", { timeout: 40 * 60_000 }, () => {
  before(async () => {
    const vsix = packageExtension();
    window = await launch({ vsix, settings: { 'deis.practice.speed': 600 }, viewport: { width: 1440, height: 1000 } });
    ({ page } = window);
    await ui.openContainer(page, 'Deis');
  });
  after(async () => {
    if (steps.hasFailed) await page.screenshot({ path: path.join(ROOT, 'test-results/screenshots/steps-failed.png') });
    await window?.close();
  });

  storyStep('Step by step ends with etcd and fleet, and the cluster is not called broken after a reload', async () => {
    await create('steps-wizard');
    await saveWindow(window, 'steps-created');
    await ui.reloadWindow(page);
    await expectNext('Register swapon.service', 0);
  });

  storyStep('A command that comes too early, or has nothing to do, offers the missing step', async () => {
    await run('Stop Platform');
    await says('The platform is not installed. Next, run Register swapon.service');
    await run('Open Router Ports');
    await says('is not installed. Run Register swapon.service next.');
    await run('Start Platform');
    await says('deis is not ready for Start Platform.');
    await saveWindow(window, 'steps-early');
    await ui.notificationButton(page, 'is not ready', 'Register swapon.service');
    await says('swapon.service is active on every node');
    await expectNext('Configure Platform', 1);
  });

  storyStep('The palette and the rows take the other steps', async () => {
    await run('Configure Platform');
    await ui.acceptDefault(page, /Configure the Platform of deis.*1\/2/);
    await ui.acceptDefault(page, /Configure the Platform of deis.*2\/2/);
    await says('configured. Next, run Install Platform');
    await expectNext('Install Platform', 2);
    await run('Install Platform');
    await says('Platform installed. Next, run Start Platform');
    await expectNext('Start Platform', 3);
    await ui.chooseFromContextMenu(page, row(ui.CLUSTER), 'Start Platform');
    await says('Platform started. Its ports are still closed. Next, run Open Router Ports.');
    await expectNext('Open Router Ports', 4);
    await saveWindow(window, 'steps-started');
    await run('Open Router Ports');
    await ui.answerDialog(page, 'Open Ports');
    await says('are open. Registration is closed. The setup is complete.');
    await expectWholeCluster();
    await saveWindow(window, 'steps-complete');
  });

  storyStep('Install Platform has nothing to do, and a stopped unit advises Start Unit', async () => {
    await run('Install Platform');
    await says('The platform is already installed and started.');
    await run('Stop Unit');
    await ui.pick(page, /deis-builder\.service/);
    await ui.answerDialog(page, 'Stop Unit');
    await rowSays('deis-builder.service is stopped', 'Run Start Unit');
    await run('Start Unit');
    await ui.acceptDefault(page, 'Which unit do you want to start?');
    await says('Started deis-builder.service');
    await ui.destroyCluster(page);
  });

  storyStep('The tree follows the commands that are typed in an SSH terminal', async () => {
    await create('steps-wizard');
    await page.getByRole('treeitem').locator('.label-name', { hasText: 'fleetctl start' }).click();
    await screenSays('core@deis-');
    await typeShown('fleetctl start');
    await expectNext('Configure Platform', 1);
    await typeShown('deisctl config platform');
    await expectNext('Install Platform', 2);
    await typeShown('deisctl install');
    await expectNext('Start Platform', 3);
    await typeShown('deisctl start');
    await expectNext('Open Router Ports', 4);
    await saveWindow(window, 'steps-typed');
  });

  storyStep('Open Router Ports registers the administrator, although registration was closed first', async () => {
    await typeShown('deisctl config controller');
    await page.getByRole('treeitem', { name: /^Open Router Ports/ }).click();
    await ui.answerDialog(page, 'Open Ports');
    await says('The setup is complete.');
    await expectWholeCluster();
  });
});

/**
 * An app on a practice cluster, in a real VS Code window: deploy the sample, open it and scale it.
 * With DEIS_KEEP_SCREENSHOTS=1 it follows all steps of the README, from the empty sidebar, and renews the picture of apps in media/screenshots/.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import { keepsPictures, saveWindow, shipPicture } from './guidePictures.mjs';
import * as ui from './recipes.mjs';
import { launchWithCluster } from './savedCluster.mjs';
import { storySteps } from './storySteps.mjs';

const VIEW = 'Clusters';
const MINUTE = 60_000;
const PICTURES = path.join(ROOT, 'test-results/screenshots');

const steps = storySteps();
const { storyStep } = steps;
let window;
let page;
const row = (label) => ui.treeRow(page, VIEW, label);
const rowSays = (label, pattern, timeout) => ui.rowSays(page, VIEW, label, pattern, timeout);

async function picture(name, of = page) {
  fs.mkdirSync(PICTURES, { recursive: true });
  await of.screenshot({ path: path.join(PICTURES, `${name}.png`), animations: 'disabled' });
}

/** Notifications would cover a part of the picture. */
async function renewPicture(name) {
  if (!keepsPictures) return;
  await ui.runWithoutNotifications(page, 'Deis: Focus on Clusters View');
  await saveWindow(window, name);
  shipPicture(name, fs.readFileSync(path.join(PICTURES, `${name}-dark.png`)));
}

async function createFromSidebar() {
  await ui.openContainer(page, 'Deis');
  await page.getByText('To run your own app, open its folder.').waitFor();
  await saveWindow(window, 'practice-1-sidebar');
  await page.locator('.part.sidebar .monaco-text-button', { hasText: 'Create Cheap Cluster' }).click();
  for (const [name, title] of [
    ['2-where', ui.WHERE],
    ['3-answers', ui.ANSWERS],
    ['4-plan', 'Create 5 simulated'],
  ]) {
    await ui.question(page, title);
    if (name === '4-plan') await ui.webview(page).locator('h1').waitFor();
    await saveWindow(window, `practice-${name}`);
    await ui.accept(page);
  }
  await rowSays(ui.CLUSTER, 'healthy · 2 may fail', 8 * MINUTE);
  await saveWindow(window, 'practice-5-ready');
}

describe('An app from the first deploy to four processes', { timeout: 20 * MINUTE }, () => {
  before(async () => {
    const settings = { 'workbench.colorTheme': 'Default Dark Modern' };
    window = await (keepsPictures ? launch : launchWithCluster)({
      extension: ROOT,
      settings,
      viewport: { width: 1360, height: 900 },
    });
    ({ page } = window);
    ui.watchExternal(page.context()); // Closes the tab that Open in Browser opens.
  });
  after(async () => {
    if (steps.hasFailed && page !== undefined) await picture('apps-failed');
    await window?.close();
  });

  if (keepsPictures) storyStep('Create Cheap Cluster starts in the empty sidebar', createFromSidebar);

  storyStep('Deploy App puts the sample app on the cluster when no folder is open', async () => {
    await ui.runCommand(page, 'Deis: Deploy App…');
    await ui.question(page, 'What do you want to deploy?');
    await ui.pick(page, 'The sample app');
    await ui.answer(page, 'hello');
    await rowSays('hello', /building/);
    const done = await ui.notification(page, /hello v2 is running at/);
    await done.getByRole('link', { name: /^http:\/\/hello\.localhost:\d+\/$/ }).waitFor();
    await saveWindow(window, 'practice-6-deployed');
    await ui.notificationButton(page, /hello v2 is running at/, 'Open in Browser');
  });

  storyStep('Open in Browser shows the page of the app, with its release and node', async () => {
    const port = /http:\/\/hello\.localhost:(\d+)\//.exec(await ui.answerDialog(page, 'Open'))?.[1];
    // The browser of the tests knows no names, so it gets the page's text.
    const html = await request(port, 'hello.localhost');
    const browser = await page
      .context()
      .browser()
      .newContext({ viewport: { width: 800, height: 500 } });
    const app = await browser.newPage();
    await app.setContent(html);
    const text = await app.locator('body').innerText();
    for (const expected of [/hello/, /v2/, /deis-\d/]) assert.match(text, expected);
    await picture('practice-7-page', app);
    await browser.close();
  });

  storyStep('Run Fault Drill warns that the only process will stop, and scales the app first', async () => {
    await ui.runCommand(page, 'View: Hide Panel');
    await ui.runCommand(page, 'Deis: Run Fault Drill…');
    await ui.question(page, 'Which nodes should fail?');
    await ui.pick(page, 'The two most important nodes');
    await ui.dialog(page).getByText('Expect an outage: hello runs only on these nodes').waitFor();
    await saveWindow(window, 'drill-question');
    // fleet may put two processes on one node. The drill then offers to scale again.
    for (const count of [3, 5, 7]) {
      await ui.answerDialog(page, 'Scale First');
      await rowSays('hello', `${count} running`, 3 * MINUTE);
      if (!(await ui.dialog(page).innerText()).includes('Expect an outage')) break;
    }
    // The lesson tests the drill itself.
    assert.doesNotMatch(await ui.answerDialog(page, 'Cancel'), /Expect an outage/);
  });

  storyStep('Scale App starts more processes on several nodes', async () => {
    await ui.expand(page, VIEW, 'Apps');
    await ui.chooseFromContextMenu(page, row('hello'), 'Scale App…');
    await ui.answer(page, '4');
    await rowSays('hello', /4 running/, 3 * MINUTE);
    await ui.expand(page, VIEW, 'hello');
    await renewPicture('apps');
  });

  storyStep('a deploy that a reload has interrupted is reported, and can be repeated', async () => {
    const setSpeed = async (speed) => {
      await ui.runCommand(page, 'Practice: Change Speed…');
      await ui.question(page, 'How fast');
      await ui.pick(page, speed);
    };
    await setSpeed(/^Real time/); // So that the deploy is still running at the reload.
    await ui.chooseFromContextMenu(page, row('hello'), 'Deploy App…');
    await ui.question(page, 'What do you want to deploy as hello?');
    await ui.pick(page, 'The sample app');
    await rowSays('hello', /building/);
    await ui.reloadWindow(page);
    const offer = await ui.notification(page, 'The deploy of hello to deis was interrupted');
    await picture('interrupted');
    await offer.getByRole('button', { name: 'Deploy Again' }).click();
    await setSpeed(/60 times faster/);
    await ui.notification(page, /hello v\d is running at/);
    await row('hello').filter({ hasNotText: 'building' }).waitFor();
  });
});

/** Requests a page as a browser would. */
const request = (port, host) =>
  new Promise((resolve, reject) => {
    http
      .get({ host: '127.0.0.1', port, headers: { host, accept: 'text/html' } }, (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (piece) => (text += piece));
        response.on('end', () => resolve(text));
      })
      .on('error', reject);
  });

/**
 * An app on a practice cluster, in a real VS Code window: deploy the sample, open it and scale it.
 * Screenshots go to test-results/, or to media/screenshots/ with DEIS_KEEP_SCREENSHOTS=1.
 */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { ROOT } from '../../scripts/shared/root.mjs';
import { keepsPictures } from './guidePictures.mjs';
import * as ui from './recipes.mjs';
import { launchWithCluster } from './savedCluster.mjs';
import { storySteps } from './storySteps.mjs';

const VIEW = 'Clusters';
const MINUTE = 60_000;
const THEMES = ['light', 'contrast', 'dark'];
const PICTURES = path.join(ROOT, keepsPictures ? 'media/screenshots' : 'test-results/screenshots');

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

/** Without notifications, which cover a part of the page. */
async function pictureInAllThemes(name) {
  if (!keepsPictures) return;
  await ui.runCommand(page, 'Notifications: Clear All Notifications');
  for (const theme of THEMES) {
    await ui.setTheme(page, theme);
    await picture(`${name}-${theme}`);
  }
}

describe('An app from the first deploy to four processes', { timeout: 20 * MINUTE }, () => {
  before(async () => {
    const settings = { 'workbench.colorTheme': 'Default Dark Modern' };
    window = await launchWithCluster({ reservedIp: keepsPictures, settings, viewport: { width: 1360, height: 900 } });
    ({ page } = window);
    ui.watchExternal(page.context()); // Closes the tab that Open in Browser opens.
  });
  after(async () => {
    if (steps.hasFailed && page !== undefined) await picture('apps-failed');
    await window?.close();
  });

  storyStep('Deploy App puts the sample app on the cluster when no folder is open', async () => {
    await ui.runCommand(page, 'Deis: Deploy App…');
    await ui.question(page, 'What do you want to deploy?');
    await ui.pick(page, 'The sample app');
    await ui.answer(page, 'hello');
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
    await picture('app', app);
    await browser.close();
  });

  storyStep('Scale App starts more processes on several nodes', async () => {
    await ui.expand(page, VIEW, 'Apps');
    await ui.chooseFromContextMenu(page, row('hello'), 'Scale App…');
    await ui.answer(page, '4');
    await rowSays('hello', /4 running/, 3 * MINUTE);
    await ui.expand(page, VIEW, 'hello');
    await ui.runCommand(page, 'View: Hide Panel');
    await pictureInAllThemes('apps');
  });

  // The lesson tests the drill. This one is for the README's picture, on a cluster that nothing has disturbed.
  if (!keepsPictures) return;
  storyStep('Run Fault Drill powers off two nodes and reports whether the app kept answering', async () => {
    await ui.runCommand(page, 'Deis: Run Fault Drill…');
    await ui.question(page, 'Which nodes should fail?');
    await ui.pick(page, 'The two most important nodes');
    await page.locator('.monaco-dialog-box').waitFor();
    await picture('drill-question');
    await ui.answerDialog(page, /^Run (Fault Drill|Anyway)$/); // A node may have answered late.
    const report = ui.webview(page);
    await report.getByRole('heading', { name: 'What moved' }).waitFor({ timeout: 8 * MINUTE });
    assert.match(
      await report.locator('body').innerText(),
      /hello (kept answering|did not always answer) while deis-\d and deis-\d/,
    );
    await pictureInAllThemes('drill');
    await rowSays('Nodes', '5 of 5 ready');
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

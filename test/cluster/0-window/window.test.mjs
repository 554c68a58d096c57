/** A cluster on this computer from create to destroy, in a real VS Code window. Screenshots go to test-results/. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { launch } from '../../../scripts/serve/window.mjs';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { keepsPictures } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';

const VIEW = 'Clusters';
const MINUTE = 60_000;
const PICTURES = path.join(ROOT, 'test-results/screenshots');

/** Only the compiler of the first stage makes a program of it. */
const APP = {
  Dockerfile: `# syntax=docker/dockerfile:1
FROM node:20 AS build
WORKDIR /app
COPY server.ts .
RUN tsc --lib es5 server.ts

FROM node:20
COPY --from=build /app/server.js /
EXPOSE 3000
CMD ["node", "/server.js"]
`,
  'server.ts': `declare const require: (name: string) => any;
const answer: number = 6 * 7;
require('http').createServer((_: unknown, reply: any) => reply.end('My own answer is ' + answer)).listen(3000);
`,
};

if (process.env.DEIS_TEST_CLUSTER === undefined) throw new Error('Start this test with npm run test:cluster.');
const home = fs.mkdtempSync(path.join(JSON.parse(process.env.DEIS_TEST_CLUSTER).folder, 'window-'));
const docker = (...args) => execFileSync('docker', args, { encoding: 'utf8' }).split('\n').filter(Boolean).sort();
const inventory = () => [docker('ps', '-aq'), docker('volume', 'ls', '-q'), docker('network', 'ls', '-q')];

function writeFolder(name, files) {
  const folder = path.join(home, name);
  fs.mkdirSync(folder);
  for (const [file, text] of Object.entries(files)) fs.writeFileSync(path.join(folder, file), text, { mode: 0o755 });
  return folder;
}

const steps = storySteps();
const { storyStep } = steps;
let window;
let page;
const rowSays = (label, pattern, timeout) => ui.rowSays(page, VIEW, label, pattern, timeout);
const option = (name) => page.locator('.quick-input-widget').getByRole('option', { name });

async function picture(name) {
  fs.mkdirSync(PICTURES, { recursive: true });
  await page.screenshot({ path: path.join(PICTURES, `swarm-${name}.png`), animations: 'disabled' });
}

async function pictureInAllThemes(name) {
  if (!keepsPictures) return;
  for (const theme of ['light', 'contrast', 'dark']) {
    await ui.setTheme(page, theme);
    await picture(`${name}-${theme}`);
  }
}

describe('A cluster on this computer, through the window', { timeout: 20 * MINUTE }, () => {
  /** While this file exists, the window's docker command looks for an engine where there is none. */
  const stopped = path.join(home, 'stopped');
  let atStart;

  before(async () => {
    docker('volume', 'create', 'volume-of-the-user');
    atStart = inventory();
    fs.writeFileSync(stopped, '');
    const bin = writeFolder('bin', {
      docker: `#!/bin/sh\n[ ! -e "$STOPPED" ] || export DOCKER_HOST="unix://$STOPPED.sock"\nPATH=$REAL_PATH exec docker "$@"\n`,
    });
    window = await launch({
      extension: ROOT,
      folder: writeFolder('shop', APP),
      env: { PATH: `${bin}:${process.env.PATH}`, REAL_PATH: process.env.PATH, STOPPED: stopped },
      // The login shell would set another PATH, with another docker command than the rig's.
      flags: ['--force-disable-user-env'],
      settings: { 'workbench.colorTheme': 'Default Dark Modern' },
      viewport: { width: 1360, height: 900 },
    });
    ({ page } = window);
    await ui.openContainer(page, 'Deis');
  });
  after(async () => {
    if (steps.hasFailed && page !== undefined) await picture('failed');
    await window?.close();
    docker('volume', 'rm', 'volume-of-the-user');
  });

  storyStep('the practice cloud is preselected, and "This computer" says that Docker does not run', async () => {
    await ui.runCommand(page, 'Deis: Create Cheap Cluster');
    await ui.question(page, ui.WHERE);
    assert.match(await page.locator('.quick-input-widget .monaco-list-row.focused').innerText(), /Practice cloud/);
    await picture('where');
    await ui.pick(page, /This computer, free/);
    await ui.dialog(page).getByText('Docker is not running').waitFor();
    await page.keyboard.press('Escape');
    await option(/This computer, not available.*Start Docker/).waitFor();
    await picture('no-docker');
  });

  storyStep('the plan names privileged containers, memory and disk, and no price, account or token', async () => {
    fs.rmSync(stopped);
    await ui.pick(page, /This computer, not available/);
    await ui.question(page, ui.ANSWERS);
    await picture('nodes');
    await ui.acceptDefault(page, ui.ANSWERS);
    await ui.question(page, 'Create 5 privileged containers? Free');
    const plan = ui.webview(page);
    await plan.getByRole('heading', { name: 'After the setup' }).waitFor();
    const text = await plan.locator('body').innerText();
    assert.match(text, /privileged containers[^]*GB of memory and [\d.]+ GB of disk/);
    assert.doesNotMatch(text, /\$|account|token|droplet|firewall|etcd/i);
    await picture('plan');
  });

  storyStep('Create Cluster makes five managers', async () => {
    await ui.pick(page, 'Create Cluster');
    await rowSays('deis-', /creating/);
    await picture('creating');
    await rowSays('deis-', 'healthy · 2 may fail', 6 * MINUTE);
    await ui.notification(page, 'is up: 5 nodes, platform running');
    await picture('created');
  });

  storyStep('Deploy App builds the open folder, and the browser shows its own answer', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Deploy App…');
    await ui.question(page, 'What do you want to deploy?');
    await ui.pick(page, 'with its Dockerfile');
    await ui.answer(page, 'shop');
    const done = await ui.notification(page, /shop v\d+ is running at http:\/\/shop\.localhost:\d+\//);
    await picture('deployed');
    const opened = page.context().waitForEvent('page');
    await done.getByRole('button', { name: 'Open in Browser' }).click();
    await ui.answerDialog(page, 'Open');
    const tab = await opened;
    await tab.getByText('My own answer is 42').waitFor();
    await tab.close();

    await ui.expand(page, VIEW, 'Apps');
    await rowSays('shop', /3 running/);
    await ui.expand(page, VIEW, 'shop');
    await pictureInAllThemes('tree');
  });

  storyStep('the app keeps answering in a drill with two nodes', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Run Fault Drill…');
    await ui.question(page, 'Which nodes should fail?');
    await ui.pick(page, 'The two most important nodes');
    await ui.dialog(page).waitFor();
    await picture('drill-question');
    await ui.answerDialog(page, /^Run (Fault Drill|Anyway)$/); // A node may have answered late.
    await rowSays('Nodes', '3 of 5 ready');
    await picture('drilling');
    const report = ui.webview(page);
    await report.getByRole('heading', { name: 'What moved' }).waitFor({ timeout: 8 * MINUTE });
    assert.match(await report.locator('body').innerText(), /shop kept answering while deis-\d and deis-\d/);
    await rowSays('deis-', 'healthy · 2 may fail');
    await pictureInAllThemes('drill');
  });

  storyStep('Show Quorum splits the real network', async () => {
    await ui.runWithoutNotifications(page, 'View: Close All Editors');
    await ui.runCommand(page, 'Deis: Show Quorum');
    const quorum = ui.webview(page);
    await quorum.getByRole('button', { name: 'Two against three' }).click();
    await quorum.getByText('3 votes: the majority').first().waitFor();
    await rowSays('deis-', /3 of 5|none may fail/);
    await pictureInAllThemes('split');
  });

  storyStep('Destroy Cluster removes all of the cluster and nothing else, and offers to remove the image', async () => {
    const name = /deis-[a-z]\w{4}/.exec(await ui.treeRow(page, VIEW, /deis-[a-z]/).innerText())[0];
    await ui.runWithoutNotifications(page, 'Deis: Destroy Cluster');
    await page.locator('.quick-input-widget').getByText('5 containers and all their data').waitFor();
    await ui.answer(page, name);
    const done = await ui.notification(page, 'Its containers, volumes and network are removed');
    await picture('destroyed');
    assert.deepEqual(inventory(), atStart);
    // Clusters of other tests use the image.
    if (docker('ps', '-aq', '--filter=label=deis.node').length > 0) return;
    await done.getByRole('button', { name: 'Remove Image' }).click();
    await ui.notification(page, 'The image of the nodes is removed');
    assert.deepEqual(docker('images', '-q', 'deis-node'), []);
  });
});

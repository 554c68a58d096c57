/**
 * From a folder without a Dockerfile to its page on a new cluster on this computer, through most features, and on to Destroy Cluster.
 * It runs in a real VS Code window with the packaged extension. Screenshots go to test-results/. story.test.mjs is the short version.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { copyCheckout } from '../../ui/checkout.mjs';
import { saveWindow } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { PRIVATE_IMAGE } from '../rig/privateImage.mjs';
import { connectToDatabase, deployGuestbook, findEntryInPsql, findEntryOnPage } from './guestbook.mjs';
import { docker, makeHome, openLocalWindow, PICTURES } from './localWindow.mjs';
import { runJobNow } from './scheduledJob.mjs';
import { APP, CHAT, serverOf } from './folders.mjs';
import { assertNoAlarm, setUpAlerts } from './alerts.mjs';

const VIEW = 'Clusters';
const MINUTE = 60_000;
const MAX_ACTIONS = 7;

const home = makeHome();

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
const focused = (text) => page.locator('.quick-input-widget .monaco-list-row.focused', { hasText: text }).waitFor();

const explorerRow = (name) =>
  page.getByRole('tree', { name: 'Files Explorer' }).getByRole('treeitem', { name, exact: true });
/** The empty space below the files. Its context menu is that of the open folder. */
const explorerSpace = {
  click: (options) =>
    page.getByRole('tree', { name: 'Files Explorer' }).click({ ...options, position: { x: 100, y: 300 } }),
};
const deployButton = () => page.locator('.editor-actions').getByRole('button', { name: 'Deploy App…' });

/** What the user does on the way to the page. A question that is not answered here stops the story. */
const actions = [];
async function act(name, done) {
  actions.push(name);
  await done;
}

/** The app in the browser. */
let tab;
async function tabSays(text) {
  await tab.reload();
  assert.equal(await tab.locator('body').innerText(), text);
  await page.bringToFront();
}

/** VS Code's own lists, progress bars and icons violate these rules, regardless of their content. */
const RULES_OF_VS_CODE = [
  'aria-allowed-attr',
  'aria-progressbar-name',
  'aria-prohibited-attr',
  'label-content-name-mismatch',
];
async function assertAccessible(part) {
  const violations = await ui.accessibilityViolations(page, part);
  assert.deepEqual(
    violations.filter(({ rule }) => !RULES_OF_VS_CODE.includes(rule)),
    [],
  );
}

const picture = (name) => window.picture(name);
const pictureInAllThemes = (name) => saveWindow(window, `swarm-${name}`);

describe('A cluster on this computer, through the window', { timeout: 25 * MINUTE }, () => {
  /** While this file exists, the window's docker command looks for an engine where there is none. */
  const stopped = path.join(home, 'stopped');
  const folder = writeFolder('shop', APP);

  before(async () => {
    docker('volume', 'create', 'volume-of-the-user');
    steps.after(() => docker('volume', 'rm', 'volume-of-the-user'));
    fs.writeFileSync(stopped, '');
    const bin = writeFolder('bin', {
      docker: `#!/bin/sh\n[ ! -e "$STOPPED" ] || export DOCKER_HOST="unix://$STOPPED.sock"\nPATH=$REAL_PATH exec docker "$@"\n`,
    });
    const checkout = copyCheckout(fs.mkdtempSync(path.join(os.tmpdir(), 'deis-package-')));
    const vsix = path.join(home, 'deis-cheap-cluster.vsix');
    try {
      execFileSync(process.execPath, ['scripts/build/package.mjs'], { cwd: checkout });
      fs.copyFileSync(path.join(checkout, path.basename(vsix)), vsix);
    } finally {
      fs.rmSync(checkout, { recursive: true });
    }
    window = await openLocalWindow(steps, 'swarm', {
      vsix,
      folder,
      env: { PATH: `${bin}:${process.env.PATH}`, REAL_PATH: process.env.PATH, STOPPED: stopped },
    });
    ({ page } = window);
  });
  after(() => steps.end());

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

  storyStep('without Docker, Deploy App preselects another place where code runs, and Swarm', async () => {
    await page.keyboard.press('Escape');
    await ui.runCommand(page, 'Deis: Deploy App…');
    await ui.question(page, 'What do you want to deploy?');
    await ui.pick(page, 'The sample app');
    await ui.question(page, 'Create a cluster for sample?');
    assert.match(await page.locator('.quick-input-widget .monaco-list-row.focused').innerText(), /Choose where/);
    await option(/On this computer, not available.*Docker is not running/).waitFor();
    await ui.pick(page, 'Choose where');
    await ui.question(page, ui.WHERE);
    await focused('DigitalOcean');
    await ui.accept(page);
    await ui.question(page, 'Create Cheap Cluster: Platform');
    await focused('Docker Swarm');
    await page.keyboard.press('Escape');
    fs.rmSync(stopped);
  });

  storyStep('Deploy This Folder in the empty sidebar shows a Dockerfile before it writes one', async () => {
    await ui.openContainer(page, 'Explorer');
    await act('the Deis icon', ui.openContainer(page, 'Deis'));
    await pictureInAllThemes('sidebar');
    await act('Deploy This Folder', page.getByRole('button', { name: 'Deploy This Folder' }).click());
    await ui.question(page, 'Deploy shop to a new cluster with this plan?');
    const preview = ui.webview(page);
    await preview.getByRole('heading', { name: '.dockerignore' }).waitFor();
    assert.match(await preview.locator('body').innerText(), /FROM node:20-slim AS \w+[^]*COPY --from=build[^]*\.env\*/);
    assert.deepEqual(fs.readdirSync(folder).sort(), Object.keys(APP).sort());
    await assertAccessible('.quick-input-widget');
    await pictureInAllThemes('dockerfile');
    await act('Deploy', ui.pick(page, 'Deploy Without .env'));
  });

  storyStep('the plan names privileged containers, memory and disk, and no price, account or token', async () => {
    await ui.question(page, 'Create a cluster for shop?');
    await pictureInAllThemes('offer');
    await act('On this computer', ui.pick(page, /On this computer, free/));
    await ui.question(page, 'Create 5 privileged containers? Free');
    const plan = ui.webview(page);
    await plan.getByRole('heading', { name: 'After the setup' }).waitFor();
    const text = await plan.locator('body').innerText();
    assert.match(text, /privileged containers[^]*GB of memory and [\d.]+ GB of disk/);
    assert.doesNotMatch(text, /\$|account|token|droplet|firewall|etcd/i);
    await pictureInAllThemes('plan');
  });

  storyStep('Create Cluster makes five managers', async () => {
    await act('Create Cluster', ui.pick(page, 'Create Cluster'));
    await rowSays(ui.CLUSTER, /creating/);
    await picture('creating');
    await rowSays(ui.CLUSTER, 'healthy · 2 may fail', 6 * MINUTE);
  });

  storyStep(
    `the deploy goes on, and the app's own page is open after at most ${MAX_ACTIONS} clicks and answers`,
    async () => {
      await rowSays('shop', /building/);
      await picture('building');
      const done = await ui.notification(page, /shop v1 is running at http:\/\/shop\.localhost:\d+\//, ui.LONG_WORK_MS);
      await pictureInAllThemes('deployed');
      const opened = page.context().waitForEvent('page');
      await act('Open in Browser', done.getByRole('button', { name: 'Open in Browser' }).click());
      await act("VS Code's Open", ui.answerDialog(page, 'Open'));
      tab = await opened;
      await tab.getByText('My own answer is 42, unset').waitFor();
      await tab.screenshot({ path: path.join(PICTURES, 'swarm-page.png') });
      console.log(`${actions.length} clicks and answers: ${actions.join(', ')}`);
      assert.ok(actions.length <= MAX_ACTIONS, actions.join(', '));
      assert.deepEqual(fs.readdirSync(folder).sort(), [...Object.keys(APP), '.dockerignore', 'Dockerfile'].sort());

      await page.bringToFront();
      await ui.expand(page, VIEW, 'Apps');
      await rowSays('shop', /3 running/);
      await ui.expand(page, VIEW, 'shop');
      await pictureInAllThemes('tree');
    },
  );

  storyStep('Set Up Alerts sends a test from a node, and adds a row', () =>
    setUpAlerts(steps, page, pictureInAllThemes),
  );

  storyStep('a line that fails is in Problems until it is changed', async () => {
    await ui.openContainer(page, 'Explorer');
    await explorerRow('Dockerfile').click();
    await page.locator('.monaco-editor .view-line').first().click();
    await page.keyboard.press('Control+End');
    const line = fs.readFileSync(path.join(folder, 'Dockerfile'), 'utf8').split('\n').length;
    // The deploy must save this change first.
    await page.keyboard.insertText('RUN false');
    await ui.chooseFromContextMenu(page, explorerSpace, 'Deploy App…');
    await ui.notification(page, `The build failed at line ${line} of the Dockerfile`);
    await ui.runWithoutNotifications(page, 'Problems: Focus on Problems View');
    const problem = page.getByRole('treeitem', { name: new RegExp(`The build failed.* at line ${line} and`) });
    await problem.waitFor();
    await assertAccessible('.markers-panel');
    await pictureInAllThemes('problem');
    await problem.dblclick();
    await ui.runCommand(page, 'Delete Line');
    await problem.waitFor({ state: 'hidden' });
  });

  storyStep('the next deploy is one click and no question', async () => {
    fs.writeFileSync(path.join(folder, 'server.ts'), serverOf('The next answer is'));
    await deployButton().click();
    await ui.notification(page, 'shop v2 is running');
    await tabSays('The next answer is 42, unset');
  });

  storyStep('an .env file from the Explorer makes one release', async () => {
    await ui.chooseFromContextMenu(page, explorerRow('.env'), 'Set App Configuration…');
    await ui.dialog(page).waitFor();
    await assertAccessible('.monaco-dialog-box');
    await picture('env');
    const asked = await ui.answerDialog(page, 'Set and Release');
    assert.match(asked, /Configure shop on [^]*Added: LEVEL, MOTTO\s+Changed: none\s+Kept: none/);
    assert.doesNotMatch(asked, /cheerful|debug/);
    await ui.notification(page, 'Changed MOTTO and LEVEL in shop');
    await tabSays('The next answer is 42, cheap and cheerful');
    await tab.close();
    await ui.openContainer(page, 'Deis');
    // The view shows its old rows first, and may then close the app's.
    await ui.retry(page, 'The app does not show its third release', async (timeout) => {
      await ui.expand(page, VIEW, 'shop');
      await ui.treeRow(page, VIEW, /Releases\s*v3\b/).waitFor({ timeout });
    });
  });

  storyStep('a private image asks for its login, and hides the password', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Deploy App…');
    await ui.question(page, 'What do you want to deploy?');
    await ui.pick(page, 'An image…');
    await ui.inputMessage(page, 'Enter the name as you would for docker pull');
    await ui.answer(page, PRIVATE_IMAGE.name);
    await ui.question(page, 'As which app?');
    await ui.pick(page, /shop, new release/);
    await ui.inputMessage(page, 'enter your user name');
    await picture('login');
    await ui.answer(page, PRIVATE_IMAGE.user);
    await ui.inputMessage(page, 'Password or access token');
    assert.equal(await ui.answer(page, PRIVATE_IMAGE.password), 'password');
    await ui.notification(page, 'shop v4 is running');
  });

  storyStep('a git key is added with a word on its power, and removed in the tree', async () => {
    const file = path.join(home, 'key');
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'ci@example.com', '-f', file]);
    await ui.runWithoutNotifications(page, 'Deis: Add Git Key…');
    await ui.question(page, 'Which SSH key may push?');
    await ui.pick(page, 'Paste a public key…');
    await ui.inputMessage(page, 'configuration');
    await ui.answer(page, fs.readFileSync(`${file}.pub`, 'utf8').trim());
    await ui.notification(page, 'The key can push to');
    await ui.expand(page, VIEW, 'Security');
    await ui.expand(page, VIEW, 'Git keys');
    const row = ui.treeRow(page, VIEW, /ci@example\.com/);
    await row.waitFor();
    await pictureInAllThemes('git-key');
    await ui.chooseFromContextMenu(page, row, 'Remove Git Key…');
    await ui.answerDialog(page, 'Remove Key');
    await row.waitFor({ state: 'hidden' });
  });

  storyStep('a Django app is offered a database, migrates it, and stores what its form sends', () =>
    deployGuestbook(page, { folder, explorerRow, picture }),
  );

  storyStep('the dashboard shows the five nodes', async () => {
    await ui.runWithoutNotifications(page, 'View: Close All Editors');
    await ui.runCommand(page, 'View: Hide Panel');
    await ui.runCommand(page, 'Deis: Show Dashboard');
    await ui
      .webview(page)
      .getByRole('img', { name: /^Disk of 5 nodes/ })
      .waitFor();
    assert.deepEqual(await ui.accessibilityViolations(page), []);
    await picture('dashboard');
    await ui.runCommand(page, 'View: Close All Editors');
  });

  storyStep('the app keeps answering in a drill with two nodes', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Run Fault Drill…');
    await ui.question(page, 'Which app do you want to test?');
    await ui.pick(page, 'shop');
    await ui.question(page, 'Which nodes should fail?');
    await ui.pick(page, 'The two most important nodes');
    await ui.dialog(page).waitFor();
    await picture('drill-question');
    await ui.answerDialog(page, /^Run (Fault Drill|Anyway)$/); // A node may have answered late.
    await rowSays('Nodes', '3 of 5 ready');
    await picture('drilling');
    const report = ui.webview(page);
    await report.getByRole('heading', { name: 'What moved' }).waitFor({ timeout: 8 * MINUTE });
    const text = await report.locator('body').innerText();
    assert.match(text, /shop kept answering while deis-\d and deis-\d/);
    assert.match(text, /took no writes for \d+ seconds and lost 0 of \d+ rows[^]*database primary/);
    await rowSays(ui.CLUSTER, 'healthy · 2 may fail');
    assertNoAlarm();
    await pictureInAllThemes('drill');
  });

  storyStep('the row is still there after the drill, on the page and in psql', async () => {
    await findEntryOnPage(page);
    await findEntryInPsql(page);
    await connectToDatabase(page);
    await pictureInAllThemes('database');
  });

  storyStep('an app of a monorepo is offered the folder above and sticky sessions, then its build values', async () => {
    writeFolder('shop/chat', CHAT);
    await ui.openContainer(page, 'Explorer');
    await ui.runWithoutNotifications(page, 'View: Close All Editors');
    await ui.chooseFromContextMenu(page, explorerRow('chat'), 'Deploy App…');
    await ui.question(page, /Deploy chat to .* with this plan\?/);
    await option(/Sticky sessions, for socket\.io/).waitFor();
    await picture('sticky');
    await ui.pick(page, ui.DEPLOY);
    await ui.question(page, 'Line 2 of the Dockerfile needs files outside chat');
    await picture('monorepo');
    await ui.pick(page, 'Send shop');
    assert.doesNotMatch(await (await ui.notification(page, 'chat v1 is running')).innerText(), /share no memory/);

    await explorerRow('chat').click();
    await ui.chooseFromContextMenu(page, explorerRow('.env.chat'), 'Set App Configuration…');
    await ui.answerDialog(page, 'Set and Release');
    await ui.notification(page, 'VITE_API, so a new deploy is needed');
    await ui.chooseFromContextMenu(page, explorerRow('chat'), 'Deploy App…');
    await ui.question(page, 'Which values of chat may the build read?');
    await page.locator('.quick-input-widget').getByText('An ARG stays in the image').waitFor();
    await picture('build-values');
    await page.locator('.quick-input-widget').getByRole('button', { name: 'OK' }).click();
    await ui.notification(page, 'chat v3 is released, but answers with error 500');
    await picture('error-500');
    await ui.runCommand(page, 'View: Hide Panel');
    await ui.openContainer(page, 'Deis');
  });

  storyStep('App Settings checks a health path, and a click in the tree changes a setting', async () => {
    await ui.runWithoutNotifications(page, 'Deis: App Settings…');
    await ui.question(page, 'Which app do you want to change the settings of?');
    await ui.pick(page, /^chat/);
    await ui.question(page, /^Settings of chat on/);
    await picture('settings');
    await ui.pick(page, /Health check/);
    await ui.pick(page, /Request a path/);
    await ui.inputMessage(page, 'from 200 to 399');
    await page.locator('.quick-input-box input').fill('up');
    await ui.inputMessage(page, 'must begin with a slash');
    await page.keyboard.press('Escape');

    await ui.expand(page, VIEW, 'chat');
    await ui.expand(page, VIEW, '2 changed');
    await ui.clickRow(page, ui.treeRow(page, VIEW, 'Compression'), 'Compression for chat');
    await ui.pick(page, /^On/);
    await ui.notification(page, 'Changed the settings of chat');
    await rowSays(/^Settings\s*\d/, '3 changed');
  });

  storyStep('a scheduled job shows its next run, and its result after Run Scheduled Job Now', () => runJobNow(page));

  storyStep('the tree names an app whose process has crashed', async () => {
    const first = '$(docker ps -q --filter label=deis.app=chat --filter label=deis.version=3 | head -1)';
    const crash = `id=${first}; [ -z "$id" ] || { kill -9 "$(docker inspect -f '{{.State.Pid}}' "$id")"; echo killed; }`;
    assert.ok(window.listNodes().some((node) => docker('exec', node, 'sh', '-c', crash).length > 0));
    await rowSays('chat', /crashed · /);
    await rowSays('Crashed', /web\.\d/);
    await pictureInAllThemes('settings-and-crash');
  });

  storyStep('Show Quorum splits the real network', async () => {
    await ui.runWithoutNotifications(page, 'View: Close All Editors');
    await ui.runCommand(page, 'Deis: Show Quorum');
    const quorum = ui.webview(page);
    await quorum.getByRole('button', { name: 'Two against three' }).click();
    await quorum.getByText('3 votes: the majority').first().waitFor();
    await rowSays(ui.CLUSTER, /3 of 5|none may fail/);
    await pictureInAllThemes('split');
  });

  storyStep('Destroy Cluster removes all of the cluster and nothing else, and offers to remove the image', async () => {
    const done = await window.destroyCluster(5);
    // Clusters of other tests use the image.
    if (docker('ps', '-aq', '--filter=label=deis.node').length > 0) return;
    await done.getByRole('button', { name: 'Remove Image' }).click();
    await ui.notification(page, 'The image of the nodes is removed');
    assert.deepEqual(docker('images', '-q', 'deis-node'), []);
  });
});

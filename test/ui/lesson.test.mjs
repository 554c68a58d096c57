/** The whole lesson of the guide, by keyboard only. After each step the guide must show it as done. */
import assert from 'node:assert/strict';
import http from 'node:http';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { launch } from '../../scripts/serve/window.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import {
  DENSITY,
  keepsPictures,
  REPORT,
  saveApp,
  savePictures,
  saveQuorum,
  SIDEBAR,
  TERMINAL,
} from './guidePictures.mjs';
import { choose, command, guideHasTicked, press, readGuide, type } from './lessonKeys.mjs';
import { startLocalAccount, TOKEN } from './localAccount.mjs';
import * as ui from './recipes.mjs';
import { storySteps } from './storySteps.mjs';
import { packageExtension } from './vsix.mjs';

const VIEW = 'Clusters';
const MINUTE = 60_000;

const steps = storySteps();
const { storyStep } = steps;
let account;
let window;
let page;
/** Where the app answers on this computer. */
let address;
const rowSays = (label, pattern, timeout = 5 * MINUTE) => ui.rowSays(page, VIEW, label, pattern, timeout);

async function powerOff(node, button = 'Power Off') {
  await command(page, 'Deis: Power off node');
  await choose(page, 'Which node do you want to power off?', node);
  const asked = await press(page, button);
  if (button !== 'Power Off') await type(page, `Power Off ${node} Anyway`, node);
  await rowSays(node, /powered off/);
  return asked;
}

/** The status of the app's page. The browser and Node know no names below localhost, so the name is in a header. */
const ask = (url) =>
  new Promise((resolve, reject) => {
    const { port, host } = new URL(url);
    http
      .get({ host: '127.0.0.1', port, headers: { host } }, (response) => {
        response.resume();
        resolve(response.statusCode);
      })
      .on('error', reject);
  });

describe('The lesson of the guide, by keyboard only', { timeout: 40 * MINUTE }, () => {
  before(async () => {
    account = await startLocalAccount();
    // Slow enough to see that a running setup is not a cluster.
    const settings = { 'workbench.colorTheme': 'Default Dark Modern', 'deis.practice.speed': 20 };
    window = await launch({
      vsix: packageExtension(),
      home: account.home,
      settings,
      viewport: { width: 1360, height: 900 },
      deviceScaleFactor: keepsPictures ? DENSITY : 1,
    });
    ({ page } = window);
  });
  after(async () => {
    if (steps.hasFailed && page !== undefined)
      await page.screenshot({ path: path.join(ROOT, 'test-results/lesson/failed.png') });
    await window?.close();
    await account?.end();
  });

  storyStep('idea: Open the Guide works without a cluster, and only what was read is done', async () => {
    await command(page, 'Deis: Focus on Clusters View');
    await page.getByText('No cluster yet.').waitFor();
    await guideHasTicked(page, 'idea');
    assert.deepEqual((await readGuide(page)).done, ['idea']);
  });

  storyStep(
    'create: Enter answers each question, and the step is done when the cluster is set up, not before',
    async () => {
      await command(page, 'Deis: Create Cheap Cluster');
      await choose(page, ui.WHERE);
      await choose(page, '"deis" on CoreOS');
      await choose(page, 'Create 5 simulated droplets? Free');
      await rowSays('Setup', 'steps done');
      assert.deepEqual((await readGuide(page)).done, ['idea'], 'a setup that runs is not a cluster');
      await savePictures(page, 'create', SIDEBAR);
      await command(page, 'Practice: Change Speed');
      await choose(page, 'How fast do you want the practice cloud to run?', '60 times faster');
      await rowSays('Nodes', '5 of 5 ready');
      await guideHasTicked(page, 'create');
      await rowSays('Security', /./);
      await page.locator('.statusbar').filter({ hasText: '· free' }).waitFor();
    },
  );

  storyStep('look: the step is done when the quorum is shown', async () => {
    await command(page, 'Deis: Show Quorum');
    await guideHasTicked(page, 'look');
    await saveQuorum(page, 'look');
  });

  storyStep('terminal: every node knows the five machines', async () => {
    await command(page, 'Deis: Open SSH Terminal');
    await choose(page, 'Which node do you want to open a terminal on?', 'deis-1');
    const screen = page.locator('.terminal-wrapper.active .xterm-rows');
    await screen.filter({ hasText: 'core@deis-1' }).waitFor();
    await ui.typeInTerminal(page, 'fleetctl list-machines\n');
    await screen.filter({ hasText: 'METADATA' }).waitFor();
    assert.equal((await ui.terminalText(page)).match(/^[0-9a-f]{8}\.\.\./gm)?.length, 5);
    await savePictures(page, 'terminal', TERMINAL);
    await guideHasTicked(page, 'terminal');
  });

  storyStep('deploy: the step is done when the app answers', async () => {
    await command(page, 'Deis: Deploy App');
    await choose(page, 'What do you want to deploy?', 'The sample app');
    await type(page, 'New App', 'hello');
    const toast = await ui.notification(page, /hello v2 is running at/);
    [, address] = /running at (http:\S+)/.exec(await toast.innerText());
    await guideHasTicked(page, 'deploy');
    await command(page, 'Deis App: Scale App');
    await type(page, 'Scale hello', '4');
    await ui.notification(page, 'Scaled hello to cmd=4');
    await saveApp(page, 'deploy', 'hello');
    assert.equal(await ask(address), 200);
  });

  storyStep('powerOff: with two of five nodes off, the cluster has quorum, and no more may fail', async () => {
    await command(page, 'View: Hide Panel');
    assert.match(await powerOff('deis-5'), /4 of 5 etcd members are up; 1 more may fail/i);
    assert.ok(!(await readGuide(page)).done.includes('powerOff'), 'one node is not yet two');
    assert.match(await powerOff('deis-4'), /3 of 5 etcd members are up; none may fail/i);
    assert.equal(await ask(address), 200);
    await guideHasTicked(page, 'powerOff');
    await saveQuorum(page, 'powerOff');
  });

  storyStep('thirdOff: with a third node off, quorum is lost', async () => {
    await powerOff('deis-3', 'Power Off Anyway…');
    await rowSays(ui.CLUSTER, '2 of 5 up · 3 needed');
    assert.equal(await ask(address), 200, 'the processes on the last two nodes keep running');
    await command(page, 'Deis App: Open App in Browser');
    // VS Code asks before it opens a link.
    const [tab, asked] = await Promise.all([page.context().waitForEvent('page'), press(page, /^Open$/)]);
    assert.ok(asked.includes(new URL(address).host), asked);
    await tab.close();
    await guideHasTicked(page, 'thirdOff');
    await saveQuorum(page, 'thirdOff');
  });

  storyStep('repair: the step is done when the three nodes are on and the cluster is healthy', async () => {
    for (const node of ['deis-3', 'deis-4', 'deis-5']) {
      await command(page, 'Deis: Power on node');
      // The last one is not asked for if it is the only one.
      await choose(page, 'Which node do you want to power on?', node);
    }
    await rowSays('Nodes', '5 of 5 ready');
    await guideHasTicked(page, 'repair', 5 * MINUTE);
    await saveQuorum(page, 'repair');
  });

  storyStep('split: two nodes are cut off, and three have quorum', async () => {
    await command(page, 'Practice: Simulate a Failure');
    await choose(page, 'Simulate a Failure', 'Network splits in two');
    await choose(page, 'do you want to disconnect from the others?');
    await choose(page, 'For how long?', 'Until you end it');
    await guideHasTicked(page, 'split');
    await saveQuorum(page, 'split');
    await command(page, 'Practice: End Simulated Failure');
    await choose(page, 'End Simulated Failures', 'End All');
    await rowSays(ui.CLUSTER, /healthy/);
  });

  storyStep('drill: the step is done when the report is there', async () => {
    await command(page, 'Deis: Run Fault Drill');
    await choose(page, 'Which nodes should fail?', 'The two most important nodes');
    await press(page, /^Run (Fault Drill|Anyway)$/); // Ceph may still copy data after the split.
    const report = ui.webview(page);
    await report.getByRole('heading', { name: 'What moved' }).waitFor({ timeout: 8 * MINUTE });
    assert.match(
      await report.locator('body').innerText(),
      /hello (kept answering while|for .*second.* after) deis-\d and deis-\d[\s\S]*points to the reserved IP/,
    );
    await savePictures(page, 'drill', REPORT);
    // Below the guide, the report would be loaded again each time the guide closes, and take the keys meanwhile.
    await command(page, 'View: Close All Editors');
    await guideHasTicked(page, 'drill');
    await rowSays('Nodes', '5 of 5 ready');
  });

  storyStep('real: the step is done when a token is stored', async () => {
    await command(page, 'Deis: Set DigitalOcean Token');
    await type(page, 'Set DigitalOcean Token', TOKEN);
    await ui.notification(page, 'Token stored');
    await guideHasTicked(page, 'real');
  });

  storyStep(
    'destroy: when the cluster is gone, every step of the guide is done but the one on real nodes',
    async () => {
      await command(page, 'Deis: Destroy Cluster');
      const title = page.locator('.quick-input-widget .quick-input-title').filter({ hasText: 'Destroy Cluster deis' });
      const name = (await title.innerText()).replace('Destroy Cluster ', '').trim();
      await type(page, 'Destroy Cluster', name);
      await ui.notification(page, 'is destroyed');
      await page.getByText('No cluster yet.').waitFor();
      await guideHasTicked(page, 'destroy');
      const { all, done } = await readGuide(page);
      assert.deepEqual([...done, 'own'], all);
      await savePictures(page, 'destroy', SIDEBAR);
    },
  );

  // test/integration/lesson follows it to its end.
  storyStep('Start Over begins a cluster of five nodes without a question', async () => {
    await command(page, 'Practice: Start Over');
    await rowSays('Setup', 'steps done');
    await rowSays('deis-5', /./);
  });
});

/** A bad release fails while no editor is connected. Afterwards, a window leads to its stack trace. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { importTypeScript } from '../../importTypeScript.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { docker, makeHome, openLocalWindow } from './localWindow.mjs';
import { waitForRelease } from './plans.mjs';
import { shipWindow } from '../../ui/guidePictures.mjs';

const { CALL_PATH, encodeRequest, isCall, SOCKET_PATH, STREAM_COMMAND } =
  await importTypeScript('src/protocol/index.ts');
const { run } = await importTypeScript('test/base/program.ts');
const { visit } = await importTypeScript('test/cluster/apps/apps.ts');
const { eventually } = await importTypeScript('test/cluster/rig/eventually.ts');
const { INTERNET } = await importTypeScript('test/cluster/rig/stage.ts');
const { startReceiver } = await importTypeScript('test/webhookReceiver.ts');

const MINUTE = 60_000;
const CALL = `process.stdin.pipe(http.request({ socketPath: '${SOCKET_PATH}', path: '${CALL_PATH}', method: 'POST' }, (reply) => reply.pipe(process.stdout)))`;

const story = storySteps();
const { storyStep } = story;
const sent = { requests: 0, failed: 0 };
let window, page, url, nodes, address, webhook, badRelease;

/** Asks a node's agent directly. Gives its result, and the texts of the log lines that match. */
async function ask(name, input) {
  const command = isCall(name) ? ['node', '-e', CALL] : STREAM_COMMAND;
  const output = await run(
    'docker',
    'exec',
    nodes[0],
    'sh',
    '-c',
    'printf %s "$0" | "$@"',
    encodeRequest(name, input),
    ...command,
  );
  const events = output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.equal(events.at(-1).event, 'done', output.slice(-500));
  return {
    ...events.at(-1).result,
    texts: events.flatMap(({ event, text, broughtBy }) => (event === 'log' && !broughtBy ? text : [])),
  };
}

const release = async (values) => (await ask('setConfig', { app: 'shop', values })).version;
const search = async (text) =>
  (await ask('searchLogs', { app: 'shop', since: 0, until: Date.now(), text, lines: 5_000 })).texts;
const alerts = () => webhook.requests.map(({ body }) => JSON.parse(body)).filter(({ kind }) => kind === 'requests');
const appRow = () => ui.treeRow(page, 'Clusters', /^shop.*running/);
const editorShows = (text) => page.locator('.editor-instance .view-line').getByText(text).first().waitFor();

async function visitPaths(...paths) {
  for (const each of paths) {
    sent.requests += 1;
    if ((await visit(address + each)).startsWith('5')) sent.failed += 1;
  }
}

describe('Last night', { timeout: 25 * MINUTE }, () => {
  before(async () => {
    const folder = path.join(makeHome(), 'shop');
    fs.cpSync(path.join(ROOT, 'test/fixtures/traffic'), folder, { recursive: true });
    webhook = await startReceiver(story, INTERNET);
    window = await openLocalWindow(story, 'night', { extension: ROOT, folder });
    ({ page } = window);
  });
  after(() => story.end());

  storyStep('an app is deployed, and the window is closed', async () => {
    await page.getByRole('button', { name: 'Deploy This Folder' }).click();
    await ui.pick(page, ui.DEPLOY);
    await ui.pick(page, 'Choose where');
    await ui.pick(page, /This computer, free/);
    await ui.changeAnswer(page, 'Nodes');
    await ui.pick(page, '3 nodes');
    await ui.acceptDefault(page, ui.ANSWERS);
    await ui.question(page, 'Create 3 privileged containers?');
    await ui.pick(page, 'Create Cluster');
    [, address] = /is running at (\S+:\d+)/.exec(await (await waitForRelease(page, 'shop')).innerText());
    nodes = window.listNodes();
    url = page.url();
    await page.goto('about:blank');
  });

  storyStep('the webhook hears of a release that fails on one path', async () => {
    await ask('setUpAlerts', { cluster: 'deis', settings: { url: webhook.origin, format: 'json' } });
    badRelease = await release({ BROKEN: '1' });
    await eventually(
      async () => {
        await visitPaths('/', '/', '/cart');
        assert.equal(alerts().length, 1);
      },
      4 * MINUTE,
      500,
    );
    assert.match(alerts()[0].text, new RegExp(`shop get errors: \\d\\d% of requests fail since v${badRelease}\\.`));
  });

  storyStep('three more releases follow, a node reboots, and the webhook hears of the end', async () => {
    for (const values of [{ BROKEN: null }, { STEP: '2' }, { STEP: '3' }]) await release(values);
    const [newest] = docker('exec', nodes[1], 'docker', 'ps', '--quiet', '--latest');
    // These are more lines than a document has.
    await visitPaths(...Array(9).fill('/chatter'));
    // The node has not read these from its router yet.
    await visitPaths(...Array(30).fill('/cart'));
    await run('docker', 'restart', '--time=120', nodes[1]);
    await eventually(
      async () =>
        assert.deepEqual(
          alerts().map(({ status }) => status),
          ['problem', 'resolved'],
        ),
      5 * MINUTE,
    );
    await eventually(async () => assert.equal((await search('at TOTALofcart')).length, sent.failed));
    await eventually(async () => assert.equal((await search('chatter')).length, 9 * 600));
    await eventually(async () => assert.equal((await search(`last words of ${newest}`)).length, 1));
  });

  storyStep("two clicks lead from the app's row to the stack trace, and the counts are the client's", async () => {
    await page.goto(url);
    await ui.openContainer(page, 'Deis');
    await ui.runCommand(page, 'View: Close All Editors');
    await ui.runCommand(page, 'View: Toggle Panel Visibility');
    await ui.rowSays(page, 'Clusters', ui.CLUSTER, 'healthy');
    await ui.expand(page, 'Clusters', 'Apps');
    await appRow().hover();
    await appRow().getByRole('button', { name: 'Show Dashboard' }).click();
    const dashboard = ui.webview(page);
    const cells = dashboard.locator('.apps td');
    await cells.first().waitFor();
    const [requests, failed] = (await cells.allInnerTexts()).map((text) => parseInt(text.replaceAll(',', '')));
    await window.picture('day');
    assert.deepEqual({ requests, failed }, sent);

    const chart = dashboard.getByRole('img', { name: /^Failed requests of shop: highest/ }).locator('.u-over');
    await chart.click({ position: { x: (await chart.boundingBox()).width - 2, y: 50 } });
    await editorShows(/totalOfCart/);
    await editorShows(/router/);
    await window.picture('log');
  });

  storyStep('Search App Logs finds a text', async () => {
    await ui.runCommand(page, 'Deis: Show Dashboard');
    await ui.webview(page).getByRole('button', { name: 'Search App Logs…' }).click();
    await ui.pick(page, 'Last hour');
    await ui.inputMessage(page, 'must contain');
    await ui.answer(page, 'chatter');
    await editorShows(/only.the.newest/);
  });

  storyStep('the row says when visitors get errors, and its charts can be read in every theme', async () => {
    await release({ BROKEN: '1' });
    await visitPaths(...Array(60).fill('/cart'));
    await ui.rowSays(page, 'Clusters', /^shop/, /\d+% of requests fail/);
    await ui.expand(page, 'Clusters', 'shop');
    await ui.treeRow(page, 'Clusters', /^\d+% of requests fail/).click();
    await ui.webview(page).getByRole('radio', { name: '15 minutes' }).check();
    for (const theme of ['light', 'contrast', 'dark']) {
      await ui.setTheme(page, theme);
      assert.deepEqual(await ui.accessibilityViolations(page), []);
      await window.picture(theme);
    }
    await shipWindow(page, 'dashboard', { y: 35, height: 640 });
  });

  storyStep('a flood does not block the app, and the log tells of it and of a crash', async () => {
    assert.equal(await visit(`${address}/flood`), '200 ');
    await visit(`${address}/crash`);
    for (const text of ['lines may be missing', 'exited with code 3', 'GET /crash 502'])
      await eventually(async () => assert.notDeepEqual(await search(text), [], text));
  });

  storyStep('a node that is off is named, and deletes the logs of a destroyed app when it returns', async () => {
    docker('kill', nodes[2]);
    await eventually(() => ask('destroyApp', { app: 'shop' }));
    await ask('createApp', { app: 'shop' });
    await ui.webview(page).getByRole('radio', { name: '1 hour' }).check();
    await ui
      .webview(page)
      .getByText(/No answer came from deis-\d, whose numbers are missing/)
      .waitFor();
    await window.picture('missing');
    docker('start', nodes[2]);
    const listLogs = (node) => docker('exec', node, 'find', '/var/lib/deis/traffic', '-name', '*.log');
    await eventually(async () => assert.deepEqual(nodes.flatMap(listLogs), []));
  });
});

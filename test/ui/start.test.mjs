/**
 * Runs `npm start` as a user does, and opens the printed address in Chromium. Stored secrets must be available in the next window,
 * after a restart of the server, and when another checkout runs.
 */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, it } from 'node:test';
import { chromium } from 'playwright-core';
import { requireBrowser } from '../../scripts/serve/browser.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';
import { copyCheckout } from './checkout.mjs';
import * as ui from './recipes.mjs';
import { removeFolder } from './removeFolder.mjs';

const TOKEN = 'dop_v1_of_the_start_test';
const noCompiler = spawnSync('c++', ['--version']).status !== 0 && "VS Code's native modules need a C++ compiler";

/** Starts a script and waits for the first line of output that matches. */
async function start(args, pattern) {
  const child = spawn(process.execPath, args, { cwd: ROOT, stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  const lines = createInterface({ input: child.stdout });
  const line = await Promise.race([
    new Promise((resolve) => lines.on('line', (text) => pattern.test(text) && resolve(text))),
    closed.then(([code]) => Promise.reject(new Error(`${args[0]} exited with ${code} before printing ${pattern}`))),
  ]);
  const stop = async () => {
    child.kill('SIGTERM');
    const [code, signal] = await closed;
    return code ?? signal;
  };
  return { line, stop, closed };
}

/** Another checkout of the project, with another name of the view. */
function otherCheckout(folder) {
  copyCheckout(folder);
  const manifest = JSON.parse(fs.readFileSync(path.join(ROOT, 'package.json'), 'utf8'));
  manifest.contributes.views.deis[0].name = 'Clusters of another checkout';
  fs.writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ ...manifest, version: '0.2.0' }));
  return folder;
}

async function freePort() {
  const server = net.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  server.close();
  await once(server, 'close');
  return port;
}

describe('npm start in the browser', { timeout: 900_000 }, () => {
  let folder;
  let port;
  let cloud;
  let workbench;
  let browser;
  let page;

  const startWorkbench = (pattern = /is ready: open /, checkout = ROOT) =>
    start(
      [path.join(checkout, 'scripts', 'serve', 'start.mjs'), '--web', '--port', String(port), '--data', folder],
      pattern,
    );
  const addressIn = (line) => /http:\/\/\S+/.exec(line)[0];
  const openDeis = async () => {
    await page.locator('.activitybar').getByRole('tab', { name: 'Deis' }).waitFor();
    await ui.openContainer(page, 'Deis');
  };
  const guide = () => page.getByRole('tab', { name: 'Walkthrough: Deis: Cheap Cluster' });
  const waitForStoredToken = () => page.getByText('A DigitalOcean token is stored').waitFor();

  before(async () => {
    folder = fs.mkdtempSync(path.join(os.tmpdir(), 'deis-start-'));
    port = await freePort();
    cloud = await start([path.join(ROOT, 'dist', 'practice', 'main.mjs'), '--token', TOKEN], /"api"/);
    const machine = path.join(folder, 'workbench', 'data', 'Machine');
    fs.mkdirSync(machine, { recursive: true });
    const settings = { 'deis.digitalOcean.apiUrl': JSON.parse(cloud.line).api };
    fs.writeFileSync(path.join(machine, 'settings.json'), JSON.stringify(settings));
    workbench = await startWorkbench();
    browser = await chromium.launchPersistentContext(path.join(folder, 'profile'), {
      executablePath: requireBrowser(),
      args: ['--no-sandbox', '--disable-gpu', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
    });
    page = browser.pages()[0] ?? (await browser.newPage());
    page.setDefaultTimeout(180_000);
  });
  after(async () => {
    await browser?.close();
    await workbench?.stop();
    await cloud?.stop();
    if (folder !== undefined) await removeFolder(folder);
  });

  it('the first window shows the Clusters view with its Create button, and the guide beside it', async () => {
    await page.goto(addressIn(workbench.line));
    await page.locator('.part.sidebar .monaco-text-button', { hasText: 'Create Cheap Cluster' }).waitFor();
    await guide().waitFor();
    await ui.runCommand(page, 'View: Close Editor');
    await guide().waitFor({ state: 'detached' });
  });

  it('a window stores a token', async () => {
    await page.getByText('For real droplets, set a DigitalOcean token.').waitFor();
    await ui.runCommand(page, 'Deis: Set DigitalOcean Token');
    await ui.answer(page, TOKEN);
    await ui.notification(page, 'Token stored. It belongs to the account');
    await waitForStoredToken();
  });

  it('the served VS Code has shell terminals, and output channels with text', { skip: noCompiler }, async () => {
    await ui.runCommand(page, 'Terminal: Create New Terminal');
    const screen = page.locator('.terminal-wrapper.active .xterm-rows');
    await screen.filter({ hasText: /\S/ }).waitFor();
    await ui.typeInTerminal(page, 'echo shell-$((6 * 7))\n');
    await screen.filter({ hasText: 'shell-42' }).waitFor();
    await ui.runCommand(page, 'Terminal: Kill All Terminals');

    await ui.runCommand(page, 'Deis: Show Extension Log');
    await page
      .locator('.part.panel .view-line')
      .filter({ hasText: /token\sstored/ })
      .first()
      .waitFor();
    await ui.runCommand(page, 'View: Hide Panel');
  });

  it('after reloading the page, the token is still stored and the guide still closed', async () => {
    await ui.reloadWindow(page);
    await openDeis();
    await waitForStoredToken();
    await ui.runCommand(page, 'Deis: Refresh');
    assert.equal(await guide().count(), 0);
  });

  it('a second npm start prints the address of the running workbench', async () => {
    const second = await startWorkbench(/running already: open /);
    const [code] = await second.closed;
    assert.equal(code, 0);
    assert.equal(addressIn(second.line), addressIn(workbench.line));
  });

  it('the token is still stored and valid after restarting npm start', async () => {
    const address = addressIn(workbench.line);
    assert.equal(await workbench.stop(), 0);
    workbench = undefined;
    workbench = await startWorkbench();
    assert.equal(addressIn(workbench.line), address);
    await page.goto(address);
    await openDeis();
    await waitForStoredToken();
    await ui.startCreate(page, 'DigitalOcean'); // The regions are loaded with the token.
    await page.keyboard.press('Escape');
    assert.equal(await guide().count(), 0);
  });

  it('npm start in another checkout ends the first, runs its own code and finds the token', async () => {
    const other = await startWorkbench(undefined, otherCheckout(path.join(folder, 'other')));
    const first = workbench;
    workbench = other;
    assert.equal((await first.closed)[0], 0);
    assert.equal(addressIn(other.line), addressIn(first.line));
    await page.reload();
    await page.locator('.part.sidebar').getByText('Clusters of another checkout').first().waitFor();
    await waitForStoredToken();
  });

  it('the server does not store the token in a file', () => {
    const files = fs.readdirSync(path.join(folder, 'workbench'), { recursive: true, withFileTypes: true });
    const texts = files
      .filter((file) => file.isFile())
      .map((file) => path.join(file.parentPath ?? file.path, file.name));
    assert.ok(texts.length > 0);
    for (const file of texts) assert.ok(!fs.readFileSync(file).includes(TOKEN), `${file} contains the token`);
  });
});

/** The window that all steps share. Its files and secrets are in `home`, so a later run in a kept lab finds the same cluster. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { launch, MAX_WAIT_MS } from '../../../scripts/serve/window.mjs';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { keepsPictures, saveWindow } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { switchableDocker } from './docker.mjs';

export const MINUTE = 60_000;
const VIEW = 'Clusters';
const VIEWPORT = { width: 1360, height: 900 };
/** The browser keeps secrets by port. The rig has a network of its own, so this one is free. */
const PORT = '18080';

const COMMANDS = JSON.parse(fs.readFileSync(path.join(ROOT, 'package.json'), 'utf8')).contributes.commands;

export class UserWindow {
  #made = new Map();
  /** The name of the open folder, and of its app. */
  #app = 'guestbook';

  /** It is closed when the test `story` ends. */
  static async open(story, home) {
    const folder = path.join(home, 'guestbook');
    fs.mkdirSync(folder, { recursive: true });
    await promisify(execFile)(process.execPath, [path.join(ROOT, 'scripts/build/package.mjs')], { cwd: home });
    // A dialog blocks the palette, so its pictures change the theme in this file.
    const machine = path.join(home, 'server/data/Machine');
    fs.mkdirSync(machine, { recursive: true });
    fs.writeFileSync(path.join(machine, 'settings.json'), '{}');
    const launched = await launch({
      vsix: path.join(home, 'deis-cheap-cluster.vsix'),
      extension: path.join(ROOT, 'test/fixtures/toolCaller'),
      folder,
      home: path.join(home, 'server'),
      profile: path.join(home, 'browser'),
      // The login shell would set another PATH, with another docker command than the rig's.
      flags: ['--force-disable-user-env', '--port', PORT],
      env: { ...switchableDocker(home), TOOL_PORT_FILE: path.join(home, 'tool-port') },
      settings: { 'workbench.colorTheme': 'Default Dark Modern' },
      viewport: VIEWPORT,
    });
    story.after(launched.close);
    launched.context.setDefaultTimeout(MINUTE);
    const window = new UserWindow(story, home, launched);
    await window.#answerWhichApp();
    return window;
  }

  constructor(story, home, { page, server }) {
    this.server = server;
    this.story = story;
    this.home = home;
    this.page = page;
    this.quickInput = page.locator('.quick-input-widget');
    this.toasts = page.locator('.notifications-toasts .notification-list-item');
  }

  /** Whether a command asks for its app depends on the steps that have run before. */
  async #answerWhichApp() {
    const question = this.quickInput.locator('.quick-input-title', { hasText: /^Which (app|database) do you/ });
    await this.page.addLocatorHandler(question, () => ui.pick(this.page, new RegExp(`^${this.#app}(,|$)`)));
  }

  /** Starts from a tidy window, whatever the last step has left. A failure saves a screenshot. */
  async runStep(name, work) {
    try {
      await this.#tidy();
      await work();
    } catch (error) {
      await this.screenshot(`failed-${name}`).catch(() => undefined);
      throw error;
    }
  }

  async #tidy() {
    const { page } = this;
    for (const tab of page.context().pages()) if (tab !== page) await tab.close();
    await page.setViewportSize(VIEWPORT);
    await page.keyboard.press('Escape');
    const cancel = ui.dialog(page).getByRole('button', { name: 'Close Dialog' });
    if (await cancel.isVisible()) await cancel.click();
    await ui.runWithoutNotifications(page, 'View: Close All Editors');
    await this.hidePanel();
    await ui.openContainer(page, 'Deis');
  }

  async hidePanel() {
    if (await this.page.locator('.part.panel').isVisible())
      await ui.runCommand(this.page, 'View: Toggle Panel Visibility');
  }

  /** Runs `make` once in this process. After a failure, the later steps that need it fail at once. */
  once(name, make) {
    if (!this.#made.has(name)) this.#made.set(name, make());
    return this.#made.get(name);
  }

  /** Like `once`, for what stays in the cluster. The result is kept as JSON. */
  oncePerCluster(name, make) {
    const file = this.file(`${name}.json`);
    return this.once(name, async () => {
      if (!fs.existsSync(file)) fs.writeFileSync(file, JSON.stringify(await make()));
      return JSON.parse(fs.readFileSync(file, 'utf8'));
    });
  }

  file(name) {
    return path.join(this.home, name);
  }

  /** The folder begins as a copy of `fixture`. */
  async openFolder(app, fixture, { hasCluster = true } = {}) {
    if (app === this.#app) return;
    if (!fs.existsSync(this.file(app)))
      fs.cpSync(path.join(ROOT, 'test/fixtures', fixture), this.file(app), { recursive: true });
    const url = new URL(this.page.url());
    url.searchParams.set('folder', this.file(app));
    await this.page.goto(url.href);
    this.#app = app;
    await ui.openContainer(this.page, 'Deis');
    if (hasCluster) await this.rowSays('Databases', 'copies');
  }

  /** During `work`, commands and `released` are about another app than that of the open folder. */
  async withApp(app, work) {
    const before = this.#app;
    this.#app = app;
    try {
      await work();
    } finally {
      this.#app = before;
    }
  }

  async openTab(address) {
    const tab = await this.page.context().newPage();
    await tab.goto(address);
    await this.page.bringToFront();
    return tab;
  }

  run(command) {
    const { category } = COMMANDS.find(({ title }) => title === command);
    return ui.runWithoutNotifications(this.page, `${category}: ${command}`);
  }

  /** Gives the type of the input box. */
  async answer(prompt, text) {
    await ui.inputMessage(this.page, prompt);
    return await ui.answer(this.page, text);
  }

  async searchLog(text) {
    await this.run('Search App Logs…');
    await ui.pick(this.page, 'Last hour');
    await this.answer('must contain', text);
  }

  /** Waits for a notification and gives its text. Any other error that the window shows fails the test at once. */
  async notified(pattern, timeout = MAX_WAIT_MS) {
    const errors = this.toasts.filter({ has: this.page.locator('.codicon-error') });
    const toast = this.toasts.filter({ hasText: pattern }).or(errors).first();
    // Playwright answers the question for the app during waitFor, but not during innerText.
    await toast.waitFor({ timeout });
    const text = await toast.innerText();
    assert.match(text, pattern);
    return text;
  }

  /** Waits for the end of the open folder's deploy, and gives the app's address. */
  async released() {
    const text = await this.notified(new RegExp(`${this.#app} v\\d+ is (running|released)`), 12 * MINUTE);
    return /is running at (\S+:\d+)/.exec(text)?.[1] ?? assert.fail(text);
  }

  row(label) {
    return ui.treeRow(this.page, VIEW, label);
  }

  rowSays(label, pattern, timeout = MINUTE) {
    return ui.rowSays(this.page, VIEW, label, pattern, timeout);
  }

  async expand(...labels) {
    for (const label of labels) await ui.expand(this.page, VIEW, label);
  }

  chooseInRow(label, item) {
    return ui.chooseFromContextMenu(this.page, this.row(label), item);
  }

  terminalSays(text, nth = 0) {
    return this.page.locator('.terminal-wrapper.active .xterm-rows > div').filter({ hasText: text }).nth(nth).waitFor();
  }

  editorShows(text) {
    return this.page.locator('.editor-instance .view-line').filter({ hasText: text }).first().waitFor();
  }

  /** The text of the document with this heading. */
  async readDocument(heading) {
    await ui.webview(this.page).getByRole('heading', { name: heading }).waitFor();
    return await ui.webview(this.page).locator('body').innerText();
  }

  screenshot(name) {
    return this.page.screenshot({ path: path.join(ROOT, `test-results/screenshots/window-${name}.png`) });
  }

  async inAllThemes(look) {
    for (const theme of ['light', 'contrast', 'dark']) {
      await ui.setTheme(this.page, theme);
      await look(theme);
    }
  }

  saveDialogInAllThemes(name) {
    return saveWindow(this, `window-${name}`);
  }

  async saveInAllThemes(name) {
    if (keepsPictures) await this.inAllThemes((theme) => this.screenshot(`${name}-${theme}`));
  }
}

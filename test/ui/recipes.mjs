/**
 * Playwright recipes for the VS Code workbench. Every function takes the page that `launch()` returned.
 * They use ARIA roles and class names that rarely change.
 */
import AxeBuilder from '@axe-core/playwright';
import { MAX_WAIT_MS } from '../../scripts/serve/window.mjs';

const quickInput = (page) => page.locator('.quick-input-widget');
const toasts = (page) => page.locator('.notifications-toasts .notification-list-item');

/** Repeats what VS Code may ignore while it loads or updates. `attempt` gets a time-out, which grows for slow machines. */
export async function retry(page, what, attempt) {
  const end = performance.now() + MAX_WAIT_MS;
  for (let timeout = 2_000; ; timeout = Math.min(timeout * 2, 30_000)) {
    try {
      return await attempt(timeout);
    } catch (error) {
      if (page.isClosed() || performance.now() > end) throw new Error(`${what}: ${error.message}`, { cause: error });
    }
  }
}

/**
 * Presses a key in the open quick input, and fails if the key goes elsewhere: a terminal or webview takes the focus when it has
 * opened, which closes the palette.
 */
export async function pressInQuickInput(page, key) {
  await page.evaluate(() => {
    window.isKeyLost = true;
    const listen = ({ target }) => {
      window.isKeyLost = !target.closest?.('.quick-input-widget');
    };
    window.addEventListener('keydown', listen, { capture: true, once: true });
  });
  await page.keyboard.press(key);
  // A command that reloads the window got the key.
  const isLost = await page.evaluate(() => window.isKeyLost ?? false).catch(() => false);
  if (isLost) throw new Error(`another part of the window has the focus and took the key ${key}.`);
}

/** Accepts what is preselected in the open quick input, or typed into it. */
export async function accept(page) {
  await retry(page, "The quick input can't be accepted", async (timeout) => {
    await quickInput(page).locator('.quick-input-box input').focus({ timeout });
    await pressInQuickInput(page, 'Enter');
  });
}

/** Runs a command by the title the palette shows, e.g. 'Harness: Long Work'. */
export async function runCommand(page, title) {
  // A loading webview or a closing palette may ignore the key.
  await retry(page, `The command "${title}" can't be run`, async (timeout) => {
    await page.keyboard.press('F1');
    try {
      await quickInput(page).locator('input[type=text]').fill(`>${title}`, { timeout });
      // A click may hit another command, because the list is still being filtered.
      await quickInput(page).getByRole('option', { name: title }).first().waitFor({ timeout });
    } catch (error) {
      await page.keyboard.press('Escape'); // An open palette with the same text does not look for new commands.
      throw error;
    }
    const focused = quickInput(page).locator('.monaco-list-row.focused').filter({ hasText: title });
    for (let row = 0; !(await focused.isVisible()); row++) {
      if (row === 20) throw new Error('the palette does not select it.');
      await page.keyboard.press('ArrowDown');
    }
    await pressInQuickInput(page, 'Enter');
  });
}

/** Clears the notifications first, because VS Code shows three at most. */
export async function runWithoutNotifications(page, title) {
  if ((await toasts(page).count()) > 0) await runCommand(page, 'Notifications: Clear All Notifications');
  await runCommand(page, title);
}

/** Reloads the window as the user does, and returns when the old page is gone. */
export async function reloadWindow(page) {
  const loaded = page.waitForEvent('domcontentloaded');
  loaded.catch(() => {}); // A failure of runCommand is reported first.
  await runCommand(page, 'Developer: Reload Window');
  await loaded;
}

export async function pick(page, label) {
  await quickInput(page).getByRole('option', { name: label }).first().click();
}

/** The labels in the open quick pick. */
export async function pickLabels(page) {
  await quickInput(page).getByRole('option').first().waitFor();
  return quickInput(page).locator('.monaco-list-row .label-name').allInnerTexts();
}

/** Answers an input box and returns its type: 'password' when it is masked. */
export async function answer(page, text) {
  const input = quickInput(page).locator('.quick-input-box input');
  await input.waitFor();
  const type = await input.getAttribute('type');
  await input.fill(text);
  await accept(page);
  return type;
}

/** Waits for the validation message of an input box. */
export async function inputMessage(page, text) {
  await quickInput(page).locator('.quick-input-message').filter({ hasText: text }).waitFor();
}

/**
 * Opens a view container by its title in the activity bar. If VS Code restores the container at the same moment, the click closes
 * it, so another click is needed.
 */
export async function openContainer(page, title) {
  const bar = page.locator('.activitybar');
  const tab = bar.getByRole('tab', { name: title });
  await retry(page, `The view container "${title}" does not open`, async (timeout) => {
    if ((await tab.getAttribute('aria-selected')) !== 'true') await tab.click();
    await bar.getByRole('tab', { name: title, selected: true }).waitFor({ timeout });
    await page.locator('.part.sidebar').getByRole('heading', { name: title }).first().waitFor({ timeout });
  });
}

/** The visible rows of a tree view. VS Code does not render the others. */
export async function treeRows(page, view) {
  const tree = page.getByRole('tree', { name: view });
  await tree.getByRole('treeitem').first().waitFor();
  return tree.getByRole('treeitem').evaluateAll((rows) =>
    rows.map((row) => ({
      label: row.querySelector('.label-name')?.textContent,
      description: row.querySelector('.label-description')?.textContent ?? '',
      spoken: row.getAttribute('aria-label'),
      level: Number(row.getAttribute('aria-level')),
      expanded: row.getAttribute('aria-expanded') === 'true',
    })),
  );
}

/** The label of the cluster "deis", and not of its nodes. */
export const CLUSTER = /^deis(?!-)/;

export const treeRow = (page, view, label) =>
  page.getByRole('tree', { name: view }).getByRole('treeitem').filter({ hasText: label }).first();

/** Waits until a row's text matches. */
export async function rowSays(page, view, label, pattern, timeout = MAX_WAIT_MS) {
  const rows = page.getByRole('tree', { name: view }).getByRole('treeitem').filter({ hasText: label });
  const wait = rows.filter({ hasText: pattern }).first().waitFor({ timeout });
  await orTellWindow(page, `The row "${label}" does not show "${pattern}"`, wait);
}

/** Waits for a quick pick with this title and its items. */
export async function question(page, title) {
  const titles = quickInput(page).locator('.quick-input-title');
  await orTellWindow(page, `No question "${title}" appears`, titles.filter({ hasText: title }).waitFor());
  await quickInput(page).locator('.monaco-list-row').first().waitFor();
}

/** Accepts the preselected item of the quick pick with this title. Before it is selected, Enter does nothing. */
export async function acceptDefault(page, title) {
  await question(page, title);
  await quickInput(page).locator('.monaco-list-row.focused').waitFor();
  await accept(page);
}

/** Answers the dialog with this title that asks for a file or a folder. It ignores its button while it reads a folder. */
export async function chooseFile(page, title, file) {
  await question(page, title);
  const button = quickInput(page).getByRole('button', { name: /^(OK|Choose|Copy|Copy Here|Import Access)$/ });
  await button.waitFor();
  // The next question appears in the same box, so only the button shows that the dialog has closed.
  await retry(page, `${file} can't be chosen`, async (timeout) => {
    if (await button.isHidden()) return;
    await quickInput(page).locator('.quick-input-box input').fill(file, { timeout });
    await button.click({ timeout });
    await button.waitFor({ state: 'hidden', timeout });
  });
}

/** The titles of Create Cheap Cluster: its first question, and its list of answers. */
export const WHERE = /^Create Cheap Cluster$/;
export const ANSWERS = /^Create Cheap Cluster ".*" on /;

/** Runs Create Cheap Cluster up to its list of answers. Without `where` or `platform`, the preselected one is taken. */
export async function startCreate(page, where, platform) {
  const choose = async (title, label) => {
    if (label === undefined) return acceptDefault(page, title);
    await question(page, title);
    await pick(page, label);
  };
  await runCommand(page, 'Deis: Create Cheap Cluster');
  await choose(WHERE, where);
  if (where === 'DigitalOcean') await choose('Create Cheap Cluster: Platform', platform);
  await question(page, ANSWERS);
}

/** Destroys the window's only cluster. */
export async function destroyCluster(page) {
  await runWithoutNotifications(page, 'Deis: Destroy Cluster');
  const title = quickInput(page).locator('.quick-input-title').filter({ hasText: 'Destroy Cluster' });
  await answer(page, (await title.innerText()).replace('Destroy Cluster ', '').trim());
  await notification(page, 'is destroyed');
}

/** Opens the question for an entry in the list of answers, such as 'Size'. */
export async function changeAnswer(page, label) {
  await question(page, ANSWERS);
  await pick(page, new RegExp(`${label}, `));
  await quickInput(page)
    .locator('.quick-input-title')
    .filter({ hasText: `Create Cheap Cluster: ${label}` })
    .waitFor();
}

/** Clicks a row whose command asks a question. While VS Code refreshes the tree, the rows have no command. */
export async function clickRow(page, row, title) {
  const asked = quickInput(page).locator('.quick-input-title').filter({ hasText: title });
  await retry(page, `A click on the row does not ask "${title}"`, async (timeout) => {
    await row.click({ timeout });
    await asked.waitFor({ timeout });
  });
}

/**
 * `label` is the whole name or description of the row, because a cluster's description can mention an app.
 * Retries, because a tree that is being updated ignores clicks. A click that takes effect late would close the row again, so the row
 * below has to appear too.
 */
export async function expand(page, view, label) {
  const rows = page.getByRole('tree', { name: view }).getByRole('treeitem');
  const row = rows.filter({ has: page.getByText(label, { exact: true }) }).first();
  await orTellWindow(page, `There is no row "${label}"`, row.waitFor());
  const isOpen = (text) => {
    const rows = [...document.querySelectorAll('[role=treeitem]')].sort((a, b) => a.dataset.index - b.dataset.index);
    const parts = (item) => [...item.querySelectorAll('.label-name, .label-description')];
    const index = rows.findIndex((item) => parts(item).some(({ textContent }) => textContent.trim() === text));
    const next = rows[index + 1];
    return rows[index]?.ariaExpanded === 'true' && Number(next?.ariaLevel) > Number(rows[index].ariaLevel);
  };
  await retry(page, `The row "${label}" does not expand`, async (timeout) => {
    if ((await row.getAttribute('aria-expanded')) !== 'true') await row.locator('.monaco-tl-twistie').click();
    await page.waitForFunction(isOpen, label, { timeout });
  });
}

/** Right-clicks a row, and returns when its menu takes clicks. */
export async function openContextMenu(page, row, position) {
  await row.click({ button: 'right', position });
  await page.getByRole('menuitem').first().waitFor();
  // A menu listens from 100 ms after it has opened. The page runs its timers in order, however busy it is.
  await page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 100)));
}

/** Right-clicks a row and chooses an item, once. Fails if the command loses its row before `opened` appears. */
export async function chooseFromContextMenu(page, row, item, opened) {
  await openContextMenu(page, row);
  const choice = page.getByRole('menuitem', { name: item });
  const items = await page.getByRole('menuitem').allInnerTexts();
  if (!(await choice.isVisible())) throw new Error(`The menu has no "${item}", but ${items.join(', ')}.`);
  await choice.click();
  await choice.waitFor({ state: 'hidden' });
  if (opened === undefined) return;
  const lostRow = questionForLostRow(page);
  await opened.or(lostRow).first().waitFor();
  if (await lostRow.isVisible()) throw new Error(`"${item}" has lost its row.`);
}

/** A command that is chosen while VS Code refreshes a row above does not get its row, and asks for it. */
export const questionForLostRow = (page) =>
  quickInput(page)
    .locator('.quick-input-title:visible') // VS Code keeps the text of a closed question.
    .filter({ hasText: 'Which row did you click' });

/** Waits for the notification whose message contains `text`; click its buttons through `notificationButton`. */
export async function notification(page, text, timeout = MAX_WAIT_MS) {
  const toast = toasts(page).filter({ hasText: text }).first();
  await orTellWindow(page, `No notification says "${text}"`, toast.waitFor({ timeout }));
  return toast;
}

/** For a whole setup or a first deploy. On two cores of 2 GHz, one takes 140 s, and over 180 s beside other work. */
export const LONG_WORK_MS = 2 * MAX_WAIT_MS;

/** Adds to a time-out what the window shows instead. */
async function orTellWindow(page, failure, wait) {
  try {
    await wait;
  } catch (error) {
    const rows = await page
      .getByRole('treeitem')
      .evaluateAll((all) => all.map((row) => `${row.ariaExpanded === 'true' ? 'expanded ' : ''}${row.ariaLabel}`));
    const titles = await quickInput(page).locator('.quick-input-title').allInnerTexts(); // None after a reload.
    const notifications = await readNotifications(page).catch((reason) => [`(${reason.message})`]);
    const seen = Object.entries({ rows, question: titles, notifications }).map(
      ([name, all]) => `${name}: ${all.join(' | ')}`,
    );
    throw new Error(`${failure}. The window shows ${seen.join('; ')}`, { cause: error });
  }
}

/** All that were not dismissed, also those whose toast has gone. */
async function readNotifications(page) {
  await runCommand(page, 'Notifications: Show Notifications');
  const items = page.locator('.notifications-center .notification-list-item');
  await items.first().waitFor({ timeout: 10_000 });
  const texts = await items.allInnerTexts();
  await runCommand(page, 'Notifications: Hide Notifications'); // While they are shown, no toast appears.
  return texts;
}

/** Also cancels progress: notificationButton(page, 'Working', 'Cancel'). */
export async function notificationButton(page, text, button) {
  await (await notification(page, text)).getByRole('button', { name: button, exact: true }).click();
}

export const dialog = (page) => page.locator('.monaco-dialog-box');

/** Modal dialogs (showWarningMessage with modal: true). Returns message and detail. */
export async function answerDialog(page, button) {
  await orTellWindow(page, `No dialog with the button "${button}" opens`, dialog(page).waitFor());
  const text = await dialog(page).locator('.dialog-message-container').innerText();
  await dialog(page).getByRole('button', { name: button, exact: true }).click();
  return text;
}

/** Types into the visible terminal. */
export async function typeInTerminal(page, text) {
  await page.locator('.terminal-wrapper.active .xterm-helper-textarea').focus();
  await page.keyboard.type(text);
}

/** Needs "terminal.integrated.gpuAcceleration": "off". Trailing spaces are removed. */
export async function terminalText(page) {
  const rows = await page.locator('.terminal-wrapper.active .xterm-rows > div').allTextContents();
  return rows
    .map((row) => row.replace(/\u00a0/g, ' ').trimEnd())
    .join('\n')
    .trimEnd();
}

/** The extension's own document inside a webview panel or view. */
export const webview = (page, index = 0) =>
  page.frameLocator('iframe.webview.ready').nth(index).frameLocator('#active-frame');

/** Runs axe-core on a webview or, with another selector, on a part of the workbench. */
export async function accessibilityViolations(page, scope = ['iframe.webview.ready', '#active-frame', 'html']) {
  const { violations } = await new AxeBuilder({ page }).include(scope).analyze();
  return violations.map((v) => ({
    rule: v.id,
    impact: v.impact,
    targets: v.nodes.map((n) => n.target.flat().join(' > ')),
  }));
}

/** The names of the built-in themes, and their CSS classes. */
export const THEMES = {
  dark: ['Dark Modern', 'vs-dark'],
  light: ['Light Modern', 'vs'],
  contrast: ['Dark High Contrast', 'hc-black'],
  contrastLight: ['Light High Contrast', 'hc-light'],
};

/** Changes the theme of an open window. (For a whole run, give launch() the setting "workbench.colorTheme" instead.) */
export async function setTheme(page, theme) {
  const [name, css] = THEMES[theme];
  // A step of the guide takes the focus a moment after a click, which closes the list.
  await retry(page, `The theme "${name}" can't be chosen`, async (timeout) => {
    await runCommand(page, 'Preferences: Color Theme');
    await quickInput(page).getByRole('option').first().waitFor({ timeout });
    await quickInput(page).locator('input[type=text]').fill(name, { timeout });
    await quickInput(page).getByRole('option', { name }).first().click({ timeout });
  });
  await page.locator(`.monaco-workbench.${css}`).waitFor();
}

/** Collects the addresses that vscode.env.openExternal opens. */
export function watchExternal(context) {
  const opened = [];
  context.on('page', (popup) => {
    opened.push(popup.url());
    void popup.close();
  });
  return opened;
}

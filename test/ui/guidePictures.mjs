/** With DEIS_KEEP_SCREENSHOTS=1, the lesson's test renews the pictures of the guide. That needs `pngquant`. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { ROOT } from '../../scripts/shared/root.mjs';
import { command } from './lessonKeys.mjs';
import * as ui from './recipes.mjs';

export const keepsPictures = Boolean(process.env.DEIS_KEEP_SCREENSHOTS);
/** The guide enlarges narrow pictures, so these need more pixels. */
export const DENSITY = 1.5;
/** Thirty pictures in all colours would double the size of the package. */
const COLOURS = 32;

/** The upper left of a part of the window. The guide shrinks wide pictures, so these need fewer pixels. */
const EDITOR = { selector: '.part.editor .editor-container', height: 500, scale: 'css' };
export const REPORT = { ...EDITOR, height: 520 };
export const SIDEBAR = { selector: '.part.sidebar', height: 410 };
export const TERMINAL = { selector: '.part.panel', width: 720, height: 215, scale: 'css' };

export async function savePictures(page, step, { selector, scale, ...size }) {
  if (!keepsPictures) return;
  for (const theme of ['light', 'contrast', 'dark']) {
    await ui.setTheme(page, theme);
    await page.mouse.move(0, 0);
    // Without a notification, the palette does not have the command.
    if ((await page.locator('.notifications-toasts .notification-list-item').count()) > 0) {
      await command(page, 'Notifications: Clear All Notifications');
    }
    if (selector === EDITOR.selector) {
      await ui.webview(page).locator(`body[data-vscode-theme-name="${ui.THEMES[theme][0]}"] h1`).waitFor();
    }
    const clip = { ...(await page.locator(selector).first().boundingBox()), ...size };
    const input = await page.screenshot({ animations: 'disabled', clip, scale });
    const small = execFileSync('pngquant', ['--nofs', '--strip', '--speed=1', String(COLOURS), '-'], { input });
    fs.writeFileSync(path.join(ROOT, 'media/walkthrough', `${step}-${theme}.png`), small);
  }
}

/** Renews a picture of the manual. */
export function shipPicture(name, input) {
  if (!keepsPictures) return;
  const small = execFileSync('pngquant', ['--nofs', '--strip', '--speed=1', '64', '-'], { input });
  fs.writeFileSync(path.join(ROOT, `media/screenshots/${name}-dark.png`), small);
}

/** Renews a picture of the manual with the window, or the part of it in `size`. The window must have the dark theme. The mouse points at `hovered`. */
export async function shipWindow(page, name, size, hovered) {
  if (!keepsPictures) return;
  await (hovered?.hover() ?? page.mouse.move(0, 0));
  const clip = { x: 0, y: 0, ...page.viewportSize(), ...size };
  shipPicture(name, await page.screenshot({ animations: 'disabled', clip }));
}

export async function saveQuorum(page, step) {
  if (!keepsPictures) return;
  await command(page, 'Deis: Show Quorum');
  const headline = ui.webview(page).locator('h1');
  await headline.filter({ hasText: /\w/ }).waitFor();
  await headline.evaluate(({ ownerDocument }) => ownerDocument.scrollingElement.scrollTo(0, 0));
  const { y: top } = await page.locator(EDITOR.selector).first().boundingBox();
  const buttons = await ui.webview(page).locator('fieldset.speed').boundingBox();
  const isCut = buttons.y + buttons.height > top + EDITOR.height;
  await savePictures(page, step, { ...EDITOR, height: isCut ? buttons.y - top : EDITOR.height });
}

/** The tree with the four processes of an app. */
export async function saveApp(page, step, app) {
  if (!keepsPictures) return;
  await ui.expand(page, 'Clusters', 'Apps');
  await ui.rowSays(page, 'Clusters', app, '4 of 4 running');
  for (const row of [app, 'cmd']) await ui.expand(page, 'Clusters', row);
  await savePictures(page, step, SIDEBAR);
}

/**
 * Saves the whole window in three themes, as test-results/screenshots/NAME-THEME.png. It changes the theme in the settings file,
 * because the palette would close an open question.
 */
export async function saveWindow({ page, server }, name) {
  if (!keepsPictures) return;
  const file = path.join(server.home, 'data/Machine/settings.json');
  const themes = { light: 'Default Light Modern', contrast: 'Default High Contrast', dark: 'Default Dark Modern' };
  for (const [theme, id] of Object.entries(themes)) {
    fs.writeFileSync(
      file,
      JSON.stringify({ ...JSON.parse(fs.readFileSync(file, 'utf8')), 'workbench.colorTheme': id }),
    );
    await page.locator(`.monaco-workbench.${ui.THEMES[theme][1]}`).waitFor();
    await page.screenshot({
      path: path.join(ROOT, `test-results/screenshots/${name}-${theme}.png`),
      animations: 'disabled',
    });
  }
}

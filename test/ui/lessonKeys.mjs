/** The workbench by keyboard only. Texts are the visible ones; no function clicks. */
import { accept, pressInQuickInput, retry } from './recipes.mjs';

const quickInput = (page) => page.locator('.quick-input-widget');
const focusedRow = (page, label) => quickInput(page).locator('.monaco-list-row.focused').filter({ hasText: label });
const MAX_TABS = 8;

/** Runs a command of the palette. A webview that is loading may ignore the key, or take the focus, which closes the palette. */
export async function command(page, title) {
  await retry(page, `The command "${title}" can't be run`, async (timeout) => {
    try {
      await page.keyboard.press('F1');
      await quickInput(page).locator('input[type=text]:focus').waitFor({ timeout });
      await page.keyboard.insertText(title); // After each single key, the palette would filter all commands.
      await focusedRow(page, title).first().waitFor({ timeout });
    } catch (error) {
      await page.keyboard.press('Escape');
      throw error;
    }
    await pressInQuickInput(page, 'Enter');
  });
}

/** Answers the quick pick with this title. Without a label, Enter accepts what is preselected. */
export async function choose(page, title, label) {
  await quickInput(page).locator('.quick-input-title').filter({ hasText: title }).waitFor();
  await quickInput(page).locator('.monaco-list-row').first().waitFor();
  const input = quickInput(page).locator('input[type=text]');
  // A page that is rendered late takes the focus, and with it the rest of the text.
  if (label !== undefined) {
    await retry(page, `The question "${title}" does not select "${label}"`, async (timeout) => {
      await input.focus({ timeout });
      await page.keyboard.press('Control+A');
      await page.keyboard.type(label);
      await focusedRow(page, label).first().waitFor({ timeout });
    });
  }
  await accept(page);
}

/** Answers the input box with this title. */
export async function type(page, title, text) {
  await quickInput(page).locator('.quick-input-title').filter({ hasText: title }).waitFor();
  const input = quickInput(page).locator('.quick-input-box input');
  for (let attempt = 1; (await input.inputValue()) !== text; attempt++) {
    if (attempt === 5) throw new Error(`The box "${title}" does not take what is typed.`);
    await input.focus(); // The guide behind it may have taken the focus when it was rendered.
    await page.keyboard.press('Control+A');
    await page.keyboard.type(text);
  }
  await accept(page);
}

/** Moves the focus to a button of the dialog and presses it. Returns the text of the dialog. */
export async function press(page, button) {
  const dialog = page.locator('.monaco-dialog-box');
  await dialog.waitFor();
  const text = await dialog.locator('.dialog-message-container').innerText();
  const focused = dialog.locator(':focus').filter({ hasText: button });
  for (let tabs = 0; (await focused.count()) === 0; tabs++) {
    if (tabs === MAX_TABS) throw new Error(`The dialog has no button "${button}" that the Tab key reaches: ${text}`);
    await page.keyboard.press('Tab');
  }
  await page.keyboard.press('Enter');
  await dialog.waitFor({ state: 'detached' });
  return text;
}

const boxes = (page, step = '') => page.locator(`[role=checkbox][data-done-step-id*="#guide#${step}"]`);

/** The guide takes the focus when it is rendered, which may be a moment after it was opened. A closed one takes none. */
async function closeGuide(page) {
  await retry(page, 'The guide does not close', async (timeout) => {
    await page.keyboard.press('Control+W');
    await boxes(page).first().waitFor({ state: 'hidden', timeout });
  });
}

/** Opens the guide for a moment. Returns its steps, and which of them it shows as done. */
export async function readGuide(page) {
  await command(page, 'Deis: Open the Guide');
  await boxes(page).first().waitFor();
  const steps = await boxes(page).evaluateAll((all) =>
    all.map((box) => ({ id: box.dataset.doneStepId.split('#').at(-1), isDone: box.ariaChecked === 'true' })),
  );
  await closeGuide(page);
  return { all: steps.map(({ id }) => id), done: steps.filter(({ isDone }) => isDone).map(({ id }) => id) };
}

/** Opens the guide until it shows a step as done. */
export async function guideHasTicked(page, step, timeout = 3 * 60_000) {
  await command(page, 'Deis: Open the Guide');
  await boxes(page, step).and(page.locator('[aria-checked=true]')).waitFor({ timeout });
  await closeGuide(page);
}

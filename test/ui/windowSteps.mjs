import path from 'node:path';
import { ROOT } from '../../scripts/shared/root.mjs';
import { runSteps } from '../cluster/rig/steps.mjs';
import * as ui from './recipes.mjs';

/** Closes what an earlier step has left open. */
async function tidy(page) {
  await page.keyboard.press('Escape');
  const question = page.locator('.quick-input-box input');
  if (await question.isVisible()) await question.press('Escape');
  if (await page.locator('.part.panel').isVisible()) await ui.runCommand(page, 'View: Hide Panel');
  await ui.runWithoutNotifications(page, 'View: Close All Editors');
}

/** The tests of a step depend on each other, so those after a failure are skipped. A failure saves a picture of the window. */
function untilFailure(t, page, name) {
  let hasFailed = false;
  const attempt = async (run) => {
    try {
      await run();
    } catch (error) {
      hasFailed = true;
      await page.screenshot({ path: path.join(ROOT, `test-results/screenshots/${name}-failed.png`) });
      throw error;
    }
  };
  return (title, run) => t.test(title, { skip: hasFailed && 'an earlier test has failed' }, () => attempt(run));
}

/**
 * Runs steps in one window, because opening one takes longer than most of them. `prepare` runs before each.
 * A step's `run` gets `{ test, after, skip }` and the window.
 */
export async function runInWindow(story, window, steps, prepare) {
  const inWindow = (name, run) => async (t) => {
    await tidy(window.page);
    await prepare?.(window.page);
    const cleanUps = [];
    const test = untilFailure(t, window.page, name);
    try {
      await run({ test, after: (cleanUp) => cleanUps.push(cleanUp), skip: (why) => t.skip(why) }, window);
    } finally {
      for (const cleanUp of cleanUps) await cleanUp();
    }
  };
  const entries = Object.entries(steps).map(([name, { title, run }]) => [name, { title, run: inWindow(name, run) }]);
  await runSteps(story, Object.fromEntries(entries));
}

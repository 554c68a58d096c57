/** The platform's users, and a build that fails, in a real VS Code window. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as ui from '../recipes.mjs';

const VIEW = 'Clusters';
const MINUTE = 60_000;

export async function usePlatform(t, { page, folder }) {
  const clipboard = () => page.evaluate('navigator.clipboard.readText()');
  const run = (title) => ui.runWithoutNotifications(page, title);
  /** The next question has the same box, so its number shows that it is there. */
  const answer = async (number, text) => {
    await page.locator('.quick-input-widget .quick-input-title').filter({ hasText: number }).waitFor();
    return await ui.answer(page, text);
  };

  await t.test('Add User gives a colleague a login to copy', async () => {
    await run('Deis: Add User…');
    await answer('(1/3)', 'ann');
    await answer('(2/3)', 'ann@example.com');
    await ui.pick(page, 'Generate a password');
    assert.match(await ui.answerDialog(page, 'Copy Login'), /Added "ann"/);
    await assertEventually(async () => /Username: ann\nPassword: \w{20}\n/.test(await clipboard()));
  });

  await t.test('Log In refuses a wrong password and accepts the one that Copy Admin Password copies', async () => {
    await run('Deis: Copy Admin Password');
    await ui.notification(page, 'Copied the password of "admin"');
    const password = await clipboard();
    for (const [typed, message] of [
      ['wrong password', 'rejected the password of "admin"'],
      [password, 'as "admin"'],
    ]) {
      await run('Deis: Log In as Administrator…');
      await answer('(1/2)', 'admin');
      assert.equal(await answer('(2/2)', typed), 'password');
      await ui.notification(page, message);
    }
  });

  await t.test('a failed build opens the Dockerfile at the line that failed', async () => {
    fs.writeFileSync(path.join(folder, 'Dockerfile'), 'FROM alpine:3.4\n\nCOPY missing.txt /\nEXPOSE 80\n');
    await run('Deis: Deploy App…');
    await ui.acceptDefault(page, 'What do you want to deploy?'); // The open folder with its Dockerfile is the first choice.
    await page.locator('.quick-input-widget .quick-input-title').filter({ hasText: 'New App' }).waitFor();
    await ui.answer(page, 'shop');
    await ui.notification(page, 'The build failed at line 3 of the Dockerfile ("COPY missing.txt /")');
    await page.getByRole('tab', { name: 'Dockerfile', selected: true }).waitFor();
    await page.getByRole('button', { name: 'Ln 3, Col 1' }).waitFor();
    await ui.rowSays(page, VIEW, 'Apps', 'none');
  });
}

/** Copying has no event that the page tells. */
async function assertEventually(isTrue, timeout = MINUTE) {
  for (const end = Date.now() + timeout; !(await isTrue());) {
    if (Date.now() > end) assert.fail('This never became true.');
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

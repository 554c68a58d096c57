/**
 * An app on a practice cluster, in a real VS Code window: deploy the sample, open it and scale it.
 * With DEIS_KEEP_SCREENSHOTS=1 it renews the picture of apps in media/screenshots/.
 */
import assert from 'node:assert/strict';
import http from 'node:http';
import { keepsPictures, shipWindow } from '../guidePictures.mjs';
import * as ui from '../recipes.mjs';

const VIEW = 'Clusters';
const MINUTE = 60_000;

/** Notifications would cover a part of the picture. */
async function renewPicture(page) {
  if (!keepsPictures) return;
  await ui.setTheme(page, 'dark');
  await ui.runWithoutNotifications(page, 'Deis: Focus on Clusters View');
  await shipWindow(page, 'apps');
}

export async function runSampleApp(t, { page }) {
  const row = (label) => ui.treeRow(page, VIEW, label);
  const rowSays = (label, pattern, timeout) => ui.rowSays(page, VIEW, label, pattern, timeout);
  ui.watchExternal(page.context()); // Closes the tab that Open in Browser opens.
  let port;

  await t.test('Deploy App puts the sample app on the cluster', async () => {
    await ui.runCommand(page, 'Deis: Deploy App…');
    await ui.question(page, 'What do you want to deploy?');
    await ui.pick(page, 'The sample app');
    await ui.answer(page, 'hello');
    await rowSays('hello', /building/);
    const done = await ui.notification(page, /hello v2 is running at/);
    await done.getByRole('link', { name: /^http:\/\/hello\.localhost:\d+\/$/ }).waitFor();
    await ui.notificationButton(page, /hello v2 is running at/, 'Open in Browser');
  });

  await t.test('Open in Browser shows the page of the app, with its release and node', async () => {
    port = /http:\/\/hello\.localhost:(\d+)\//.exec(await ui.answerDialog(page, 'Open'))?.[1];
    // The browser of the tests knows no names, so it gets the page's text.
    const html = await request(port, 'hello.localhost');
    const browser = await page
      .context()
      .browser()
      .newContext({ viewport: { width: 800, height: 500 } });
    const app = await browser.newPage();
    await app.setContent(html);
    const text = await app.locator('body').innerText();
    for (const expected of [/hello/, /v2/, /deis-\d/]) assert.match(text, expected);
    await browser.close();
  });

  await t.test('Run Fault Drill warns that the only process will stop, and scales the app first', async () => {
    await ui.runCommand(page, 'View: Hide Panel');
    await ui.runCommand(page, 'Deis: Run Fault Drill…');
    await ui.question(page, 'Which nodes should fail?');
    await ui.pick(page, 'The two most important nodes');
    await ui.dialog(page).getByText('Expect an outage: hello runs only on these nodes').waitFor();
    // fleet may put two processes on one node. The drill then offers to scale again.
    for (const count of [3, 5, 7]) {
      await ui.answerDialog(page, 'Scale First');
      await rowSays('hello', `${count} running`, 3 * MINUTE);
      if (!(await ui.dialog(page).innerText()).includes('Expect an outage')) break;
    }
    // The lesson tests the drill itself.
    assert.doesNotMatch(await ui.answerDialog(page, 'Cancel'), /Expect an outage/);
  });

  await t.test('Scale App starts more processes on several nodes', async () => {
    await ui.expand(page, VIEW, 'Apps');
    await ui.chooseFromContextMenu(page, row('hello'), 'Scale App…');
    await ui.answer(page, '4');
    await rowSays('hello', /4 running/, 3 * MINUTE);
    await ui.expand(page, VIEW, 'hello');
    await renewPicture(page);
  });

  await t.test('a deploy that a reload has interrupted is reported, and can be repeated', async () => {
    const setSpeed = async (speed) => {
      await ui.runCommand(page, 'Practice: Change Speed…');
      await ui.question(page, 'How fast');
      await ui.pick(page, speed);
    };
    await setSpeed(/^Real time/); // So that the deploy is still running at the reload.
    await ui.chooseFromContextMenu(page, row('hello'), 'Deploy App…');
    await ui.question(page, 'What do you want to deploy as hello?');
    await ui.pick(page, 'The sample app');
    await rowSays('hello', /building/);
    await ui.reloadWindow(page);
    const offer = await ui.notification(page, 'The deploy of hello to deis was interrupted');
    await offer.getByRole('button', { name: 'Deploy Again' }).click();
    await setSpeed(/60 times faster/);
    await ui.notification(page, /hello v\d is running at/);
    await row('hello').filter({ hasNotText: 'building' }).waitFor();
  });

  await t.test("the app's address from before the reload still works", async () => {
    assert.match(await request(port, 'hello.localhost'), /hello/);
  });
}

/** Requests a page as a browser would. */
const request = (port, host) =>
  new Promise((resolve, reject) => {
    http
      .get({ host: '127.0.0.1', port, headers: { host, accept: 'text/html' } }, (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (piece) => (text += piece));
        response.on('end', () => resolve(text));
      })
      .on('error', reject);
  });

/** A Django app gets a shared folder and a Redis on this computer, in a real VS Code window. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { saveWindow } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { makeHome, openLocalWindow } from './localWindow.mjs';

const VIEW = 'Clusters';
const MINUTE = 60_000;

const home = makeHome();
const story = storySteps();
const { storyStep } = story;
let window, page, tab, address;

const picture = (name) => saveWindow(window, `services-${name}`);
const folderRow = () => ui.treeRow(page, VIEW, /^Shared folder/);

describe('A shared folder and a Redis through the window', { timeout: 20 * MINUTE }, () => {
  before(async () => {
    const folder = path.join(home, 'gallery');
    fs.cpSync(path.join(ROOT, 'test/fixtures/gallery'), folder, { recursive: true });
    fs.appendFileSync(path.join(folder, 'Dockerfile'), 'VOLUME /app/media\n');
    window = await openLocalWindow(story, 'services', { extension: ROOT, folder });
    ({ page } = window);
  });
  after(() => story.end());

  storyStep('Deploy This Folder notices the uploads, and adds the folder', async () => {
    await page.getByRole('button', { name: 'Deploy This Folder' }).click();
    await ui.question(page, 'with this plan?');
    assert.match((await ui.pickLabels(page)).join(), /Shared folder at \/app\/media, for a VOLUME/);
    await picture('offer');
    await ui.pick(page, ui.DEPLOY);
    await ui.pick(page, /On this computer, free/);
    await ui.question(page, 'Create 5 privileged containers?');
    await ui.pick(page, 'Create Cluster');
    await ui.rowSays(page, VIEW, ui.CLUSTER, 'healthy · 2 may fail', 6 * MINUTE);
    const done = await ui.notification(page, 'gallery v1 is running');
    [address] = /http:\/\/gallery\.localhost:\d+/.exec(await done.innerText());
    await ui.expand(page, VIEW, 'gallery');
    await ui.rowSays(page, VIEW, /^Shared folder/, '/app/media');
  });

  storyStep('a file that is copied in is served by the app, and can be copied out', async () => {
    const [file, out] = ['hello.txt', 'out'].map((name) => path.join(home, name));
    fs.writeFileSync(file, 'Hello from the disk');
    fs.mkdirSync(out);
    await ui.chooseFromContextMenu(page, folderRow(), 'Copy to Shared Folder…');
    await ui.pick(page, 'Files');
    await ui.chooseFile(page, 'Copy to /app/media of gallery', file);
    await ui.notification(page, 'Copied 1 file');
    tab = await page.context().newPage();
    assert.equal(await (await tab.goto(`${address}/media/hello.txt`)).text(), 'Hello from the disk');
    await page.bringToFront();

    await ui.runWithoutNotifications(page, 'Deis: Copy from Shared Folder…');
    await ui.chooseFile(page, 'Copy from the Shared Folder of gallery', out);
    await ui.notification(page, 'Copied');
    const copy = fs.readdirSync(out, { recursive: true }).find((name) => name.endsWith('hello.txt'));
    assert.equal(fs.readFileSync(path.join(out, copy), 'utf8'), 'Hello from the disk');
  });

  storyStep('Add Redis says what a failover loses, and valkey-cli works with the rights of the app', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Add Redis…');
    await ui.dialog(page).waitFor();
    await picture('redis-offer');
    assert.match(await ui.answerDialog(page, 'Add Redis'), /Replication is asynchronous/);
    await ui.notification(page, 'gallery now has a Redis');
    await ui.rowSays(page, VIEW, /^Redis.*copies/, '5 of 5 copies', 2 * MINUTE);
    await ui.chooseFromContextMenu(page, ui.treeRow(page, VIEW, /^Redis.*copies/), 'Open valkey-cli');
    const terminalSays = (text) => page.locator('.xterm-rows > div').filter({ hasText: text }).first().waitFor();
    await terminalSays(/:\d+>/);
    await ui.typeInTerminal(page, 'INCRBY visits 42\n');
    await terminalSays('(integer) 42');
    await ui.typeInTerminal(page, 'REPLICAOF NO ONE\n');
    await terminalSays('NOPERM');
    await picture('redis');
  });

  storyStep('Browse Shared Folder shows the file in the Explorer of a new window', async () => {
    const opened = page.context().waitForEvent('page');
    await ui.chooseFromContextMenu(page, folderRow(), 'Browse Shared Folder');
    const second = await opened;
    try {
      await second.getByRole('treeitem', { name: 'hello.txt' }).click();
      await second.locator('.view-line').getByText('Hello from the disk').waitFor();
    } finally {
      await second.screenshot({ path: path.join(ROOT, 'test-results/screenshots/services-browse.png') });
    }
    await second.close();
    await page.bringToFront();
  });

  storyStep('Destroy Cluster names the files and the Redis', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Destroy Cluster');
    await ui.inputMessage(page, /Redis of gallery/);
    await ui.inputMessage(page, /shared folder/);
    await picture('destroy');
    await ui.answer(page, 'deis');
    await ui.notification(page, 'Its containers, volumes and network are removed');
    assert.deepEqual(window.listNodes(), []);
  });
});

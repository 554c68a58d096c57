/** A tiny Compose project that needs every service of the cluster. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { importTypeScript } from '../../../importTypeScript.mjs';
import * as ui from '../../../ui/recipes.mjs';
import { docker, listNodes } from '../docker.mjs';
import { MINUTE } from '../userWindow.mjs';
import { ensureCluster } from './guestbook.mjs';

const { visit } = await importTypeScript('test/cluster/apps/apps.ts');

const FOLDER_ROW = /^Shared folder/;
const REDIS_ROW = /^Redis.*copies/;
const KILL_PROCESS = `id=$(docker ps -q --filter name=shop_web | head -1)
[ -z "$id" ] || { kill -9 "$(docker inspect -f '{{.State.Pid}}' "$id")"; echo killed; }`;

/** Gives the app's address, and opens its row. */
async function openShop(window) {
  await ensureCluster(window);
  await window.openFolder('shop', 'plans/shop');
  const address = await window.oncePerCluster('shop', async () => {
    await window.run('Deploy This Folder');
    await ui.dialog(window.page).waitFor();
    await window.saveDialogInAllThemes('plan-of-shop');
    await ui.answerDialog(window.page, 'Edit as File');
    await window.editorShows(/"version":\s1/);
    // The plan only offers this line, because the image has a stand-in for Prisma.
    const file = window.file('shop/deis.jsonc');
    fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('// "init":', '"init":'));
    await window.run('Deploy This Folder');
    await ui.answerDialog(window.page, 'Deploy with .env');
    return await window.released();
  });
  await window.rowSays(/^shop/, 'running');
  await window.expand('shop');
  return address;
}

export const compose = {
  title: 'one plan gives a Compose project its stores, its worker and the values of .env, and the tree shows them',
  async run(window) {
    const address = await openShop(window);
    await window.rowSays(/^Configuration/, /\d variables/);
    await window.expand('Configuration');
    for (const name of ['DATABASE_URL', 'REDIS_URL', 'PORT']) await window.rowSays(name, 'automatic');
    await window.rowSays(/^Database/, 'no tables');
    await window.saveInAllThemes('tree');
    assert.equal(await visit(`${address}/media/worker.txt`), '200 cheap and cheerful, through the entry point\n');
  },
};

export const sharedFolder = {
  title: 'a file that is copied to the shared folder is served, can be copied out, and opens in the Explorer',
  async run(window) {
    const { page } = window;
    const address = await openShop(window);
    const text = 'Hello from the disk';
    fs.writeFileSync(window.file('hello.txt'), text);
    await window.chooseInRow(FOLDER_ROW, 'Copy to Shared Folder…');
    await ui.pick(page, 'Files');
    await ui.chooseFile(page, 'Copy to /app/media of shop', window.file('hello.txt'));
    await window.notified(/Copied 1 file/);
    assert.equal(await visit(`${address}/media/hello.txt`), `200 ${text}`);

    const out = fs.mkdtempSync(window.file('out-'));
    await window.chooseInRow(FOLDER_ROW, 'Copy from Shared Folder…');
    await ui.chooseFile(page, 'Copy from the Shared Folder of shop', out);
    // The notification of the first copy may still be open. This copy also has the file of the worker.
    await window.notified(/Copied \d+ files/);
    const copy = fs.readdirSync(out, { recursive: true }).find((name) => name.endsWith('hello.txt'));
    assert.equal(fs.readFileSync(path.join(out, copy), 'utf8'), text);

    const [second] = await Promise.all([
      page.context().waitForEvent('page'),
      window.chooseInRow(FOLDER_ROW, 'Browse Shared Folder'),
    ]);
    await second.getByRole('treeitem', { name: 'hello.txt' }).click();
    await second.locator('.view-line').getByText(text).waitFor();
  },
};

export const redis = {
  title: 'valkey-cli has the rights of the app, and no more',
  async run(window) {
    await openShop(window);
    await window.rowSays(REDIS_ROW, '5 of 5 copies');
    await window.chooseInRow(REDIS_ROW, 'Open valkey-cli');
    await window.terminalSays(/:\d+>/);
    await ui.typeInTerminal(window.page, 'INCR visits\n');
    await window.terminalSays('(integer)');
    await ui.typeInTerminal(window.page, 'REPLICAOF NO ONE\n');
    await window.terminalSays('NOPERM');
  },
};

export const schema = {
  title: 'a changed schema is applied from the new image, in a terminal, while the old code still runs',
  async run(window) {
    const { page } = window;
    const address = await openShop(window);
    const before = await visit(address);
    // In a kept lab, the running image has the models of earlier runs.
    const model = `model Order${process.pid}`;
    fs.appendFileSync(window.file('shop/prisma/schema.prisma'), `${model} {}\n`);
    fs.appendFileSync(window.file('shop/index.html'), 'orders');

    await window.run('Deploy This Folder');
    await ui.dialog(page).waitFor({ timeout: 3 * MINUTE });
    assert.match(await ui.answerDialog(page, 'Apply Schema…'), /schema of shop has changed[^]*npx prisma db push/);
    await window.terminalSays(model);
    await ui.typeInTerminal(page, 'yes\n');
    await ui.dialog(page).getByText('exited with code 0').waitFor();
    assert.equal(await visit(address), before);

    await ui.answerDialog(page, 'Release');
    await window.released();
    assert.equal(await visit(address), `${before}orders`);
  },
};

export const job = {
  title: "the app's rows run a scheduled job, and name a process that has crashed",
  async run(window) {
    await openShop(window);
    await window.chooseInRow(/^cron\.1.*next in/, 'Run Scheduled Job Now');
    await window.notified(/The job cron\.1 of shop succeeded/);
    await window.rowSays('cron.1', /next in \d+ \w+ · succeeded/);

    assert.ok(listNodes().some((node) => docker('exec', node, 'sh', '-c', KILL_PROCESS).length > 0));
    await window.rowSays(/^shop/, /crashed · /);
    await window.rowSays(/^Crashed/, /web\.\d/);
    await window.searchLog('137');
    await window.editorShows(/web\.\d.*code\s137/);
  },
};

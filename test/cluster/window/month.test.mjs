/** A month with what `sv create` makes with Drizzle, through the window. The rows are compared after each step. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { importTypeScript } from '../../importTypeScript.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { docker, makeHome, openLocalWindow } from './localWindow.mjs';
import { waitForRelease } from './plans.mjs';
import { shipWindow } from '../../ui/guidePictures.mjs';

const { edit, generated } = await importTypeScript('test/cluster/deploy/firstDeploy.ts');
const { visit } = await importTypeScript('test/cluster/apps/apps.ts');
const { eventually } = await importTypeScript('test/cluster/rig/eventually.ts');

const SCHEMA = 'src/lib/server/db/schema.ts';
const ABOUT = 'src/routes/about/+server.js';
const aboutPage = (name) => `import { env } from '$env/dynamic/private';
export const GET = () => new Response(['${name}', env.MAIL_KEY, env.SITE_URL, env.SIGNUPS].join(' '));`;

/** A push would drop all of these. */
const BY_HAND = `CREATE SEQUENCE invoices START 7; CREATE VIEW titles AS SELECT title FROM task; ALTER TABLE task ENABLE ROW LEVEL SECURITY`;
const CONTENTS = `SELECT * FROM task; SELECT relname, relrowsecurity FROM pg_class WHERE relnamespace = 'public'::regnamespace`;

const steps = storySteps();
let window;
let page;
let folder;
let address;
let firstRelease;
let contents;

function sql(text) {
  const script = `url=$(docker service inspect shop_web | grep -om1 'postgres[a-z]*://[^"]*'); psql -XqAt -c "$0" "$url"`;
  return docker('exec', window.listNodes()[0], 'sh', '-c', script, text).join('\n');
}

function write(file, text) {
  fs.mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
  fs.writeFileSync(path.join(folder, file), text);
}

const step = (title, work) =>
  steps.storyStep(title, async () => {
    await work();
    assert.equal(sql(CONTENTS), contents);
  });

const about = () => visit(`${address}/about`);
const startDeploy = () => ui.runWithoutNotifications(page, 'Deis: Deploy This Folder');

async function chooseForApp(item) {
  await ui.runCommand(page, 'Notifications: Clear All Notifications');
  await ui.expand(page, 'Clusters', 'Apps');
  await ui.chooseFromContextMenu(page, ui.treeRow(page, 'Clusters', /^shop.*running/), item);
}

async function replaceKey(value) {
  await chooseForApp('Set App Configuration…');
  await ui.pick(page, 'MAIL_KEY');
  await ui.pick(page, 'Change Value');
  await page.locator('.quick-input-box input[type=password]').waitFor();
  await ui.answer(page, value);
  await ui.notification(page, 'Changed MAIL_KEY');
}

describe('A month with a generated app', { timeout: 40 * 60_000 }, () => {
  before(async () => {
    folder = path.join(makeHome(), 'shop');
    fs.renameSync(await generated(steps, 'svelte'), folder);
    write(ABOUT, aboutPage('first'));
    fs.appendFileSync(`${folder}/.env`, '\nMAIL_KEY=old\n');
    fs.appendFileSync(`${folder}/.env.example`, '\nSITE_URL=http://localhost:5173\n');
    window = await openLocalWindow(steps, 'month', { extension: ROOT, folder });
    ({ page } = window);
  });
  after(() => steps.end());

  step('the first deploy creates the tables', async () => {
    await page.getByRole('button', { name: 'Deploy This Folder' }).click();
    await ui.question(page, 'with this plan?');
    const question = await page.locator('.quick-input-widget').boundingBox();
    const heading = await ui.webview(page).getByRole('heading', { name: 'Plan for shop' }).boundingBox();
    await shipWindow(page, 'plan', { x: 349, height: 780 });
    assert.ok(heading.y >= question.y + question.height, 'The question covers the plan.');
    await ui.pick(page, 'Deploy with .env');
    await ui.pick(page, 'Choose where');
    await ui.pick(page, /This computer, free/);
    await ui.changeAnswer(page, 'Nodes');
    await ui.pick(page, '3 nodes');
    await ui.acceptDefault(page, ui.ANSWERS);
    await ui.question(page, 'Create 3 privileged containers?');
    await ui.pick(page, 'Create Cluster');
    [, firstRelease, address] = /(v\d+) is running at (\S+:\d+)/.exec(
      await (await waitForRelease(page, 'shop')).innerText(),
    );
    contents = sql(`INSERT INTO task (title, priority) VALUES ('lamp', 19), ('desk', 250); ${CONTENTS}`);
    assert.equal(await visit(`${address}/rows`), '200 2 rows');
  });

  step('a changed schema is applied only by the command that the deploy names, which asks first', async () => {
    edit(`${folder}/${SCHEMA}`, /integer/g, 'doublePrecision');
    await startDeploy();
    await waitForRelease(page, 'shop');
    const [, command] = /"(npx .*)"/.exec(await (await ui.notification(page, 'The schema has changed')).innerText());
    await window.picture('schema');
    const typeOf = () => sql('SELECT DISTINCT pg_typeof(priority) FROM task');
    assert.deepEqual([typeOf(), sql(CONTENTS)], ['integer', contents]);

    await chooseForApp('Run Command in App…');
    await ui.answer(page, command);
    await eventually(async () => assert.match(await ui.terminalText(page), /No, abort/));
    await window.picture('push');
    await ui.typeInTerminal(page, '');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await eventually(async () => assert.equal(typeOf(), 'double precision'));
    contents = sql(`UPDATE task SET priority = 19.49 WHERE title = 'lamp'; ${BY_HAND}; ${CONTENTS}`);
    assert.match(contents, /19\.49/);
  });

  step('a bad release goes live, and a key is replaced', async () => {
    write(ABOUT, 'export function GET() { throw new Error("bad"); }');
    await startDeploy();
    await waitForRelease(page, 'shop');
    assert.match(await about(), /^500/);
    await replaceKey('new');
  });

  step('the rollback to the old schema names the key that it brings back', async () => {
    await chooseForApp('Roll Back App…');
    await ui.pick(page, new RegExp(`^${firstRelease}\\b`));
    await ui.dialog(page).waitFor();
    await window.picture('rollback');
    assert.match(await ui.answerDialog(page, 'Roll Back'), /change back: MAIL_KEY\.\s+The database stays as it is/);
    await ui.notification(page, 'Rolled back shop');
    assert.match(await about(), /^200 first old /);
  });

  step('the key is replaced again', async () => {
    await replaceKey('newer');
    assert.match(await about(), /^200 first newer /);
  });

  step("a new domain reaches the app's address", async () => {
    await chooseForApp('Add Domain to App…');
    await ui.answer(page, 'www.example.test');
    await ui.notification(page, 'SITE_URL of shop');
    await window.picture('domain');
    await ui.notificationButton(page, 'SITE_URL of shop', 'Update Values');
    await ui.notification(page, 'Changed SITE_URL');
    assert.match(await about(), /^200 first newer http:\/\/www\.example\.test/);
  });

  step('an edited Compose file takes effect after one question', async () => {
    write(ABOUT, aboutPage('mended'));
    edit(`${folder}/Dockerfile`, /^FROM node:\S+$/m, '$& AS production');
    fs.appendFileSync(`${folder}/Dockerfile`, '\nFROM production AS development\nCMD ["false"]\n');
    const service = '  web: { build: { target: production }, ports: [3000], environment: { SIGNUPS: closed } }';
    edit(`${folder}/compose.yaml`, 'services:', `$&\n${service}`);
    await startDeploy();
    await ui.dialog(page).waitFor();
    await window.picture('edits');
    assert.match(await ui.answerDialog(page, 'Apply and Deploy'), /stage production\s+Set SIGNUPS/);
    await waitForRelease(page, 'shop');
    assert.match(await about(), /^200 mended newer .* closed$/);
  });

  step('a second clone, in a workspace of its own, builds the same stage', async () => {
    const clone = path.join(makeHome(), 'shop');
    fs.cpSync(folder, clone, { recursive: true, filter: (file) => path.basename(file) !== '.env' });
    folder = clone;
    write(ABOUT, aboutPage('clone'));
    const url = new URL(page.url());
    url.searchParams.set('folder', clone);
    await page.goto(url.href);
    await ui.openContainer(page, 'Deis');
    await ui.rowSays(page, 'Clusters', ui.CLUSTER, 'healthy');
    await startDeploy();
    await ui.question(page, 'As which app?');
    await window.picture('clone');
    await ui.pick(page, /^[a-z -]*shop/);
    await waitForRelease(page, 'shop');
    assert.match(await about(), /^200 clone newer http:\/\/www\.example\.test.* closed$/);
  });
});

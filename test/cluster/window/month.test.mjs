/** A month with what `sv create` makes with Drizzle, through the window. The rows are compared after each step. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { importTypeScript } from '../../importTypeScript.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { docker, makeHome, openLocalWindow } from './localWindow.mjs';
import { waitForRelease } from './plans.mjs';
import { saveWindow, shipWindow } from '../../ui/guidePictures.mjs';

const { edit, generated } = await importTypeScript('test/cluster/deploy/firstDeploy.ts');
const { visit } = await importTypeScript('test/cluster/apps/apps.ts');
const { eventually } = await importTypeScript('test/cluster/rig/eventually.ts');

const BUILD_MS = 10 * 60_000;
const SCHEMA = 'src/lib/server/db/schema.ts';
const ABOUT = 'src/routes/about/+server.js';
const aboutPage = (name) => `import { env } from '$env/dynamic/private';
export const GET = () => new Response(['${name}', env.MAIL_KEY, env.SITE_URL, env.SIGNUPS].join(' '));`;

/** A push would drop all of these. */
const BY_HAND = `CREATE SEQUENCE invoices START 7; CREATE VIEW titles AS SELECT title FROM task; ALTER TABLE task ENABLE ROW LEVEL SECURITY`;
const CONTENTS = `SELECT * FROM task; SELECT relname, relrowsecurity FROM pg_class WHERE relnamespace = 'public'::regnamespace`;

const EDITS = /last stage → Dockerfile, stage production[^]*SIGNUPS of shop: not set → "closed" \(compose\.yaml\)/;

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

  step('a changed schema is applied from the new image before it runs, by a command that asks first', async () => {
    edit(`${folder}/${SCHEMA}`, /integer/g, 'doublePrecision');
    write(ABOUT, aboutPage('second'));
    await startDeploy();
    await ui.dialog(page).waitFor({ timeout: BUILD_MS });
    await window.picture('schema');
    assert.match(
      await ui.answerDialog(page, 'Apply Schema…'),
      /schema of shop has changed[^]*drizzle-kit push --strict/,
    );
    await eventually(async () => assert.match(await ui.terminalText(page), /No, abort/));
    await window.picture('push');
    const typeOf = () => sql('SELECT DISTINCT pg_typeof(priority) FROM task');
    assert.deepEqual([typeOf(), sql(CONTENTS)], ['integer', contents]);

    await ui.typeInTerminal(page, '');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await ui.dialog(page).waitFor();
    assert.equal(typeOf(), 'double precision');
    assert.match(await about(), /^200 first /);
    await ui.answerDialog(page, 'Release');
    await waitForRelease(page, 'shop');
    assert.match(await about(), /^200 second /);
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

  step('a failed build leaves the old code with its old values', async () => {
    write(ABOUT, aboutPage('mended'));
    edit(`${folder}/Dockerfile`, /^FROM node:\S+$/m, '$& AS production\nRUN false');
    fs.appendFileSync(`${folder}/Dockerfile`, '\nFROM production AS development\nCMD ["false"]\n');
    const service = '  web: { build: { target: production }, ports: [3000], environment: { SIGNUPS: closed } }';
    edit(`${folder}/compose.yaml`, 'services:', `$&\n${service}`);
    const before = await about();
    await startDeploy();
    await ui.dialog(page).waitFor();
    await saveWindow(window, 'month-edits');
    assert.match(await ui.answerDialog(page, 'Apply and Deploy'), EDITS);
    await ui.notification(page, 'The build failed', BUILD_MS);
    assert.equal(await about(), before);
  });

  step('the edits go live with the mended build', async () => {
    edit(`${folder}/Dockerfile`, 'RUN false', '');
    await ui.notificationButton(page, 'The build failed', 'Deploy Again');
    assert.match(await ui.answerDialog(page, 'Apply and Deploy'), EDITS);
    // The rollback has brought the first schema back. Its tables are not touched.
    await ui.dialog(page).getByText('schema of shop has changed').waitFor({ timeout: BUILD_MS });
    await ui.answerDialog(page, 'Deploy Without It');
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

  step('a push of the repository builds the subfolder that was deployed as its app', async () => {
    const key = path.join(makeHome(), 'key');
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
    const ssh = `ssh -F /dev/null -i ${key} -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=${key}.hosts`;
    const who = ['-c', 'user.name=Test', '-c', 'user.email=test@example.test'];
    const git = (...words) =>
      spawnSync('git', [...who, ...words], {
        cwd: folder,
        env: { ...process.env, GIT_SSH_COMMAND: ssh },
        encoding: 'utf8',
      });
    git('init', '--initial-branch=main');
    write('admin/Dockerfile', 'FROM busybox\nCOPY index.html /www/\nEXPOSE 80\nCMD ["httpd", "-f", "-h", "/www"]\n');
    write('admin/index.html', 'admin one');
    await ui.runWithoutNotifications(page, 'Deis: Add Git Key…');
    await ui.pick(page, 'Paste a public key');
    await ui.answer(page, fs.readFileSync(`${key}.pub`, 'utf8').trim());
    await ui.notification(page, 'The key can push');
    await ui.openContainer(page, 'Explorer');
    const row = page.getByRole('tree', { name: 'Files Explorer' }).getByRole('treeitem', { name: /^admin/ });
    await ui.chooseFromContextMenu(page, row, 'Deploy App…');
    await ui.question(page, 'Deploy admin to');
    await ui.pick(page, ui.DEPLOY);
    await waitForRelease(page, 'admin');

    write('admin/index.html', 'admin two');
    git('add', '--all');
    git('commit', '--message=Change');
    const [node] = docker(
      'inspect',
      '--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}',
      window.listNodes()[0],
    );
    const { stderr } = git('push', `ssh://deis-git@${node}:2222/admin.git`, 'main');

    assert.equal(await visit(address.replace('shop', 'admin')), '200 admin two', stderr);
    assert.doesNotMatch(stderr, /remote: Warning/);
  });
});

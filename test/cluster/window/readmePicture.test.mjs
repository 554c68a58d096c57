/**
 * The README's first picture: Debian's Miniflux and its database during a fault drill, in a real VS Code window with a browser beside
 * it. With DEIS_KEEP_SCREENSHOTS=1 it renews that picture and the one of the drill's report, which needs `pngquant`.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import fs from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { importTypeScript } from '../../importTypeScript.mjs';
import { shipPicture, shipWindow } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { EXTENSION_ID, storageOf as storageOfWindow } from '../../ui/savedCluster.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { docker, makeHome, openLocalWindow, PICTURES } from './localWindow.mjs';

const { deploy, folderOf } = await importTypeScript('test/cluster/apps/apps.ts');
const { databaseCluster, waitForFullTolerance } = await importTypeScript('test/cluster/rig/database.ts');
const { context, storageOf } = await importTypeScript('test/cluster/rig/window.ts');

const VIEW = 'Clusters';
const MINUTE = 60_000;
const EDITOR = 1120;
const BROWSER = 400;
const HEIGHT = 740;
const BAR = 35;
const USER = 'admin';
const PASSWORD = 'a long password';
const VALUES = {
  LISTEN_ADDR: '0.0.0.0:8080',
  DATABASE_MAX_CONNS: '5',
  CREATE_ADMIN: '1',
  ADMIN_USERNAME: USER,
  ADMIN_PASSWORD: PASSWORD,
};
/** Every node gets a copy of the image, so it leaves out the other programs. */
const DOCKERFILE = String.raw`FROM debian/programs:13 AS programs
RUN mkdir /out && cp --parents /usr/bin/miniflux $(ldd /usr/bin/miniflux | grep -o '/[^ ]*' | sed 's#^/lib#/usr/lib#') /out
FROM busybox
COPY --from=programs /out/usr /usr
EXPOSE 8080
CMD ["miniflux"]
`;
/** Processes that start at once would all try to migrate, and to create the administrator. */
const PROCFILE = 'release: miniflux -migrate && miniflux -run-cleanup-tasks\nweb: miniflux\n';
/** The entries of the feed are these pages of the manual. */
const PAGES = ['tutorial', 'drill', 'database', 'backups', 'alerts', 'deploy'];

const story = storySteps();
const { storyStep } = story;
let page, tab, address;

/** Opens a window that has the cluster's files and secrets. */
function openWindow() {
  const home = makeHome();
  fs.cpSync(storageOf('deis'), storageOfWindow(home), { recursive: true });
  const folder = path.join(storageOf('deis'), 'secrets');
  const secrets = fs.readdirSync(folder).map((name) => ({
    extensionId: EXTENSION_ID,
    key: decodeURIComponent(name),
    value: fs.readFileSync(path.join(folder, name), 'utf8'),
  }));
  return openLocalWindow(story, 'readme', {
    extension: ROOT,
    home,
    secrets,
    viewport: { width: EDITOR, height: HEIGHT },
  });
}

/** Gives the address of a feed that the nodes can reach. */
async function serveFeed() {
  const [node] = docker('ps', '-q', '--filter=label=deis.node');
  const [gateway] = docker('inspect', '--format={{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}', node);
  const items = PAGES.map((name) => {
    const text = fs.readFileSync(path.join(ROOT, `docs/${name}.md`), 'utf8');
    return { id: name, url: `http://${gateway}/${name}`, title: text.slice(2, text.indexOf('\n')), content_text: text };
  });
  const feed = JSON.stringify({ version: 'https://jsonfeed.org/version/1.1', title: 'Manual', items });
  const server = createServer((_, reply) => reply.end(feed));
  await once(server.listen(0, gateway).unref(), 'listening');
  return `http://${gateway}:${server.address().port}/feed.json`;
}

async function callMiniflux(method, url, json) {
  const headers = { authorization: `Basic ${Buffer.from(`${USER}:${PASSWORD}`).toString('base64')}` };
  const send = async ([to, request]) => await (await fetch(to, request)).json();
  const reply = await tab.evaluate(send, [url, { method, headers, body: JSON.stringify(json) }]);
  assert.equal(reply.error_message, undefined);
  return reply;
}

async function showsEntries() {
  const reply = await tab.goto(`${address}/unread`, { timeout: 10_000 }).catch(() => undefined);
  return reply?.ok() === true && (await tab.locator('.item-title').count()) === PAGES.length;
}

async function readTree() {
  const rows = await ui.treeRows(page, VIEW);
  return rows.map(({ label, description }) => `${label} ${description}`).join('\n');
}

/** Puts the two screenshots side by side, with the app's address above its page. */
async function saveSideBySide(shots) {
  const [editor, browser] = shots.map((shot) => `<img src="data:image/png;base64,${shot.toString('base64')}">`);
  const sheet = await page.context().newPage();
  await sheet.setViewportSize({ width: EDITOR + 4 + BROWSER, height: HEIGHT });
  await sheet.setContent(`<body style="margin:0; display:flex; gap:4px; overflow:hidden; background:#555">${editor}
    <div style="font:13px/${BAR}px sans-serif; text-align:center; color:#ccc; background:#181818">
    <div>${new URL(address).host}</div>${browser}</div>`);
  shipPicture('drill', await sheet.screenshot({ path: path.join(PICTURES, 'readme.png') }));
  await sheet.close();
}

describe('A real app and its database during a fault drill', { timeout: 25 * MINUTE }, () => {
  before(async () => {
    const cluster = await databaseCluster('deis');
    const { id, operator } = cluster;
    try {
      await operator.apps.create(id, 'miniflux', context);
      await operator.databases.add(id, 'miniflux', context);
      await operator.apps.setConfig(id, 'miniflux', VALUES, context);
      const deployed = deploy(cluster, 'miniflux', folderOf({ Dockerfile: DOCKERFILE, Procfile: PROCFILE }), {
        write: console.log,
      });
      [{ page }, { address }] = await Promise.all([openWindow(), deployed]);
      address = new URL(address).origin;
      await waitForFullTolerance(cluster);
    } finally {
      operator.dispose();
    }
  });
  after(() => story.end());

  storyStep('Miniflux stores the entries of a feed', async () => {
    tab = await page.context().newPage();
    await tab.setViewportSize({ width: BROWSER, height: HEIGHT - BAR });
    await tab.emulateMedia({ colorScheme: 'dark' });
    await tab.goto(address);
    const { id } = await callMiniflux('GET', '/v1/me');
    const [category] = await callMiniflux('GET', '/v1/categories');
    await callMiniflux('PUT', `/v1/users/${id}`, { theme: 'dark_sans_serif' });
    await callMiniflux('POST', '/v1/feeds', { feed_url: await serveFeed(), category_id: category.id });
    await tab.locator('input[name=username]').fill(USER);
    await tab.locator('input[name=password]').fill(PASSWORD);
    await tab.keyboard.press('Enter');
    await tab.locator('.item-title').first().waitFor();
    assert.ok(await showsEntries());
  });

  storyStep('it shows them while two nodes are off', async () => {
    await page.bringToFront();
    await ui.rowSays(page, VIEW, ui.CLUSTER, 'healthy · 2 may fail');
    await ui.runWithoutNotifications(page, 'Deis: Show Quorum');
    await ui.webview(page).locator('h1').filter({ hasText: '5 of 5 up' }).waitFor();
    await ui.runCommand(page, 'Deis: Run Fault Drill…');
    await ui.question(page, 'Which nodes should fail?');
    await ui.pick(page, 'The two most important nodes');
    await ui.answerDialog(page, /^Run (Fault Drill|Anyway)$/); // A node may have answered late.
    await ui.rowSays(page, VIEW, 'Nodes', '3 of 5 ready');
    await ui.rowSays(page, VIEW, 'Databases', '3 of 5 copies');
    await page.mouse.move(0, 0);
    // The drill powers the nodes on as soon as all processes have moved, so the last picture before that is kept.
    let pictures = 0;
    let complete = 0;
    for (const end = performance.now() + 3 * MINUTE; performance.now() < end && complete < 2;) {
      if (!(await showsEntries())) continue;
      const shots = await Promise.all([page, tab].map((each) => each.screenshot({ animations: 'disabled' })));
      const tree = await readTree();
      if (!tree.includes('Nodes 3 of 5 ready')) break;
      if (!tree.includes('Databases 3 of 5 copies')) continue;
      await saveSideBySide(shots);
      pictures += 1;
      // The tree may have changed since the screenshot, so the second such picture is the last.
      if (tree.includes('miniflux 3 of 3 running')) complete += 1;
    }
    assert.ok(pictures > 0, await readTree());
  });

  storyStep('the report says that no row was lost', async () => {
    await ui.notification(page, 'The fault drill on deis has finished', 10 * MINUTE);
    await ui.runWithoutNotifications(page, 'View: Toggle Primary Side Bar Visibility');
    await ui
      .webview(page)
      .getByText(/lost 0 of [\d,]+ rows/)
      .waitFor();
    await shipWindow(page, 'report', { x: 48, y: 35, height: HEIGHT - 57 });
  });
});

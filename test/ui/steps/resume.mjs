/** Cancels and resumes a setup with DNS records and closed ports, then opens the same cluster in a second window. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as ui from '../recipes.mjs';
import { storageOf } from '../savedCluster.mjs';

const VIEW = 'Clusters';

const rowSays = (page, label, pattern) => ui.rowSays(page, VIEW, label, pattern);

export async function resumeSetup(t, { page, context, server }) {
  const practicePid = () =>
    JSON.parse(fs.readFileSync(path.join(storageOf(server.home), 'practice', 'process.json'), 'utf8')).pid;
  const addresses = async (of) => {
    const rows = await ui.treeRows(of, VIEW);
    return rows
      .filter(({ label }) => /^deis-\d$/.test(label))
      .map(({ label, description }) => [label, /\d+(\.\d+){3}/.exec(description)?.[0]]);
  };

  t.after(() => ui.destroyCluster(page));

  await t.test('the tree shows the step at which a setup was cancelled', async () => {
    await ui.startCreate(page, /^[a-z -]*Practice cloud/);
    await ui.changeAnswer(page, 'Domain');
    await ui.pick(page, 'DNS records at DigitalOcean…');
    await ui.pick(page, 'practice.example');
    await page.getByText('Apps get subdomains of this name').waitFor();
    await ui.answer(page, 'apps.practice.example');
    await ui.acceptDefault(page, ui.ANSWERS);
    await ui.question(page, 'Create 5 simulated droplets? Free');
    await ui.pick(page, 'Create Cluster with Closed Ports');
    await rowSays(page, 'Setup', /([5-9]|1\d) of \d+ steps done/); // The droplets are there, the platform is not.
    await ui.notificationButton(page, 'Creating deis', 'Cancel');

    await ui.notification(page, 'Resume the setup or destroy the cluster.');
    await rowSays(page, ui.CLUSTER, 'setup stopped · practice');
    await rowSays(page, 'Setup stopped at', 'run Resume Setup to continue');
    const stopped = page.getByRole('treeitem').filter({ hasText: 'stopped here' });
    await stopped.waitFor();
    const label = await stopped.locator('.label-name').innerText();
    await rowSays(page, 'Setup stopped at', `"${label}"`);
  });

  await t.test('Resume Setup finishes the setup with the existing droplets', async () => {
    const known = (await addresses(page)).map(([name]) => name);
    const cluster = page.getByRole('tree', { name: VIEW }).getByRole('treeitem').first();
    await ui.chooseFromContextMenu(page, cluster, 'Resume Setup');
    await ui.notification(page, 'is up', ui.LONG_WORK_MS);
    await rowSays(page, ui.CLUSTER, 'healthy · 2 may fail');
    await rowSays(page, 'Nodes', '5 of 5 ready');
    await rowSays(page, 'Platform', '41 of 41 running');

    assert.equal(known.length, 5, 'the droplets existed when the setup was cancelled');
    assert.deepEqual(
      (await addresses(page)).map(([name]) => name),
      known,
    );
  });

  await t.test('Open Router Ports asks, opens the ports, and Check DNS then reaches every router', async () => {
    await ui.runWithoutNotifications(page, 'Deis: Open Router Ports');
    assert.match(await ui.answerDialog(page, 'Open Ports'), /Open ports 80, 443 and 2222/);
    await ui.notification(page, 'Ports 80, 443 and 2222');
    await ui.retry(page, 'Check DNS does not reach every router', async () => {
      await ui.runWithoutNotifications(page, 'Deis: Check DNS');
      const verdict = await ui.notification(page, 'deis.apps.practice.example');
      assert.match(await verdict.innerText(), /and the names of all apps point to 5 routers, and all answer/);
    });
  });

  await t.test('a second window shows the same cluster and uses the same practice cloud', async () => {
    const pid = practicePid();
    const second = await context.newPage();
    await second.goto(page.url());
    await second.locator('.activitybar').getByRole('tab', { name: 'Deis' }).waitFor();
    await ui.openContainer(second, 'Deis');
    await rowSays(second, ui.CLUSTER, 'healthy · 2 may fail');
    await rowSays(second, 'Nodes', '5 of 5 ready');

    await ui.retry(second, 'The windows show different nodes', async () =>
      assert.deepEqual(await addresses(second), await addresses(page)),
    );
    assert.equal(practicePid(), pid);
    await second.close();
    await ui.runCommand(page, 'Deis: Refresh');
    await rowSays(page, 'Nodes', '5 of 5 ready');
    assert.equal(practicePid(), pid, 'the practice cloud keeps running after the second window is closed');
  });
}

/** What the stories in this folder share: a window that creates a cluster on the rig's Docker, and the end of that cluster. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { launch } from '../../../scripts/serve/window.mjs';
import { ROOT } from '../../../scripts/shared/root.mjs';
import * as ui from '../../ui/recipes.mjs';

export const PICTURES = path.join(ROOT, 'test-results/screenshots');

export const docker = (...args) =>
  execFileSync('docker', args, { encoding: 'utf8' }).split('\n').filter(Boolean).sort();
const inventory = () => [docker('ps', '-aq'), docker('volume', 'ls', '-q'), docker('network', 'ls', '-q')];

/** A new folder that is removed with the rig. */
export function makeHome() {
  if (process.env.DEIS_TEST_CLUSTER === undefined) throw new Error('Start this test with npm run test:cluster.');
  return fs.mkdtempSync(path.join(JSON.parse(process.env.DEIS_TEST_CLUSTER).folder, 'window-'));
}

/** Opens a window at the Clusters view, until `story` ends. The names of its screenshots begin with `name`. */
export async function openLocalWindow(story, name, options) {
  const atStart = inventory();
  const ownContainers = (label) =>
    docker('ps', '-aq', `--filter=label=${label}`).filter((id) => !atStart[0].includes(id));
  // A failed step leaves the cluster running, which would slow down the other test files.
  story.after(() => {
    const left = ownContainers('deis.cluster');
    if (left.length > 0) docker('rm', '--force', '--volumes', ...left);
  });
  const window = await launch({
    // The login shell would set another PATH, with another docker command than the rig's.
    flags: ['--force-disable-user-env'],
    settings: { 'workbench.colorTheme': 'Default Dark Modern' },
    viewport: { width: 1360, height: 900 },
    ...options,
  });
  const { page } = window;
  const picture = (of) => page.screenshot({ path: path.join(PICTURES, `${name}-${of}.png`), animations: 'disabled' });
  story.after(async () => {
    if (story.hasFailed) await picture('failed').catch(() => undefined);
    await window.close();
  });
  await ui.openContainer(page, 'Deis');

  return {
    ...window,
    picture,
    listNodes: () => ownContainers('deis.node'),
    /** Destroys the cluster, which must have the guestbook's database. Gives the notification that says so. */
    async destroyCluster(nodes) {
      await ui.runWithoutNotifications(page, 'Deis: Destroy Cluster');
      const question = page.locator('.quick-input-widget');
      await question.getByText(new RegExp(`database of guestbook .*${nodes} containers and all their data`)).waitFor();
      const title = await question.locator('.quick-input-title').innerText();
      await ui.answer(page, title.replace('Destroy Cluster ', '').trim());
      const done = await ui.notification(page, 'Its containers, volumes and network are removed');
      await picture('destroyed');
      assert.deepEqual(inventory(), atStart);
      return done;
    },
  };
}

/** Answers the questions of a deploy that has no cluster yet, so that it gets three nodes. */
export async function createSmallCluster(page) {
  await ui.pick(page, 'Choose where');
  await ui.pick(page, /This computer, free/);
  await ui.changeAnswer(page, 'Nodes');
  await ui.pick(page, '3 nodes');
  await ui.acceptDefault(page, ui.ANSWERS);
  await ui.question(page, 'Create 3 privileged containers?');
  await ui.pick(page, 'Create Cluster');
}

/**
 * The shortest way from a folder to an app with a database on Docker Swarm, and on to Destroy Cluster, in the newest VS Code.
 * window.test.mjs tells the long story, with the packaged extension.
 */
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { NEWEST } from '../../../scripts/serve/vscode.mjs';
import { ROOT } from '../../../scripts/shared/root.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import {
  confirmPlan,
  copyGuestbook,
  findEntryInPsql,
  findEntryOnPage,
  signGuestbook,
  waitForDatabase,
} from './guestbook.mjs';
import { makeHome, openLocalWindow } from './localWindow.mjs';

const MINUTE = 60_000;
/** The default of five nodes takes too long for a test that is part of every CI run. */
const NODES = 3;

const steps = storySteps();
const { storyStep } = steps;
let window;
let page;

describe('From a folder to an app with a database, through the window', { timeout: 20 * MINUTE }, () => {
  before(async () => {
    const folder = path.join(makeHome(), 'guestbook');
    copyGuestbook(folder);
    window = await openLocalWindow(steps, 'story', { ...NEWEST, extension: ROOT, folder });
    ({ page } = window);
  });
  after(() => steps.end());

  storyStep('Deploy This Folder writes a Dockerfile and creates a cluster on this computer', async () => {
    await page.getByRole('button', { name: 'Deploy This Folder' }).click();
    await confirmPlan(page, window.picture);
    await ui.question(page, 'Create a cluster for guestbook?');
    await ui.pick(page, 'Choose where');
    await ui.question(page, ui.WHERE);
    await ui.pick(page, /This computer, free/);
    await ui.changeAnswer(page, 'Nodes');
    await ui.pick(page, `${NODES} nodes`);
    await ui.acceptDefault(page, ui.ANSWERS);
    await ui.question(page, `Create ${NODES} privileged containers? Free`);
    await ui.pick(page, 'Create Cluster');
    await ui.rowSays(page, 'Clusters', ui.CLUSTER, 'healthy · 1 may fail', 6 * MINUTE);
  });

  storyStep('the app gets its database, and every node gets a copy', () => waitForDatabase(page, NODES));

  storyStep('the app stores what its form sends, and shows it after a reload', async () => {
    await signGuestbook(page);
    await findEntryOnPage(page);
  });

  storyStep("Open psql in the menu of the database's row finds the entry", () => findEntryInPsql(page));

  storyStep('Destroy Cluster warns about the database, and removes all of the cluster', async () => {
    await window.destroyCluster(NODES);
    await page.getByRole('button', { name: 'Deploy This Folder' }).waitFor();
  });
});

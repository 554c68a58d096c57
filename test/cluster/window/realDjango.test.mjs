/** A Django app goes from its folder to a page that reads PostgreSQL, by mouse, on a replica of Python's image and with real packages. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { after, before, describe } from 'node:test';
import { ROOT } from '../../../scripts/shared/root.mjs';
import { importTypeScript } from '../../importTypeScript.mjs';
import { saveWindow } from '../../ui/guidePictures.mjs';
import * as ui from '../../ui/recipes.mjs';
import { storySteps } from '../../ui/storySteps.mjs';
import { copyGuestbook, findEntryOnPage, signGuestbook, waitForDatabase } from './guestbook.mjs';
import { createSmallCluster, makeHome, openLocalWindow } from './localWindow.mjs';

const { openRegistries } = await importTypeScript('test/cluster/rig/registries.ts');
const { publishReplica } = await importTypeScript('test/cluster/rig/replicas.ts');

const MINUTE = 60_000;
const FOR_WINDOWS = 'pywin32==308';

describe('A Django app with real packages', { timeout: 30 * MINUTE }, () => {
  const steps = storySteps();
  let window;
  let requirements;
  let failure;

  before(async () => {
    for (const undo of await Promise.all([openRegistries(), publishReplica('python:3.13-slim')])) steps.after(undo);
    const folder = path.join(makeHome(), 'guestbook');
    copyGuestbook(folder);
    requirements = path.join(folder, 'requirements.txt');
    fs.appendFileSync(requirements, FOR_WINDOWS);
    window = await openLocalWindow(steps, 'real-django', { extension: ROOT, folder });
  });
  after(() => steps.end());

  steps.storyStep('fails with a list from Windows, and the notification says what to do', async () => {
    const { page } = window;
    await page.getByRole('button', { name: 'Deploy This Folder' }).click();
    await ui.question(page, 'with this plan?');
    await ui.pick(page, ui.DEPLOY);
    await createSmallCluster(page);
    failure = await ui.notification(page, 'The build failed', 15 * MINUTE);
    await saveWindow(window, 'real-django-error');
    assert.match(await failure.innerText(), /pywin32 exists only for Windows.*sys_platform == "win32"/s);
  });

  steps.storyStep('reads the database after that advice is followed', async () => {
    fs.appendFileSync(requirements, '; sys_platform == "win32"\n');
    await failure.getByRole('button', { name: 'Deploy Again' }).click();
    await waitForDatabase(window.page, 3);
    await signGuestbook(window.page);
    await saveWindow(window, 'real-django');
    await findEntryOnPage(window.page);
  });
});

/** Installs the .vsix, as a user does with "Install from VSIX…", and looks at the extension's page. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { listArchive } from '../../scripts/build/package.mjs';
import { OPEN_GUIDE } from '../../scripts/serve/vscode.mjs';
import { launch } from '../../scripts/serve/window.mjs';
import { copyCheckout } from './checkout.mjs';
import * as ui from './recipes.mjs';

const STAGES = ['create', 'look', 'terminal', 'deploy', 'powerOff', 'thirdOff', 'repair', 'split', 'drill', 'destroy'];
const IN_USE = ['dist/engine.js', 'dist/practice/cp-EARLIER.mjs'];

describe('The packaged extension', { timeout: 900_000 }, () => {
  let folder;
  let window;
  let page;
  before(async () => {
    folder = fs.mkdtempSync(path.join(os.tmpdir(), 'deis-package-'));
    copyCheckout(folder);
    fs.mkdirSync(path.join(folder, 'dist/practice'), { recursive: true });
    for (const file of IN_USE) fs.writeFileSync(path.join(folder, file), 'in use');
    execFileSync(process.execPath, ['scripts/build/package.mjs'], { cwd: folder });
    const vsix = path.join(folder, 'deis-cheap-cluster.vsix');
    window = await launch({ vsix, viewport: { width: 1600, height: 900 }, settings: { [OPEN_GUIDE]: true } });
    ({ page } = window);
  });
  after(async () => {
    await window?.close();
    fs.rmSync(folder, { recursive: true, force: true });
  });

  it('Packaging neither changes nor ships the files that a running npm start uses', async () => {
    for (const file of IN_USE) assert.equal(fs.readFileSync(path.join(folder, file), 'utf8'), 'in use');
    const shipped = [...(await listArchive(path.join(folder, 'deis-cheap-cluster.vsix'))).files.keys()].join();
    assert.match(shipped, /dist\/practice\/cp-/);
    assert.doesNotMatch(shipped, /EARLIER/);
  });

  it('The packaged extension shows the Clusters view with its Create button, and the guide beside it', async () => {
    await page.locator('.part.sidebar .monaco-text-button', { hasText: 'Create Cheap Cluster' }).waitFor();
    await page.getByRole('tab', { name: 'Walkthrough: Deis: Cheap Cluster' }).waitFor();
  });

  /** Returns the picture of the step when it has loaded. `file`: the end of its name. */
  const openStep = (step, file) =>
    ui.retry(page, `The step "${step}" does not show ${file}`, async (timeout) => {
      // Escape, which closes a palette that is slow, also leaves the guide.
      if (await page.getByRole('tab', { name: 'Welcome' }).isVisible())
        await ui.runCommand(page, 'Deis: Open the Guide');
      await page.locator(`.getting-started-step[data-step-id$="#${step}"] .step-title`).click({ timeout });
      const picture = page.locator(`.getting-started-media img[srcset*="${file}"]`);
      await picture.evaluate((image) => image.decode(), undefined, { timeout });
      return picture;
    });

  for (const [theme, pictures] of Object.entries({
    light: 'light',
    contrast: 'contrast',
    contrastLight: 'light',
    dark: 'dark',
  })) {
    it(`In the theme "${ui.THEMES[theme][0]}", each stage of the guide shows its ${pictures} picture`, async () => {
      // The first step is a webview, which takes the focus from the palette when it has loaded.
      await openStep('look', '.png');
      await ui.setTheme(page, theme);
      for (const stage of STAGES) {
        const picture = await openStep(stage, `${stage}-${pictures}.png`);
        assert.match(await picture.getAttribute('alt'), /\w+ \w+/);
      }
    });
  }

  it('The packaged extension has a page with its picture, whose links lead to the pages of the manual', async () => {
    await ui.openContainer(page, 'Extensions');
    await page.locator('.extensions-list').getByText('Deis: Cheap Cluster').first().click();
    const text = ui.webview(page);
    const picture = text.getByRole('img', { name: 'The tree shows five droplets' });
    await picture.waitFor();
    assert.ok(await picture.evaluate(async (image) => (await image.decode(), image.naturalWidth > 0)));
    await text.getByRole('link', { name: 'Lost nodes', exact: true }).first().click();
    await text.getByRole('heading', { name: 'Lost nodes and recovery', exact: true }).evaluate(
      (heading) =>
        new Promise((resolve) => {
          const look = () =>
            heading.getBoundingClientRect().top < window.innerHeight ? resolve() : window.requestAnimationFrame(look);
          look();
        }),
    );
  });
});

import assert from 'node:assert/strict';
import { importTypeScript } from '../../../importTypeScript.mjs';
import { keepsPictures, shipPicture, shipWindow } from '../../../ui/guidePictures.mjs';
import * as ui from '../../../ui/recipes.mjs';
import { MINUTE } from '../userWindow.mjs';
import { ensureAlerts } from './alerts.mjs';
import { openGuestbook, readEntries, sign } from './guestbook.mjs';

const { eventually } = await importTypeScript('test/cluster/rig/eventually.ts');

/** The README's picture, in pixels. */
const EDITOR = 1120;
const BROWSER = 400;
const HEIGHT = 740;
const ADDRESS_BAR = 35;

/** Puts the screenshots of the editor and the browser side by side. */
async function shipSideBySide(window, shots, address) {
  const [editor, browser] = shots.map((shot) => `<img src="data:image/png;base64,${shot.toString('base64')}">`);
  const sheet = await window.openTab('about:blank');
  await sheet.setViewportSize({ width: EDITOR + 4 + BROWSER, height: HEIGHT });
  await sheet.setContent(`<body style="margin:0; display:flex; gap:4px; overflow:hidden; background:#555">${editor}
    <div style="font:13px/${ADDRESS_BAR}px sans-serif; text-align:center; color:#ccc; background:#181818">
    <div>${new URL(address).host}</div>${browser}</div>`);
  shipPicture('drill', await sheet.screenshot());
  await sheet.close();
}

/** The drill powers the nodes on soon after all processes have moved, so the last picture before that is kept. */
async function shipOutage(window, tab) {
  const shows = (text) => window.row(text).isVisible();
  await window.page.mouse.move(0, 0);
  let best;
  for (let hasMoved = false; !hasMoved;) {
    hasMoved = (await shows(/^guestbook.*3 of 3 running/)) && (await shows('3 of 5 copies'));
    const shots = await Promise.all([window.page, tab].map((each) => each.screenshot({ animations: 'disabled' })));
    if (!(await shows('3 of 5 ready'))) break;
    best = shots;
  }
  if (best !== undefined) await shipSideBySide(window, best, tab.url());
}

export const drill = {
  title: 'the entries outlast a fault drill with two nodes, whose report shows the gap in the writes',
  async run(window) {
    const { page } = window;
    const { address } = await openGuestbook(window);
    const messages = await ensureAlerts(window);
    const tab = await window.openTab(address);
    const entries = await readEntries(tab);
    await tab.emulateMedia({ colorScheme: 'dark' });
    await tab.setViewportSize({ width: BROWSER, height: HEIGHT - ADDRESS_BAR });
    await page.setViewportSize({ width: EDITOR, height: HEIGHT });

    await window.rowSays(ui.CLUSTER, '2 may fail', 3 * MINUTE);
    await window.run('Show Quorum');
    await window.readDocument(/5 of 5 up/);
    await window.run('Run Fault Drill…');
    await ui.pick(page, 'The two most important nodes');
    await ui.answerDialog(page, /^Run (Fault Drill|Anyway)$/); // A node may have answered late.
    await window.rowSays('Nodes', '3 of 5 ready', 3 * MINUTE);
    await window.rowSays('Databases', '3 of 5 copies', 3 * MINUTE);
    await eventually(async () => assert.deepEqual(await readEntries(tab), entries));
    if (keepsPictures) await shipOutage(window, tab);

    await window.notified(/The fault drill on deis has finished/, 10 * MINUTE);
    await ui.runWithoutNotifications(page, 'View: Toggle Primary Side Bar Visibility');
    const report = await window.readDocument('What moved');
    await shipWindow(page, 'report', { x: 48, y: 35, height: HEIGHT - 57 });
    const image = await ui
      .webview(page)
      .getByRole('img', { name: /^Timeline/ })
      .getAttribute('src');
    await window.saveInAllThemes('report');
    assert.match(
      report,
      /took no writes for \d+ seconds (in \d+ separate gaps, )?and lost 0 of \d+ rows[^]*database primary/,
    );
    assert.match(Buffer.from(image.split(',')[1], 'base64').toString(), />Writes to the database<.*>failed for \d+ s</);

    await sign(tab, 'After the drill');
    // The nodes share this computer's disk, which may really be nearly full.
    const alarms = messages().filter(({ status, kind }) => status !== 'test' && kind !== 'disk');
    assert.deepEqual(alarms, []);
  },
};

/** The dashboard in a real VS Code window, with 30 days of a cluster whose droplets no longer answer. */
import assert from 'node:assert/strict';
import * as ui from '../recipes.mjs';

/** The name of an app in the history. */
export const MARKUP = '</script><img src=x onerror=alert(1)>';

export async function readDashboard(t, { page }) {
  const dashboard = () => ui.webview(page);

  await ui.runCommand(page, 'Deis: Show Dashboard');

  await t.test('The dashboard shows the nodes over time and the availability of each router and app', async () => {
    await dashboard().getByLabel('30 days').check();
    assert.equal(await dashboard().locator('.uplot').count(), 4);
    await dashboard()
      .getByRole('img', { name: /^Disk of 5 nodes\. .*deis-3: .*highest \d\d%/ })
      .waitFor();
    const shop = dashboard().getByRole('row', { name: /^App shop 100%/ });
    await shop.waitFor();
    const router = dashboard().getByRole('row', { name: /^Router 3 \d\d\.\d\d%/ });
    await router.getByRole('img', { name: /^\d+ outages?$/ }).waitFor();
    await dashboard().getByText('Measuring needs an open VS Code').waitFor();
  });

  await t.test('The dashboard names the node that is closest to a limit once, with a remedy', async () => {
    await dashboard().getByText('The node closest to a limit is deis-3: disk').waitFor();
    assert.equal(await dashboard().getByRole('button', { name: 'Open SSH Terminal' }).count(), 1);
  });

  await t.test('The dashboard shows text from users and nodes as text', async () => {
    await dashboard().getByText(MARKUP).waitFor();
    assert.equal(await dashboard().locator('img').count(), 0);
  });

  await t.test('The dashboard shows the values of any time by keyboard', async () => {
    await dashboard().getByLabel('Values at').focus();
    await page.keyboard.press('Home');
    await dashboard()
      .getByText(/^(Values|Not measured), \d+ \w+, \d\d:\d\d$/) // At night, nothing is measured.
      .waitFor();
    await page.keyboard.press('End');
    await dashboard()
      .getByText(/^Last values, /)
      .waitFor();
  });

  await t.test('The dashboard has a button that asks where to export the history', async () => {
    await dashboard().getByRole('button', { name: 'Export as CSV…' }).click();
    await ui.question(page, 'Export History');
    await page.locator('.quick-input-box input').press('Escape');
  });

  for (const theme of Object.keys(ui.THEMES)) {
    await t.test(`The dashboard has no accessibility violations in the theme "${ui.THEMES[theme][0]}"`, async () => {
      await ui.setTheme(page, theme);
      assert.deepEqual(await ui.accessibilityViolations(page), []);
    });
  }

  await t.test(
    'The dashboard keeps the time shown and the hidden nodes while its tab is hidden and after a reload',
    async () => {
      await dashboard().getByRole('checkbox', { name: 'deis-2' }).uncheck();
      await ui.reloadWindow(page);
      await dashboard().getByRole('checkbox', { name: 'deis-2', checked: false }).waitFor();
      assert.ok(await dashboard().getByLabel('30 days').isChecked());
    },
  );
}

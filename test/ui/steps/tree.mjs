/** What the tree shows in a narrow sidebar, and its colours in every theme. */
import assert from 'node:assert/strict';
import * as ui from '../recipes.mjs';

const VIEW = 'Clusters';

/** In every list and tree, whatever an extension puts there. For example, it has no space between label and description. */
const RULES_THAT_VSCODE_BREAKS = [
  'aria-allowed-attr',
  'aria-progressbar-name',
  'aria-prohibited-attr',
  'label-content-name-mismatch',
];

/** Drags the edge of the sidebar. */
async function resizeSidebar(page, width) {
  const sidebar = await page.locator('.part.sidebar').boundingBox();
  const y = sidebar.y + sidebar.height / 2;
  await page.mouse.move(sidebar.x + sidebar.width, y);
  await page.mouse.down();
  await page.mouse.move(sidebar.x + width, y, { steps: 5 });
  await page.mouse.up();
}

/** Runs in the page. The text of a row's description up to where the row ends. */
function visibleText(row) {
  const text = document
    .createTreeWalker(row.querySelector('.label-description'), window.NodeFilter.SHOW_TEXT)
    .nextNode();
  const end = row.querySelector('.monaco-icon-label').getBoundingClientRect().right;
  const range = document.createRange();
  const isVisible = (_, i) => {
    range.setStart(text, i);
    range.setEnd(text, i + 1);
    return range.getBoundingClientRect().right <= end;
  };
  return [...text.data].filter(isVisible).join('');
}

/** Runs in the page. The lowest contrast of icons and texts in a tree, with the text of its row. */
function lowestContrast(tree) {
  const parse = (color) => (color.match(/[\d.]+/g) ?? [0, 0, 0, 0]).map(Number);
  const over = ([r, g, b, alpha = 1], below) => [r, g, b].map((part, i) => part * alpha + below[i] * (1 - alpha));
  const background = (element) => {
    if (element === null) return [255, 255, 255];
    const color = parse(window.getComputedStyle(element).backgroundColor);
    return color[3] === 0 ? background(element.parentElement) : over(color, background(element.parentElement));
  };
  const opacity = (element) =>
    element === tree ? 1 : Number(window.getComputedStyle(element).opacity) * opacity(element.parentElement);
  const luminance = (color) =>
    color
      .map((part) => part / 255)
      .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4))
      .reduce((sum, part, i) => sum + part * [0.2126, 0.7152, 0.0722][i], 0);
  const parts = tree.querySelectorAll('.custom-view-tree-node-item-icon, .label-name, .label-description');
  return [...parts]
    .map((part) => {
      const below = background(part);
      const [r, g, b, alpha = 1] = parse(window.getComputedStyle(part).color);
      const [dark, light] = [luminance(below), luminance(over([r, g, b, alpha * opacity(part)], below))].sort(
        (x, y) => x - y,
      );
      return {
        contrast: (light + 0.05) / (dark + 0.05),
        of: `${part.className}: ${part.closest('[role=treeitem]').textContent}`,
      };
    })
    .reduce((lowest, each) => (each.contrast < lowest.contrast ? each : lowest));
}

export async function readTree(t, { page }) {
  const row = (label) => ui.treeRow(page, VIEW, label);
  const rowSays = (label, pattern) => ui.rowSays(page, VIEW, label, pattern, 240_000);

  const widget = () => page.locator('.quick-input-widget');
  const menuItems = () => page.locator('.monaco-menu').getByRole('menuitem');

  const ownViolations = async () =>
    (await ui.accessibilityViolations(page, '.quick-input-widget, .part.sidebar')).filter(
      ({ rule }) => !RULES_THAT_VSCODE_BREAKS.includes(rule),
    );

  /** The rows whose end is cut off. */
  const cutRows = () =>
    page
      .getByRole('tree', { name: VIEW })
      .locator('.monaco-icon-label-container')
      .evaluateAll((all) => all.filter((text) => text.scrollWidth > text.clientWidth).map((text) => text.textContent));

  await t.test('every row of a healthy cluster fits the default sidebar', async () => {
    await rowSays('Security', 'no problems');
    await rowSays('Deploy your first app', /./);

    assert.deepEqual(await cutRows(), []);
  });

  await t.test('the menu of the cluster is short, and the wizard asks one question before its list', async () => {
    await ui.setTheme(page, 'dark');
    await ui.openContextMenu(page, row(ui.CLUSTER));
    const entries = await menuItems().allInnerTexts();
    assert.ok(entries.length <= 10 && entries[0] === 'Deploy App…', entries.join(', '));
    await page.getByRole('menuitem', { name: 'Manage' }).hover();
    await page.getByRole('menuitem', { name: 'Repair Cluster' }).waitFor();
    await page.keyboard.press('Escape');
    await page.keyboard.press('Escape');

    await ui.runCommand(page, 'Deis: Create Cheap Cluster');
    await ui.question(page, ui.WHERE);
    await ui.acceptDefault(page, ui.WHERE);
    await ui.question(page, '"deis2" on CoreOS');
    assert.deepEqual(await ownViolations(), []);
    await widget().locator('input[type=text]').press('Escape');
  });

  await t.test(
    'a narrow sidebar shows how many nodes are up and which one leads, a wider one how many more may fail',
    async () => {
      await rowSays(ui.CLUSTER, 'healthy · 2 may fail');
      await ui.runCommand(page, 'Deis: Power off node');
      await ui.question(page, 'Which node');
      await ui.pick(page, 'deis-5');
      await ui.answerDialog(page, 'Power Off');
      await rowSays(ui.CLUSTER, '4 of 5 up · 1 more may fail');
      await page.locator('.statusbar').filter({ hasText: '4 of 5 up · 1 more may fail' }).waitFor();
      await page
        .locator('.activitybar')
        .getByRole('tab', { name: /^Deis - \d+ problems?: deis-5: powered off/ })
        .waitFor();
      assert.deepEqual(await cutRows(), [], 'every row of a degraded cluster fits the default sidebar');
      await resizeSidebar(page, 250);

      assert.match(await row('1 more may fail').evaluate(visibleText), /^4 of 5 up/);
      assert.match(await row('leader').evaluate(visibleText), /^leader · /);
      await resizeSidebar(page, 400);
      assert.match(await row('1 more may fail').evaluate(visibleText), /^4 of 5 up · 1 more may fail/);
    },
  );

  for (const [theme, [name]] of Object.entries(ui.THEMES)) {
    await t.test(`icons and texts reach a contrast of 3:1 in the theme "${name}"`, async () => {
      await ui.setTheme(page, theme);
      const lowest = await page.getByRole('tree', { name: VIEW }).evaluate(lowestContrast);
      assert.ok(lowest.contrast >= 3, JSON.stringify(lowest));
    });
  }

  await t.test('the node returns with Power on node', async () => {
    await resizeSidebar(page, 300);
    await ui.runCommand(page, 'Deis: Power on node');
    await ui.question(page, 'Which node');
    await ui.pick(page, 'deis-5');
    await rowSays('Nodes', '5 of 5 ready');
  });
}

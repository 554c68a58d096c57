/**
 * How soon the dashboard shows its charts, with 30 days of five nodes: from the moment at which VS Code begins to load the page's own
 * files. What VS Code needs before that to open any webview is not ours, and is noted.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { buildExtension } from '../../scripts/build/build.mjs';
import { launch } from '../../scripts/serve/window.mjs';
import { runCommand } from '../ui/recipes.mjs';
import { writeSavedCluster } from '../ui/savedCluster.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';

const OPENINGS = 10;
const ID = 'deis-bench';

/** Opens the dashboard and returns the times of its page, in milliseconds since VS Code created it. */
async function open(page) {
  await runCommand(page, 'View: Close All Editors');
  await runCommand(page, 'Deis: Show Dashboard');
  const frame = page.frameLocator('iframe.webview.ready').frameLocator('#active-frame');
  await frame.locator('.uplot').first().waitFor();
  return await frame.locator('body').evaluate(async () => {
    while (performance.getEntriesByName('painted').length === 0)
      await new Promise((resolve) => setTimeout(resolve, 20));
    const files = performance
      .getEntriesByType('resource')
      .filter(({ name }) => name.includes('/dist/pages/dashboard.'));
    return {
      begun: Math.min(...files.map(({ startTime }) => startTime)),
      painted: performance.getEntriesByName('painted')[0].startTime,
    };
  });
}

const median = (numbers) => numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)];

export async function measure() {
  await buildExtension();
  const home = mkdtempSync(path.join(os.tmpdir(), 'deis-dashboard-'));
  let vscode;
  try {
    await writeSavedCluster(home, ID);
    vscode = await launch({ extension: ROOT, home });
    await vscode.page.locator('.statusbar').getByText(ID).waitFor();
    const times = [];
    for (let i = 0; i < OPENINGS; i += 1) times.push(await open(vscode.page));
    const own = times.map(({ begun, painted }) => Math.round(painted - begun));
    const before = Math.round(median(times.map(({ begun }) => begun)));
    const note = `${own.join(' ')}; load ${os.loadavg()[0].toFixed(1)}; VS Code's own part ${before} ms`;
    return [{ name: 'dashboard: first paint of 30 days, median', value: median(own), unit: 'ms', limit: 300, note }];
  } finally {
    await vscode?.close();
    rmSync(home, { recursive: true, force: true, maxRetries: 50, retryDelay: 100 });
  }
}

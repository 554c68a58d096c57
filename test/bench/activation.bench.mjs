/**
 * How long loading and activating the extension keeps VS Code's extension host from other work, in a window that is idle.
 *
 * On Linux the time that the host waited for a processor is taken off: on a busy machine it is most of VS Code's own figure
 * ("Developer: Show Running Extensions"). The note has both.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { buildExtension } from '../../scripts/build/build.mjs';
import { launch } from '../../scripts/serve/window.mjs';
import { notification } from '../ui/recipes.mjs';
import { ROOT } from '../../scripts/shared/root.mjs';

const WINDOWS = 10;

/** In place of dist/extension.js. The second number of schedstat is how long the thread waited for a processor, in nanoseconds. */
const TIMED = `
const { readFileSync } = require('node:fs');
const waitedMs = () => {
  try {
    return Number(readFileSync('/proc/thread-self/schedstat', 'utf8').split(' ')[1]) / 1e6;
  } catch {
    return 0; // not Linux
  }
};
const times = (globalThis.deisTimes = [0, 0]);
const time = (run) => {
  const [waited, start] = [waitedMs(), performance.now()];
  const result = run();
  const ms = performance.now() - start;
  times[0] += ms - (waitedMs() - waited);
  times[1] += ms;
  return result;
};
const { activate } = time(() => require('./extension.js'));
exports.activate = (context) => time(() => activate(context));`;

/** Activates the extension when no timer has been late for a second, at the latest after 20 seconds, and shows the times. */
const STOPWATCH = `
const vscode = require('vscode');
exports.activate = () => void (async () => {
  const end = performance.now() + 20_000;
  for (let calm = 0; calm < 20 && performance.now() < end; ) {
    const start = performance.now();
    await new Promise((resolve) => setTimeout(resolve, 50));
    calm = performance.now() - start < 60 ? calm + 1 : 0;
  }
  await vscode.extensions.getExtension('deis-cheap-cluster.deis-cheap-cluster').activate();
  vscode.window.showInformationMessage('Times: ' + globalThis.deisTimes.map((ms) => ms.toFixed(1)).join(' '));
})();`;

function writeExtension(folder, manifest, main) {
  mkdirSync(path.join(folder, 'dist'), { recursive: true });
  writeFileSync(path.join(folder, 'package.json'), JSON.stringify({ ...manifest, main: './dist/main.js' }));
  writeFileSync(path.join(folder, 'dist', 'main.js'), main);
  return folder;
}

function makeExtensions(folder) {
  const manifest = JSON.parse(readFileSync(path.join(ROOT, 'package.json'), 'utf8'));
  // Without events, VS Code does not activate it by itself.
  const ours = writeExtension(path.join(folder, 'ours'), { ...manifest, activationEvents: [] }, TIMED);
  for (const name of ['extension.js', 'commands.js'])
    cpSync(path.join(ROOT, 'dist', name), path.join(ours, 'dist', name));
  cpSync(path.join(ROOT, 'media'), path.join(ours, 'media'), { recursive: true });
  const names = { name: 'stopwatch', publisher: 'bench', version: '1.0.0', engines: { vscode: '^1.80.0' } };
  const stopwatch = { ...names, activationEvents: ['onStartupFinished'] };
  return [ours, writeExtension(path.join(folder, 'stopwatch'), stopwatch, STOPWATCH)];
}

const median = (numbers) => numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)];

export async function measure() {
  await buildExtension();
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-activation-'));
  const times = [];
  try {
    const extension = makeExtensions(folder);
    for (let window = 0; window < WINDOWS; window += 1) {
      const vscode = await launch({ extension });
      try {
        const text = await (await notification(vscode.page, 'Times: ')).innerText();
        const [, ran, passed] = /Times: ([\d.]+) ([\d.]+)/.exec(text).map(Number);
        times.push({ ran, passed });
      } finally {
        await vscode.close();
      }
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  const list = (name) => times.map((each) => each[name].toFixed(0)).join(' ');
  const note = `${WINDOWS} windows: ${list('ran')}; with waiting for a processor: ${list('passed')}`;
  return [{ name: 'activation, median', value: median(times.map(({ ran }) => ran)), unit: 'ms', limit: 15, note }];
}

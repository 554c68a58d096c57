#!/usr/bin/env node
/** One step of a test run in a process of its own: `part.mjs PART OPTIONS`. step.mjs starts it, and gets its results. */
import '../shared/dependencies.mjs';
import path from 'node:path';
import { machineSeconds } from '../base/leftovers.mjs';
import { findBrowser, NO_BROWSER } from '../serve/browser.mjs';
import { runToEnd } from '../shared/child.mjs';
import { measure } from '../shared/meter.mjs';
import { addUp, FAILED, skipped } from './results.mjs';
import { stageOf } from './suites.mjs';
import { relativePath, ROOT } from '../shared/root.mjs';
import { checkShellScripts } from './shellCheck.mjs';

const [name, json] = process.argv.slice(2);
const { selection = '', lanes, needs, parts, stage, files, isShort } = JSON.parse(json);
// test/form.ts reads this.
if (isShort) process.env.DEIS_TEST_SHORT = '1';

/** A step names its `stage`, or its `files` for a second try. With neither, it runs the whole part. */
function isWanted(fullPath) {
  const file = relativePath(fullPath);
  return files?.includes(file) ?? (stage === undefined || stageOf(file)?.name === stage);
}

/** One check that passes or fails as a whole. */
async function check(program, ...args) {
  const { value: code, ...time } = await measure((within) => {
    const [first, ...rest] = [...within, process.execPath, path.join(ROOT, 'node_modules', program), ...args];
    return runToEnd(first, rest, { cwd: ROOT });
  });
  const times = [{ name: [path.parse(program).name, ...args].join(' '), ...time }];
  return { ...(code === 0 ? { passed: 1, failed: 0, skipped: 0 } : FAILED), times };
}

async function runNode(kind) {
  const { runNodeTests } = await import('./node.mjs');
  return await runNodeTests(kind, selection, { isWanted, lanes, stage, isBuilt: true });
}

const inWindow = (run) => (findBrowser() === undefined ? skipped(NO_BROWSER) : run());

const PARTS = {
  build: async () => {
    const { buildExtension } = await import('../build/build.mjs');
    await buildExtension();
    return [];
  },
  images: async () => (await import('./cluster.mjs')).prepareClusterTests(needs),
  // It is installed beforehand, because two windows would both install it, and the rig has no network.
  vscode: async () => {
    if (findBrowser() === undefined) return [];
    const { install, NEWEST } = await import('../serve/vscode.mjs');
    if (!process.env.VSCODE_EXECUTABLE) await install({ isWatched: parts.some((part) => part !== 'host') });
    if (needs.includes('newest')) await install(NEWEST);
    return [];
  },
  // The pages of webviews run in a browser, so they have other globals.
  types: async () => {
    const options = ['--noEmit', '--pretty', 'false'];
    const all = await check('typescript/bin/tsc', ...options);
    const page = await check('typescript/bin/tsc', ...options, '-p', 'src/pages');
    return [all, page];
  },
  lint: async () => [
    checkShellScripts(),
    await check('dependency-cruiser/bin/dependency-cruise.mjs', 'src', 'scripts', 'practice/src'),
    await check('knip/bin/knip.js', '--no-progress'),
    await check('eslint/bin/eslint.js', '.', '--max-warnings', '0'),
  ],
  format: () => check('prettier/bin/prettier.cjs', '--check', '--log-level', 'warn', '.'),
  unit: () => runNode('unit'),
  integration: () => runNode('integration'),
  practice: () => runNode('practice'),
  clients: () => runNode('clients'),
  faults: async () => (await import('./faults.mjs')).runFaults({ short: true, isBuilt: true }),
  host: () =>
    inWindow(async () =>
      (await import('./host.mjs')).runHostTests(selection, { isWanted, isBuilt: true, outFolder: stage }),
    ),
  'desktop-host': async () => (await import('./host.mjs')).runDesktopTests(),
  runtimes: async () => (await import('./runtimes.mjs')).runRuntimeTests(selection, { needs, isWanted, isBuilt: true }),
  ui: () => inWindow(() => runNode('ui')),
  base: async () => (await import('./base.mjs')).runBaseTests(files?.[0] ?? selection),
  cluster: async () =>
    (await import('./cluster.mjs')).runClusterTests(selection, { needs, isWanted, lanes, isBuilt: true }),
  kernel: async () => (await import('./kernel.mjs')).runKernelTests(selection, { isBuilt: true }),
  'cluster-faults': async () =>
    (await import('./faults.mjs')).runFaults({ only: ['cluster'], short: true, isBuilt: true }),
};

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1)); // runs the exit handlers
let results;
try {
  results = [await PARTS[name]()].flat();
} catch (error) {
  console.error(error);
  results = [{ ...FAILED, failures: [String(error?.stack ?? error)] }];
}
// What a test has left open must not keep this process.
process.send({ results, machineSeconds: machineSeconds() }, () => process.exit(addUp(results).failed > 0 ? 1 : 0));

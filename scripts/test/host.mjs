/** Runs test/host inside the extension host of a real VS Code. */
import '../shared/dependencies.mjs';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { findMainProgram } from '../serve/desktop.mjs';
import { FAILED } from './results.mjs';
import { ROOT } from '../shared/root.mjs';

/**
 * Resolves with the results (results.mjs). `part` selects tests by name (mocha's grep), `isWanted` files by path; with `isBuilt` the
 * bundles in dist/ are up to date.
 */
export async function runHostTests(
  part = '',
  { isWanted, isBuilt = false, desktop = process.env.VSCODE_EXECUTABLE, outFolder } = {},
) {
  const { buildExtension, buildHostTests } = await import('../build/build.mjs');
  const { runTests } = await import('../serve/window.mjs');
  if (!isBuilt) await buildExtension();
  const suite = await buildHostTests(isWanted, outFolder);
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'deis-host-'));
  const count = path.join(folder, 'count.json');
  try {
    const code = await runTests({
      extension: ROOT,
      tests: suite,
      timeLimit: 1200,
      env: { DEIS_TEST_COUNT: count, ...(part === '' ? {} : { TEST_GREP: part }) },
      desktop,
    });
    // A window that hangs or dies reports nothing, so the failure belongs to all files.
    if (!fs.existsSync(count)) return [{ ...FAILED, files: testFiles(path.dirname(suite)) }];
    const results = JSON.parse(fs.readFileSync(count, 'utf8'));
    if (results.length === 0) console.error(`No test of host has "${part}" in its name.`);
    const isUnexplained = results.length === 0 || (code !== 0 && results.every(({ failed }) => failed === 0));
    return isUnexplained ? [...results, FAILED] : results;
  } finally {
    fs.rmSync(folder, { recursive: true, force: true });
  }
}

/** Creates, uses and destroys a cluster in a desktop VS Code. Debian has none, so CI may skip this too. */
export async function runDesktopTests() {
  const desktop = process.env.VSCODE_EXECUTABLE || findMainProgram(process.env);
  if (desktop === undefined) {
    const reason = 'no desktop VS Code was found. With VSCODE_EXECUTABLE=stable, one is downloaded.';
    return { passed: 0, failed: 0, skipped: 1, skips: [{ reason }] };
  }
  const isWanted = (file) => path.basename(file) === 'cluster.test.ts';
  const results = await runHostTests('', { isWanted, isBuilt: true, desktop, outFolder: 'desktop' });
  // A second try of the file would run in the browser, and hide the failure.
  return results.map((result) => ({ ...result, files: undefined }));
}

const testFiles = (bundles) =>
  fs
    .readdirSync(bundles)
    .flatMap((name) => (name.endsWith('.test.js') ? `test/host/${name.replace(/js$/, 'ts')}` : []));

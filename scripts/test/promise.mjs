#!/usr/bin/env node
/**
 * Records what the last release does in the cases of test/unit/promise. It runs that release's own source, from git's history.
 *   promise.mjs                    the cases that have no record
 *   promise.mjs TEXT…              also those with one of these texts in their name
 *   promise.mjs --release=COMMIT   makes that commit the last release: records every case, and empties the list of corrected results
 */
import '../shared/dependencies.mjs';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { runToEnd } from '../shared/child.mjs';
import { ROOT } from '../shared/root.mjs';

const CASES = 'test/unit/promise';
const FIXTURES = path.join(ROOT, 'test/fixtures/promise');
const RELEASE_FILE = path.join(FIXTURES, 'release.json');
const OPTION = '--release=';

const git = (...words) => execFileSync('git', words, { cwd: ROOT, encoding: 'utf8' }).trim();

/** The cases are today's. The product and its fakes are the release's. */
async function bundleRecorder(commit, folder) {
  const [tree, archive, bundle] = ['tree', 'tree.tar', 'record.mjs'].map((name) => path.join(folder, name));
  git('archive', '--prefix=tree/', `--output=${archive}`, commit);
  execFileSync('tar', ['-xf', archive, '-C', folder]);
  fs.symlinkSync(path.join(ROOT, 'node_modules'), path.join(folder, 'node_modules'));
  fs.rmSync(path.join(tree, CASES), { recursive: true, force: true });
  fs.cpSync(path.join(ROOT, CASES), path.join(tree, CASES), { recursive: true });
  const { buildModule } = await import(pathToFileURL(path.join(tree, 'scripts/build/build.mjs')).href);
  await buildModule(`${CASES}/record.ts`, bundle);
  return bundle;
}

function beginRelease(commit) {
  const { version } = JSON.parse(git('show', `${commit}:package.json`));
  const release = { version, commit: git('rev-parse', '--short=8', `${commit}^{commit}`) };
  for (const name of ['records', 'states', 'corrected'])
    fs.rmSync(path.join(FIXTURES, name), { recursive: true, force: true });
  fs.writeFileSync(RELEASE_FILE, `${JSON.stringify(release, undefined, 2)}\n`);
}

const given = process.argv.slice(2);
const newRelease = given.find((word) => word.startsWith(OPTION))?.slice(OPTION.length);
const commit = newRelease ?? JSON.parse(fs.readFileSync(RELEASE_FILE, 'utf8')).commit;
const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'deis-promise-'));
try {
  const bundle = await bundleRecorder(commit, folder);
  if (newRelease !== undefined) beginRelease(newRelease);
  const words = [
    `--import=${pathToFileURL(path.join(ROOT, 'test/loopbackOnly.mjs')).href}`,
    '--min-semi-space-size=32',
    '--test-reporter=spec',
    bundle,
    ...given.filter((word) => !word.startsWith(OPTION)),
  ];
  // With a home of its own, the user's settings of git can't change a result.
  process.exitCode = await runToEnd(process.execPath, words, { cwd: ROOT, env: { ...process.env, HOME: folder } });
} finally {
  fs.rmSync(folder, { recursive: true, force: true });
}

#!/usr/bin/env node
/**
 * Runs tests with Node's own runner: `node scripts/test/node.mjs unit|integration|practice|clients|ui [part of a path]`.
 * Integration tests run on fakes, or run the shipped bundles in child processes. UI tests drive a real VS Code in Chromium.
 */
import '../shared/dependencies.mjs';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { machineSeconds } from '../base/leftovers.mjs';
import { runToEnd } from '../shared/child.mjs';
import { globSync } from '../shared/files.mjs';
import { measure } from '../shared/meter.mjs';
import { addUp, FAILED, inLanes } from './results.mjs';
import { isOnFakes, turnOf } from './suites.mjs';
import { ROOT, relativePath } from '../shared/root.mjs';

// Only now are its packages installed.
const { buildExtension, buildShards, buildTests } = await import('../build/build.mjs');

/** How many processes the tests on fakes share. They also wait for the disk, and the processes end at different times. */
const SHARDS = 4;

/**
 * Resolves with the results (results.mjs). `within` is a command that starts the runner, `env` what it finds in its environment,
 * `isWanted` selects files by path, `lanes` is how many files run at once; with `isBuilt` the bundles in dist/ are up to date. Runs at the
 * same time need a `stage` each, which names their bundles.
 */
export async function runNodeTests(
  kind,
  part = '',
  { isWanted = () => true, isBuilt = false, stage = kind, ...options } = {},
) {
  options.hasOwnHome = kind === 'unit' || kind === 'integration';
  const isSelected = (name) => relativePath(name).includes(part) && isWanted(name);
  const tests = await findBundles(kind, isSelected, stage);
  if (tests.length === 0) {
    console.error(`No test file of ${kind} has "${part}" in its path.`);
    return [FAILED];
  }
  if (tests.every(({ source }) => source === undefined)) {
    const { seconds, ...counts } = await runBundles(tests, { ...options, lanes: SHARDS, isLive: true });
    return [{ ...counts, times: timesInShard(seconds) }];
  }

  if (!isBuilt && kind !== 'base') await buildExtension();
  const { lanes = kind === 'ui' ? 1 : 2 } = options;
  // Each file has a runner of its own, so that a failure outside any test has a file too.
  const results = [];
  // Large files tend to take long. Started last, one of them would run alone at the end.
  const sizeOf = ({ source, bundle }) => statSync(source ?? bundle).size;
  const bySize = tests.toSorted((a, b) => sizeOf(b) - sizeOf(a));
  const fileOf = ({ source, bundle }) => relativePath(source ?? bundle);
  const inOrder = tests.toSorted((a, b) => turnOf(fileOf(a)) - turnOf(fileOf(b)));
  await inLanes(lanes === 1 || kind === 'cluster' ? inOrder : bySize, lanes, async (test) => {
    results.push(await runFile(test, { ...options, isLive: lanes === 1 || tests.length === 1 }));
  });
  return results;
}

async function runFile(test, { within = [], ...options }) {
  const file = relativePath(test.source ?? test.bundle);
  const machinesBefore = machineSeconds();
  const { value, wall, cpu } = await measure((counted) =>
    runBundles([test], { ...options, within: [...counted, ...within], lanes: 1 }),
  );
  console.log(`-- ${file}: ${wall.toFixed(1)} s`);
  const { seconds, ...counts } = value;
  const time = { name: file, wall, cpu: cpu && cpu + machineSeconds() - machinesBefore };
  return { ...counts, files: [file], times: test.source === undefined ? timesInShard(seconds) : [time] };
}

/** The files of a shard share a process, so only their wall time is known. */
const timesInShard = (seconds = {}) =>
  Object.entries(seconds).map(([file, wall]) => ({
    name: relativePath(file.startsWith('file:') ? fileURLToPath(file) : file),
    wall,
  }));

/** Returns {source, bundle} of each. A shard has several files, and so no `source`. */
async function findBundles(kind, isSelected, stage) {
  if (kind !== 'ui' && kind !== 'cluster') {
    const isInShard = (name) => isOnFakes(relativePath(name));
    return [
      ...(await buildShards(kind, (name) => isSelected(name) && isInShard(name), SHARDS, stage)),
      ...(await buildTests(kind, (name) => isSelected(name) && !isInShard(name))),
    ];
  }
  // Tests that drive a window are not bundled.
  const files = globSync(path.join(ROOT, 'test', kind), (name) => name.endsWith('.test.mjs') && isSelected(name));
  const windows = files.map((source) => ({ source, bundle: source }));
  if (kind === 'ui') return windows;
  return [...windows, ...(await buildTests(kind, isSelected))].sort((a, b) => (a.source < b.source ? -1 : 1));
}

/** Without `isLive` the output comes when the runner has ended. */
async function runBundles(tests, { within = [], env = {}, lanes, isLive, hasOwnHome }) {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'deis-count-'));
  const result = path.join(folder, 'count.json');
  const report = path.join(folder, 'report');
  const [program, ...args] = [
    ...within,
    process.execPath,
    `--require=${path.join(ROOT, 'test', 'electronCrypto.cjs')}`,
    '--import',
    pathToFileURL(path.join(ROOT, 'test', 'loopbackOnly.mjs')).href,
    '--enable-source-maps',
    '--test',
    '--min-semi-space-size=32', // Tests in simulated time make millions of promises.
    `--test-concurrency=${lanes}`,
    `--test-reporter=${process.env.TEST_REPORTER ?? 'spec'}`,
    `--test-reporter-destination=${isLive ? 'stdout' : report}`,
    `--test-reporter=${pathToFileURL(path.join(ROOT, 'scripts', 'test', 'count.mjs')).href}`,
    `--test-reporter-destination=${result}`,
    ...tests.map(({ bundle }) => bundle),
  ];
  const home = hasOwnHome && { HOME: folder, USERPROFILE: folder };
  const code = await runToEnd(program, args, { cwd: ROOT, env: { ...process.env, ...home, ...env } });
  try {
    if (!isLive) process.stdout.write(readFileSync(report));
    const counts = JSON.parse(readFileSync(result, 'utf8'));
    return code !== 0 && counts.failed === 0 ? { ...counts, failed: 1 } : counts;
  } catch {
    return FAILED;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  const [kind = 'unit', part = ''] = process.argv.slice(2);
  const { failed } = addUp(await runNodeTests(kind, part));
  process.exitCode = failed > 0 ? 1 : 0;
}

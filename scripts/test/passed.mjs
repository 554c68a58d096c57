/** Notes each stage's outcome, so that after a mend a release repeats only CI and what has failed. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shared/root.mjs';
import { addUp } from './results.mjs';

const FILE = 'test-results/outcomes.txt';
const SHIPPED = ['src', 'practice/src', 'media', 'scripts/build', 'package.json', 'package-lock.json'];
/** A larger change of the shipped code is more than a few mends, so earlier passes say too little about it. */
const MAX_MENDED_LINES = 1000;

/** Undefined if git fails, as it does outside a repository. */
function git(folder, ...words) {
  const { status, stdout } = spawnSync('git', words, { cwd: folder, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

/** What a run tests. */
export const readCheckout = (folder = ROOT) => ({
  folder,
  version: JSON.parse(fs.readFileSync(path.join(folder, 'package.json'), 'utf8')).version,
  commit: git(folder, 'rev-parse', 'HEAD'),
});

function isOnlyMendedSince(commit, folder) {
  const summary = git(folder, 'diff', '--shortstat', commit, '--', ...SHIPPED);
  if (summary === undefined) return false;
  const [, ...lines] = summary.match(/\d+/g) ?? [];
  return lines.reduce((sum, count) => sum + Number(count), 0) <= MAX_MENDED_LINES;
}

/** A skip that CI would not accept leaves the stage open. */
export function outcomeOf(results) {
  const { passed, failed, skipped } = addUp(results);
  if (failed > 0) return 'failed';
  return passed === 0 || (skipped > 0 && process.env.CI !== 'true') ? 'skipped' : 'passed';
}

export function noteOutcome({ folder, version, commit }, stage, outcome) {
  if (commit === undefined) return;
  const file = path.join(folder, FILE);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.appendFileSync(file, `${stage} ${version} ${commit} ${outcome}\n`);
}

/** The stages whose last outcome since the last release is `passed`, or `flaky` for a pass at the second try. */
export function findPassed(checkout = readCheckout()) {
  const file = path.join(checkout.folder, FILE);
  const lines = fs.existsSync(file) ? fs.readFileSync(file, 'utf8').split('\n') : [];
  const passed = new Map();
  for (const line of lines) {
    const [stage, version, commit, outcome] = line.split(' ');
    if (version === checkout.version && ['passed', 'flaky'].includes(outcome)) passed.set(stage, commit);
    else passed.delete(stage);
  }
  return [...passed.keys()].filter((stage) => isOnlyMendedSince(passed.get(stage), checkout.folder));
}

/** Notes each suite's outcome for the commit, so that `test:all` can continue where an earlier run has ended. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shared/root.mjs';
import { addUp } from './results.mjs';

const fileOf = (commit, folder) => path.join(folder, 'test-results', `${commit}.txt`);

/** Undefined outside a repository, and if the files differ from the commit. */
export function readCleanCommit(folder = ROOT) {
  const git = (...words) => execFileSync('git', words, { cwd: folder, encoding: 'utf8', stdio: 'pipe' }).trim();
  try {
    return git('status', '--porcelain') === '' ? git('rev-parse', 'HEAD') : undefined;
  } catch {
    return undefined;
  }
}

/** A skip that CI would not accept leaves the suite open. */
export function outcomeOf(results) {
  const { passed, failed, skipped } = addUp(results);
  if (failed > 0) return 'failed';
  return passed === 0 || (skipped > 0 && process.env.CI !== 'true') ? 'skipped' : 'passed';
}

/** `commit` is that of the run's start. Nothing is noted if the files have changed since. */
export function noteOutcome(commit, suite, outcome, folder = ROOT) {
  if (commit === undefined || readCleanCommit(folder) !== commit) return;
  fs.mkdirSync(path.dirname(fileOf(commit, folder)), { recursive: true });
  fs.appendFileSync(fileOf(commit, folder), `${suite} ${outcome}\n`);
}

/** The names of the suites whose last outcome is `passed`, or `flaky` for a pass at the second try. */
export function readPassed(commit, folder = ROOT) {
  if (commit === undefined || !fs.existsSync(fileOf(commit, folder))) return [];
  const lines = fs.readFileSync(fileOf(commit, folder), 'utf8').split('\n');
  const last = new Map(lines.map((line) => line.split(' ')));
  return [...last].flatMap(([suite, outcome]) => (['passed', 'flaky'].includes(outcome) ? suite : []));
}

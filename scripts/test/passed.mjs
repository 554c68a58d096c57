/**
 * The record of the stages that have passed for the next release, so that after a mend it repeats only CI and what has failed. It is a file
 * in git, with one line for each stage.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { ROOT } from '../shared/root.mjs';
import { addUp } from './results.mjs';

const FILE = '.ci/passed.txt';
const HEADING = '# Written by scripts/test/passed.mjs: stage, version, commit, hash of the shipped code, outcome';
const SHIPPED = ['src', 'practice/src', 'media', 'scripts/build', 'package.json', 'package-lock.json'];
/** A change of these files during a run can change its outcome. The manual's pictures can't, and a run may renew them. */
const TESTED = [...SHIPPED, 'test', 'practice/test', 'scripts', ':!media/screenshots'];
/** A larger change of the shipped code is more than a few mends, so earlier passes say too little about it. */
const MAX_MENDED_LINES = 1000;
/** So many commits of the shipped code are searched for the code that a stage has passed with. */
const MAX_MENDS = 100;

/** Undefined if git fails, as it does outside a repository. */
function git(folder, ...words) {
  const { status, stdout } = spawnSync('git', words, { cwd: folder, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : undefined;
}

const matchesCommit = (folder, commit) =>
  git(folder, 'diff', '--name-only', commit, '--', ...TESTED) === '' &&
  git(folder, 'ls-files', '--others', '--exclude-standard', '--', ...TESTED) === '';

/** What a run tests. It has no `commit` if the code or the tests have changes that are not committed. */
export function readCheckout(folder = ROOT) {
  const { version } = JSON.parse(fs.readFileSync(path.join(folder, 'package.json'), 'utf8'));
  const commit = matchesCommit(folder, 'HEAD') ? git(folder, 'rev-parse', '--short=12', 'HEAD') : undefined;
  return { folder, version, commit };
}

/** Unlike the commit's id, it survives a rebase or a squash that ends with the same shipped code. Undefined if the commit is unknown. */
function hashShipped(folder, commit) {
  const listing = git(folder, 'ls-tree', commit, '--', ...SHIPPED);
  return listing && createHash('sha256').update(listing).digest('hex').slice(0, 12);
}

function isOnlyMendedSince(folder, commit) {
  const summary = git(folder, 'diff', '--shortstat', commit, '--', ...SHIPPED);
  if (summary === undefined) return false;
  const [, ...lines] = summary.match(/\d+/g) ?? [];
  return lines.reduce((sum, count) => sum + Number(count), 0) <= MAX_MENDED_LINES;
}

/** The lines of this version. */
function readPasses({ folder, version }) {
  const file = path.join(folder, FILE);
  const lines = fs.existsSync(file) ? fs.readFileSync(file, 'utf8').split('\n') : [];
  return lines.flatMap((line) => {
    const [stage, passedVersion, commit, hash] = line.split(' ');
    return passedVersion === version ? { line, stage, commit, hash } : [];
  });
}

/** A skip that CI would not accept leaves the stage open. */
export function outcomeOf(results) {
  const { passed, failed, skipped } = addUp(results);
  if (failed > 0) return 'failed';
  return passed === 0 || (skipped > 0 && process.env.CI !== 'true') ? 'skipped' : 'passed';
}

/**
 * Replaces the stage's line. Any outcome but `passed`, or `flaky` for a pass at the second try, removes it. Returns false, and changes
 * nothing, for a pass with files that no commit has.
 */
export function noteOutcome(checkout, stage, outcome) {
  const { folder, version, commit } = checkout;
  const lines = readPasses(checkout).flatMap((pass) => (pass.stage === stage ? [] : pass.line));
  if (['passed', 'flaky'].includes(outcome)) {
    if (commit === undefined || !matchesCommit(folder, commit)) return false;
    lines.push([stage, version, commit, hashShipped(folder, commit), outcome].join(' '));
  }
  const file = path.join(folder, FILE);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, `${[HEADING, ...lines.sort()].join('\n')}\n`);
  return true;
}

/** The stages whose pass still counts. */
export function findPassed(checkout = readCheckout()) {
  const { folder } = checkout;
  const passes = readPasses(checkout);
  if (passes.length === 0) return [];
  const recent = git(folder, 'rev-list', `--max-count=${MAX_MENDS}`, 'HEAD', '--', ...SHIPPED)?.match(/\w+/g) ?? [];
  const candidates = new Set([...recent, ...passes.map(({ commit }) => commit)]);
  const commitsByHash = new Map([...candidates].map((commit) => [hashShipped(folder, commit), commit]));
  const counts = ({ hash }) => commitsByHash.has(hash) && isOnlyMendedSince(folder, commitsByHash.get(hash));
  return passes.filter(counts).map(({ stage }) => stage);
}

/** Commits the record alone, if it has changed. */
export function commitRecord(folder = ROOT) {
  if (git(folder, 'status', '--porcelain', '--', FILE) === '') return;
  execFileSync('git', ['add', '--', FILE], { cwd: folder });
  execFileSync('git', ['commit', '--message=tests: record the passed stages', '--', FILE], { cwd: folder });
}

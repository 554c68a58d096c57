/**
 * Turns the words of the command line into a plan: {steps, notes}. A step is one process of part.mjs:
 * {name, part, suites, needs, options, isShared}. Shared steps run side by side at the start. The rest run alone.
 */
import path from 'node:path';
import { globSync } from '../shared/files.mjs';
import { relativePath, ROOT } from '../shared/root.mjs';
import { listChanged } from './history.mjs';
import { isCovered, suiteOf, SUITES } from './suites.mjs';

const PARTS = [...new Set(SUITES.map(({ part }) => part))];
const CHECKS = ['lint', 'types', 'format'];

const USAGE = `Usage: npm test [-- quick|rest|ci|release|drills|all]
       npm test -- PART… [WORD]       WORD selects the files whose path contains it
       npm run test:suite -- NAME…    npm run test:all -- --list shows the names
       npm run test:changed -- A..B   all suites that cover the changes of these commits
Parts: ${PARTS.join(', ')}
Options: --list, --retry, --shard=K/N`;

const inLists = (...lists) => SUITES.filter(({ list }) => lists.includes(list));
const withoutReplaced = (suites) => suites.filter(({ name }) => !suites.some(({ replaces }) => replaces === name));
/** Those of Deis V1's clients and of Windows run only by name or for a release. */
const USUAL = SUITES.filter(({ needs }) => !needs.includes('clients') && !needs.includes('wine'));
/** Debian has all the programs of these suites. A replica, such as `node:24-slim`, needs micromamba. */
const ON_DEBIAN = USUAL.filter(({ needs }) => !needs.some((need) => need.includes(':')));

const SETS = {
  quick: inLists('quick'),
  rest: inLists('ci'),
  ci: inLists('quick', 'ci'),
  release: withoutReplaced(inLists('quick', 'ci', 'release')),
  drills: SUITES.filter(({ isDrill }) => isDrill),
  all: withoutReplaced(ON_DEBIAN),
};

function pickByName(names) {
  const unknown = names.find((name) => !SUITES.some((suite) => suite.name === name));
  if (unknown !== undefined)
    throw new Error(`There is no suite "${unknown}". The suites: ${SUITES.map(({ name }) => name).join(', ')}.`);
  return SUITES.filter(({ name }) => names.includes(name));
}

function pickByRange(range) {
  const changed = listChanged(range);
  const suites = USUAL.map((suite) => ({ ...suite, changedFile: changed.find((file) => isCovered(suite, file)) }));
  return withoutReplaced(suites.filter(({ changedFile }) => changedFile !== undefined));
}

/** Undefined if the words name no suites. */
function pickSuites([first = 'quick', ...others]) {
  if (first === 'suite' && others.length > 0) return pickByName(others);
  if (first === 'changed' && others.length === 1) return pickByRange(others[0]);
  return others.length === 0 && Object.hasOwn(SETS, first) ? SETS[first] : undefined;
}

/** Deals the suites out to N shares, and gives the Kth. */
function takeShard(suites, shard) {
  const [index, count] = /^([1-9]\d?)\/([1-9]\d?)$/.exec(shard)?.slice(1).map(Number) ?? [];
  if (!(index <= count)) throw new Error(`--shard must name one of several shares, such as 2/4, not "${shard}".`);
  return suites.filter((_, place) => place % count === index - 1);
}

export function makeStep(name, suites, options) {
  const needs = [...new Set(suites.flatMap((suite) => suite.needs))];
  return { name, part: suites[0].part, suites, needs, options, isShared: false };
}

/** The suites of `cluster` that take turns are one step, because they share a rig. It comes before the other long steps. */
function toSteps(suites) {
  const stepOf = (name, members) => makeStep(name, members, { suites: members.map((suite) => suite.name) });
  const inRig = suites.filter((suite) => suite.part === 'cluster');
  const others = suites
    .filter((suite) => !inRig.includes(suite))
    .map((suite) => ({ ...stepOf(suite.name, [suite]), isShared: ['quick', 'ci'].includes(suite.list) }));
  return [
    ...others.filter(({ isShared }) => isShared),
    ...(inRig.length > 0 ? [stepOf('cluster', inRig)] : []),
    ...others.filter(({ isShared }) => !isShared),
  ];
}

/** The suites whose needs must be prepared. The rig's images take minutes, so for `cluster` only the selected files count. */
function suitesOfPart(part, selection) {
  const all = SUITES.filter((suite) => suite.part === part);
  if (part !== 'cluster') return all;
  const selected = globSync(path.join(ROOT, 'test', part), (file) => file.includes('.test.'))
    .map(relativePath)
    .filter((file) => file.includes(selection))
    .map(suiteOf);
  return selected.length === 0 || selected.includes(undefined) ? all : [...new Set(selected)];
}

/** A part runs all its files, also those that the table does not list yet. */
function planParts(words) {
  const parts = PARTS.filter((part) => words.includes(part));
  const [selection = '', ...unknown] = words.filter((word) => !PARTS.includes(word));
  if (parts.length === 0 || unknown.length > 0 || ['quick', 'rest', 'drills', 'all'].includes(selection))
    throw new Error(USAGE);
  const steps = parts.map((part) => ({
    ...makeStep(part, suitesOfPart(part, selection), { selection }),
    isShared: CHECKS.includes(part),
  }));
  const notes = parts.map((part) => `${part}: ${selection === '' ? 'all files' : `what "${selection}" selects`}`);
  return { steps, notes };
}

const describeSuite = ({ name, list, needs, changedFile = '' }) =>
  `  ${name.padEnd(18)}${list.padEnd(10)}${needs.join(', ').padEnd(28)}${changedFile}`.trimEnd();

/** `release` and `all` leave out the suites that `findPassed` names. Throws an error for the user if the words make no sense. */
export function makePlan(words, shard, findPassed = () => []) {
  const picked = pickSuites(words);
  if (picked === undefined && shard !== undefined) throw new Error(USAGE);
  if (picked === undefined) return planParts(words);
  const share = shard === undefined ? picked : takeShard(picked, shard);
  const passed = ['release', 'all'].includes(words[0]) ? findPassed(share.map(({ name }) => name)) : [];
  const suites = share.filter(({ name }) => !passed.includes(name));
  const notes = [`Suites: ${suites.length}.`, ...suites.map(describeSuite)];
  if (passed.length > 0) notes.push(`Passed earlier with the same code and tests: ${passed.join(', ')}.`);
  return { steps: toSteps(suites), notes };
}

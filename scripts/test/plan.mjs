/**
 * Turns the words of the command line into a plan: {steps, notes, isRecorded, isQuiet}. A step is a stage of suites.mjs, or one like it, with the `options`
 * for part.mjs.
 */
import path from 'node:path';
import { globSync } from '../shared/files.mjs';
import { relativePath, ROOT } from '../shared/root.mjs';
import { stageOf, STAGES } from './suites.mjs';

const SUITES = [...new Set(STAGES.map(({ suite }) => suite))];
const PARTS = [...new Set(STAGES.map(({ part }) => part)), 'cluster-faults'];
const CHECKS = ['lint', 'types', 'format'];

const USAGE = `Usage: npm test [-- ci|release]
       npm run test:suite -- SUITE…
       npm test -- PART… [WORD]       WORD selects the files whose path contains it
Suites: ${SUITES.join(', ')}
Parts: ${PARTS.join(', ')}
Options: --list, --retry, --shard=K/N`;

/** Windows' Node and a replica, such as `node:24-slim`, come from micromamba. */
const isOnDebian = (need) => need !== 'clients' && need !== 'wine' && !need.includes(':');

/** These runs note their outcomes for a release (passed.mjs). The others leave the checkout as it is. */
const RECORDED = ['release', 'suite'];

/** These runs leave the long forms of tests to the release list (test/form.ts). */
const SHORT = ['quick', 'ci'];

const SETS = {
  quick: ({ inNpmTest }) => inNpmTest,
  ci: ({ inCi }) => inCi,
  release: ({ inRelease }) => inRelease,
  all: ({ needs }) => needs.every(isOnDebian),
};

function findStages(name) {
  const found = STAGES.filter((stage) => stage.suite === name || stage.name === name);
  if (found.length === 0) throw new Error(`There is no suite "${name}". The suites: ${SUITES.join(', ')}.`);
  return found;
}

/** Undefined if the words name no suites. */
function pickStages([first = 'quick', ...others]) {
  if (first === 'suite' && others.length > 0) return [...new Set(others.flatMap(findStages))];
  return others.length === 0 && Object.hasOwn(SETS, first) ? STAGES.filter(SETS[first]) : undefined;
}

/** Deals the stages out to N shares, and gives the Kth. */
function takeShard(stages, shard) {
  const [index, count] = /^([1-9]\d?)\/([1-9]\d?)$/.exec(shard)?.slice(1).map(Number) ?? [];
  if (!(index <= count)) throw new Error(`--shard must name one of several shares, such as 2/4, not "${shard}".`);
  return stages.filter((_, place) => place % count === index - 1);
}

const toStep = (stage, options) => ({ ...stage, options: { stage: stage.name, ...options } });

/** On real nodes, the selected files of each stage get a rig of their own, with only the images that the stage needs. */
function planPart(part, selection) {
  if (part === 'cluster') {
    const files = globSync(path.join(ROOT, 'test', part), (file) => file.includes('.test.')).map(relativePath);
    const stages = new Set(files.filter((file) => file.includes(selection)).map(stageOf));
    if (stages.size > 0 && !stages.has(undefined)) return [...stages].map((stage) => toStep(stage, { selection }));
    throw new Error(`"${selection}" must select files of test/cluster that scripts/test/suites.mjs lists.`);
  }
  const needs = STAGES.filter((stage) => stage.part === part).flatMap((stage) => stage.needs);
  return [{ name: part, part, needs, isShared: CHECKS.includes(part), options: { selection } }];
}

function planParts(words) {
  const parts = PARTS.filter((part) => words.includes(part));
  const [selection = '', ...unknown] = words.filter((word) => !PARTS.includes(word));
  if (parts.length === 0 || unknown.length > 0 || ['quick', 'all'].includes(selection)) throw new Error(USAGE);
  const notes = parts.map((part) => `${part}: ${selection === '' ? 'all files' : `what "${selection}" selects`}`);
  return { steps: parts.flatMap((part) => planPart(part, selection)), notes };
}

const describeStep = ({ suite, name, needs }) => `  ${suite.padEnd(10)}${name.padEnd(18)}${needs.join(', ')}`.trimEnd();

function describeLeftOut() {
  const names = STAGES.filter(({ inCi, inNpmTest }) => inCi && !inNpmTest).map(({ name }) => name);
  return `These stages take longer, and are left to .ci/run: ${names.join(', ')}.
All other stages run only for a release or on request. CONTRIBUTING.md has the commands.`;
}

/**
 * Of the stages that `findPassed` names, `release` repeats only what every run of CI has. Throws an error for the user if the
 * words make no sense.
 */
export function makePlan(words, shard, findPassed = () => []) {
  const picked = pickStages(words);
  if (picked === undefined && shard !== undefined) throw new Error(USAGE);
  if (picked === undefined) return planParts(words);
  const share = shard === undefined ? picked : takeShard(picked, shard);
  const passed = words[0] === 'release' ? findPassed() : [];
  const [list = 'quick'] = words;
  const isShort = SHORT.includes(list);
  const steps = share
    .filter(({ name, inCi }) => inCi || !passed.includes(name))
    .map((stage) => toStep(stage, { isShort: isShort || passed.includes(stage.name) }));
  const notes = [describeStep({ suite: 'Suite', name: 'Stage', needs: ['Needs'] }), ...steps.map(describeStep)];
  if (passed.length > 0) notes.push(`Passed earlier for this release: ${passed.join(', ')}.`);
  if (list === 'quick') notes.push(describeLeftOut());
  return { steps, notes, isRecorded: RECORDED.includes(list), isQuiet: list === 'quick' };
}

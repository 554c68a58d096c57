/**
 * Turns the words of the command line into a plan: {steps, planMore?, notes, closingNotes}. A step is one process of part.mjs:
 * {name, part, suites, needs, options, isShared, isInBackground}. Shared steps run side by side at the start. A step in the background
 * gets only the processor time that all others leave. The rest run alone. `planMore` gives the steps that follow, from the minutes so far.
 */
import path from 'node:path';
import { globSync } from '../shared/files.mjs';
import { relativePath, ROOT } from '../shared/root.mjs';
import { chooseSuites, findChange, SHARED_MINUTES } from './choose.mjs';
import { readRange, readRecentCommits } from './history.mjs';
import { minutesOf, suiteOf, SUITES } from './suites.mjs';

const PARTS = [...new Set(SUITES.map(({ part }) => part))];
/** CI starts no optional suite that would end later. */
const CI_MINUTES = 40;
const CHECKS = ['lint', 'types', 'format'];

const USAGE = `Usage: npm test [-- quick|rest|ci|drills|all]
       npm test -- PART… [WORD]       WORD selects the files whose path contains it
       npm run test:suite -- NAME…    npm run test:all -- --list shows the names
       npm run test:changed -- A..B   all suites that cover the changes of these commits
Parts: ${PARTS.join(', ')}
Options: --list, --retry, --shard=K/N`;

const runningAs = (...kinds) => SUITES.filter(({ runs }) => kinds.includes(runs));
const isRequired = ({ runs }) => ['quick', 'always'].includes(runs);
const withReason = (suites, why) => suites.map((suite) => ({ suite, why }));
const allSuites = () => runningAs('quick', 'always', 'next', 'rotates');

/** Each gives {picks, leftOut?}; a pick is {suite, why?}. */
const SETS = {
  quick: () => ({ picks: withReason(runningAs('quick')) }),
  rest: () => withRotation(runningAs('always')),
  drills: () => ({ picks: withReason(SUITES.filter(({ isDrill }) => isDrill)) }),
  all: () => ({ picks: withReason(allSuites()) }),
};

function withRotation(fixed) {
  const chosen = chooseSuites(runningAs('rotates'), readRecentCommits());
  const leftOut = runningAs('rotates').filter((suite) => !chosen.some((pick) => pick.suite === suite));
  return {
    picks: [...withReason(fixed, 'always runs'), ...withReason(runningAs('next'), 'comes next'), ...chosen],
    leftOut,
  };
}

function pickByName(names) {
  const unknown = names.find((name) => !SUITES.some((suite) => suite.name === name));
  if (unknown !== undefined)
    throw new Error(`There is no suite "${unknown}". The suites: ${SUITES.map(({ name }) => name).join(', ')}.`);
  return { picks: withReason(SUITES.filter(({ name }) => names.includes(name))) };
}

function pickByRange(range) {
  const commits = readRange(range);
  const picks = allSuites().map((suite) => ({ suite, ...findChange(suite, commits) }));
  return { picks: picks.filter(({ why }) => why !== undefined) };
}

/** Undefined if the words name no suites. */
function pickSuites([first = 'quick', ...others]) {
  if (first === 'suite' && others.length > 0) return pickByName(others);
  if (first === 'changed' && others.length === 1) return pickByRange(others[0]);
  if (others.length > 0) return undefined;
  if (first === 'ci') return withRotation(runningAs('quick', 'always'));
  return Object.hasOwn(SETS, first) ? SETS[first]() : undefined;
}

/** Divides the suites into N shares of about the same minutes, and gives the Kth. */
function takeShard(suites, shard) {
  const [index, count] = /^([1-9]\d?)\/([1-9]\d?)$/.exec(shard)?.slice(1).map(Number) ?? [];
  if (!(index <= count)) throw new Error(`--shard must name one of several shares, such as 2/4, not "${shard}".`);
  const shares = Array.from({ length: count }, () => []);
  for (const suite of suites.toSorted((a, b) => b.minutes - a.minutes))
    shares.reduce((least, share) => (minutesOf(share) < minutesOf(least) ? share : least)).push(suite);
  return suites.filter((suite) => shares[index - 1].includes(suite));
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
    .map((suite) => {
      // The checks have no timing that load could spoil, and a cluster leaves a core idle while it waits out an outage.
      const isInBackground = inRig.length > 0 && CHECKS.includes(suite.part);
      const isShared = !isInBackground && isRequired(suite);
      return { ...stepOf(suite.name, [suite]), isShared, isInBackground };
    });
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
  if (parts.length === 0 || unknown.length > 0 || Object.hasOwn(SETS, selection)) throw new Error(USAGE);
  const steps = parts.map((part) => ({
    ...makeStep(part, suitesOfPart(part, selection), { selection }),
    isShared: CHECKS.includes(part),
  }));
  const notes = parts.map((part) => `${part}: ${selection === '' ? 'all files' : `what "${selection}" selects`}`);
  return { steps, notes, closingNotes: [] };
}

function describePick({ suite: { name, minutes, needs }, why }) {
  return `  ${name.padEnd(18)}${String(minutes).padStart(4)} min  ${needs.join(', ').padEnd(28)}${why ?? ''}`.trimEnd();
}

const list = (title, suites) =>
  suites.length === 0 ? [] : [`${title}: ${suites.map(({ name }) => name).join(', ')}.`];

function describeLeftOut(leftOut) {
  const isLong = ({ minutes }) => minutes > SHARED_MINUTES;
  const waiting = leftOut.filter((suite) => !isLong(suite));
  return [
    list('Left out of this run', waiting),
    list(`Longer than ${SHARED_MINUTES} minutes, so only in npm run test:all`, leftOut.filter(isLong)),
  ].flat();
}

/** Plans those of the suites that fit into what is left of CI's time, in the order given. */
function planOptional(suites, elapsedMinutes) {
  const fitting = [];
  for (const suite of suites) if (elapsedMinutes + minutesOf([...fitting, suite]) <= CI_MINUTES) fitting.push(suite);
  const late = suites.filter((suite) => !fitting.includes(suite));
  const steps = toSteps(SUITES.filter((suite) => fitting.includes(suite)));
  return { steps, closingNotes: list(`Left out, because the run would have taken over ${CI_MINUTES} minutes`, late) };
}

/** `all` leaves out the suites that are named in `passed`. Throws an error for the user if the words make no sense. */
export function makePlan(words, shard, passed = []) {
  const picked = pickSuites(words);
  if (picked === undefined && shard !== undefined) throw new Error(USAGE);
  if (picked === undefined) return planParts(words);
  const wanted = SUITES.filter((suite) => picked.picks.some((pick) => pick.suite === suite));
  const share = shard === undefined ? wanted : takeShard(wanted, shard);
  const done = share.filter(({ name }) => words[0] === 'all' && passed.includes(name));
  const suites = share.filter((suite) => !done.includes(suite));
  const picks = picked.picks.filter(({ suite }) => suites.includes(suite));
  const closingNotes = [...list('Passed earlier on this commit', done), ...describeLeftOut(picked.leftOut ?? [])];
  const heading = `Suites: ${suites.length}. One after the other, they take about ${Math.ceil(minutesOf(suites))} min.`;
  const optional = words[0] === 'ci' ? picks.map(({ suite }) => suite).filter((suite) => !isRequired(suite)) : [];
  return {
    steps: toSteps(suites.filter((suite) => !optional.includes(suite))),
    planMore: (elapsedMinutes) => planOptional(optional, elapsedMinutes),
    notes: [heading, ...picks.map(describePick), ...closingNotes],
    closingNotes,
  };
}

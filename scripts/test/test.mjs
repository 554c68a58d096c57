#!/usr/bin/env node
/**
 * Runs suites of suites.mjs, and ends with the line `N passed, N failed`, whatever happens.
 *   npm test                        the quick tests that run on any system. It prints only what has failed or was skipped.
 *   npm test -- ci                  the list of every run
 *   npm test -- release             the release list. Of what has passed, it repeats only the list of every run.
 *   npm run test:suite -- NAME…     these suites or stages
 *   npm run test:unit -- parse      one part; a last word selects files (tests by name in `host`)
 * Options:
 *   --list        shows the plan, and runs nothing
 *   --retry       a failed file runs once more, alone, if its stage allows that
 *   --shard=K/N   runs the Kth of N shares of the stages
 */
import { findPassed, noteOutcome, outcomeOf, readCheckout } from './passed.mjs';
import { makePlan } from './plan.mjs';
import { addUp, describeCounts, describeFailures, describeSkips, inLanes, retryFailed } from './results.mjs';
import { endSteps, runStep } from './step.mjs';
import { stageOf } from './suites.mjs';
import { reportTimes } from './times.mjs';

/** These parts don't run the bundles in dist/. */
const WITHOUT_BUILD = ['types', 'lint', 'format', 'unit', 'base'];
const IN_RIG = ['cluster', 'cluster-faults', 'kernel'];
const STEPS_AT_ONCE = 2;
/** How many files of `integration` or `practice` run at once: when the step runs alone, and beside others. */
const FILES_AT_ONCE = { alone: 3, beside: 2 };

/** With one of these variables, a test runs only a part of itself. */
const SELECTORS = ['DEIS_TEST_STEP', 'DEIS_TEST_OUTAGE', 'DEIS_TEST_PROJECTS', 'DEIS_TEST_SHORT'];

const checkout = readCheckout();
let results = [];
let flaky = [];
const fileTimes = [];
const stepTimes = [];
let isStopped = false;

function printSummary(code) {
  reportTimes(fileTimes, stepTimes, plan?.isQuiet);
  const total = addUp(results);
  if (code !== 0 && total.failed === 0) total.failed = 1;
  const indent = (lines) => lines.map((line) => `\n  ${line}`).join('');
  const skips = results.flatMap(describeSkips);
  if (skips.length > 0) console.log(`\nSkipped:${indent(skips)}`);
  for (const result of flaky) console.log(`\nflaky: ${result.files.join(' ')}${indent(describeFailures(result))}`);
  const failures = results.flatMap(describeFailures);
  if (failures.length > 0) console.log(`\nFailed:${indent(failures)}`);
  console.log(`\n${describeCounts(total)}`);
}

function usualLanes(part, isAlone) {
  // A window or a cluster needs both cores.
  if (part === 'ui' || part === 'cluster') return 1;
  return isAlone ? FILES_AT_ONCE.alone : FILES_AT_ONCE.beside;
}

/** Resolves with the step's results. Only a step that runs alone shows its output at once. */
async function run(step, { isAlone, isLive = isAlone }) {
  if (isStopped) return [];
  const lanes = step.lanes ?? usualLanes(step.part, isAlone);
  const outcome = await runStep({ ...step, options: { lanes, ...step.options } }, { isLive, isQuiet: plan.isQuiet });
  stepTimes.push(outcome.time);
  fileTimes.push(...outcome.results.flatMap(({ times = [] }) => times));
  return outcome.results;
}

/** Only a stage that has run whole counts for a release. */
function note({ options: { stage, selection, isShort } }, outcome) {
  const isPartial = isStopped || selection || isShort || SELECTORS.some((name) => process.env[name]);
  if (!plan.isRecorded || stage === undefined || isPartial) return;
  if (!noteOutcome(checkout, stage, outcome))
    console.log(
      `The pass of ${stage} does not count for a release, because the code or the tests have changed since the commit.`,
    );
}

async function runAndCount(step, how) {
  const ofStep = await run(step, how);
  results.push(...ofStep);
  note(step, outcomeOf(ofStep));
  return ofStep;
}

function noteSecondTries() {
  for (const step of plan.steps) {
    const isOwn = (result) => result.step === step.name;
    if (flaky.some(isOwn) && outcomeOf(results.filter(isOwn)) === 'passed') note(step, 'flaky');
  }
}

async function runAgain(result) {
  if (isStopped) return [result];
  const { step, files } = result;
  console.log(`\nSecond try of ${files.join(' ')}`);
  return await run({ ...stageOf(files[0]), name: step, options: { files } }, { isAlone: true });
}

/** Runs a step that makes what `users` need. It does nothing if there are none. */
async function prepare(part, users, isLive = false) {
  if (users.length === 0) return [];
  const needs = users.flatMap((step) => step.needs);
  const options = { parts: users.map((step) => step.part) };
  return await runAndCount({ name: part, part, needs, options }, { isAlone: false, isLive });
}

/** The rig's images, VS Code and the shared steps keep both cores busy at the start. Then the long steps take turns. */
async function runSteps(planned) {
  const sharedCount = planned.filter(({ isShared }) => isShared).length;
  const inRig = planned.filter(({ part }) => IN_RIG.includes(part));
  const inWindow = planned.filter(({ needs }) => needs.includes('browser'));
  const needBuild = planned.filter(({ part }) => !WITHOUT_BUILD.includes(part));
  const images = prepare('images', inRig, sharedCount === 0);
  const vscode = prepare('vscode', inWindow);
  const isBuilt = addUp(await prepare('build', needBuild)).failed === 0;
  if (!isBuilt) console.log(`Without the build these can't run: ${needBuild.map(({ name }) => name).join(', ')}.`);
  const steps = planned.filter((step) => isBuilt || !needBuild.includes(step));

  const shared = steps.filter(({ isShared }) => isShared);
  if (shared.length > 1 && !plan.isQuiet) {
    const names = shared.map(({ name }) => name).join(', ');
    console.log(`\n${names}: ${STEPS_AT_ONCE} at a time; the output of all but the first comes when they end.`);
  }
  await inLanes(shared, STEPS_AT_ONCE, async (step) => {
    if (inWindow.includes(step)) await vscode;
    await runAndCount(step, { isAlone: shared.length === 1 && inRig.length === 0, isLive: step === shared[0] });
  });
  await Promise.all([images, vscode]);
  for (const step of steps.filter(({ isShared }) => !isShared)) await runAndCount(step, { isAlone: true });
}

const words = process.argv.slice(2);
const isRetrying = words.includes('--retry');
const isListing = words.includes('--list');
const shard = words.find((word) => word.startsWith('--shard='))?.slice('--shard='.length);
if (!isListing) process.on('exit', printSummary);

let plan;
try {
  plan = makePlan(
    words.filter((word) => !/^--(retry$|list$|shard=)/.test(word)),
    shard,
    findPassed,
  );
} catch (error) {
  console.error(error.message);
  process.exit(2);
}
console.log(plan.notes.join('\n'));

if (!isListing) {
  for (const signal of ['SIGINT', 'SIGTERM']) {
    process.on(signal, () => {
      isStopped = true;
      endSteps(signal);
    });
  }
  await import('../shared/dependencies.mjs');
  if (plan.isQuiet)
    console.log('\nEach stage reports when it ends. Together they take up to three minutes on two cores.');
  await runSteps(plan.steps);
  if (isRetrying) ({ results, flaky } = await retryFailed(results, runAgain));
  noteSecondTries();
  process.exitCode = isStopped || addUp(results).failed > 0 ? 1 : 0;
}

/**
 * The results of a test run, one for each thing that can run alone: {passed, failed, skipped, failures?, skips?, files?, times?}.
 * A skip is {reason, title?}. `files` names the test files, relative to the checkout, with which it can run again. times.mjs describes `times`.
 */
import { stripVTControlCharacters } from 'node:util';
import { stageOf } from './suites.mjs';

const MAX_FAILURE_LENGTH = 1000;

export const FAILED = { passed: 0, failed: 1, skipped: 0 };

/** The result of tests that this machine can't run. CI must run them. */
export function skipped(reason) {
  console.log(`Skipped: ${reason}`);
  return process.env.CI === 'true' ? FAILED : { passed: 0, failed: 0, skipped: 1, skips: [{ reason }] };
}

export function addUp(results) {
  const sum = (key) => results.reduce((total, result) => total + result[key], 0);
  return { passed: sum('passed'), failed: sum('failed'), skipped: sum('skipped') };
}

export const describeCounts = ({ passed, failed, skipped }) =>
  `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`;

/** One line for each failed test. */
export function describeFailures({ step, files, failed, failures = [] }) {
  if (failed === 0) return [];
  if (failures.length === 0) return [[step, ...(files ?? [])].join(' ')];
  return failures.map((text) => `${step}: ${text.replace(/\s+/g, ' ').slice(0, MAX_FAILURE_LENGTH)}`);
}

/** One line for each reason for which a step has skipped something. */
export function describeSkips({ step, skips = [] }) {
  return [...new Set(skips.map(({ reason }) => reason))].map((reason) => {
    const titles = skips.flatMap((skip) => (skip.reason === reason ? (skip.title ?? []) : []));
    if (titles.length === 0) return `${step}: ${reason}`;
    return `${step}, "${titles[0]}"${titles.length > 1 ? ` and ${titles.length - 1} more` : ''}: ${reason}`;
  });
}

/** The output of a step without the lines of its passed tests and of its groups, which Node and mocha mark alike. */
export const withoutPasses = (output) =>
  stripVTControlCharacters(output)
    .replace(/^ *[✔▶] .*\n/gm, '')
    .replace(/\n{3,}/g, '\n\n');

/**
 * Runs each failed file once more if its stage allows that, one after the other. `run` resolves with the new results. Returns the results
 * that count, and the first results of the files that passed at the second try.
 */
export async function retryFailed(first, run) {
  const results = [];
  const flaky = [];
  for (const result of first) {
    const isRetried = result.failed > 0 && result.files?.every((file) => stageOf(file)?.mayRetry);
    const last = isRetried ? await run(result) : [result];
    results.push(...last);
    if (isRetried && addUp(last).failed === 0) flaky.push(result);
  }
  return { results, flaky };
}

/** Calls `work` for each item in their order, `lanes` at a time. */
export async function inLanes(items, lanes, work) {
  const queue = [...items];
  const lane = async () => {
    while (queue.length > 0) await work(queue.shift());
  };
  await Promise.all(Array.from({ length: lanes }, lane));
}

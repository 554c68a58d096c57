/**
 * The results of a test run, one for each thing that can run alone: {passed, failed, skipped, failures?, files?, times?}. `files`
 * names the test files, relative to the checkout, with which it can run again. times.mjs describes `times`.
 */
import { stageOf } from './suites.mjs';

const MAX_FAILURE_LENGTH = 1000;

export const FAILED = { passed: 0, failed: 1, skipped: 0 };

/** The result of tests that this machine can't run. CI must run them. */
export function skipped(reason) {
  console.log(`Skipped: ${reason}`);
  return process.env.CI === 'true' ? FAILED : { passed: 0, failed: 0, skipped: 1 };
}

export function addUp(results) {
  const sum = (key) => results.reduce((total, result) => total + result[key], 0);
  return { passed: sum('passed'), failed: sum('failed'), skipped: sum('skipped') };
}

/** One line for each failed test. */
export function describeFailures({ step, files, failed, failures = [] }) {
  if (failed === 0) return [];
  if (failures.length === 0) return [[step, ...(files ?? [])].join(' ')];
  return failures.map((text) => `${step}: ${text.replace(/\s+/g, ' ').slice(0, MAX_FAILURE_LENGTH)}`);
}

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

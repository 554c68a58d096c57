/**
 * A reporter for Node's test runner: writes {"passed":n,"failed":n,"skipped":n,"failures":[…],"skips":[…]} at the end. Suites do not
 * count, tests do. A failure is the test's title after those of its suites, and its error.
 * `seconds` has the duration of the tests of each source file.
 */
import path from 'node:path';

export default async function* count(source) {
  const total = { passed: 0, failed: 0, skipped: 0, failures: [], skips: [], seconds: {} };
  const titles = [];
  const lastErrorLines = new Map();
  for await (const { type, data } of source) {
    if (type === 'test:stderr') lastErrorLines.set(path.resolve(data.file), data.message);
    if (type === 'test:start') titles.splice(data.nesting, Infinity, data.name);
    if ((type === 'test:pass' || type === 'test:fail') && data.nesting === 0 && data.file !== undefined)
      total.seconds[data.file] = (total.seconds[data.file] ?? 0) + data.details.duration_ms / 1000;
    if (type === 'test:pass' && data.skip !== undefined)
      total.skips.push({ title: data.name, reason: typeof data.skip === 'string' ? data.skip : 'no reason is given' });
    if (data?.details?.type === 'suite') continue;
    if (type === 'test:fail') {
      total.failed += 1;
      const { error } = data.details;
      // The watchdog of unit tests names the test before it kills the process.
      const whyKilled = error?.signal ? lastErrorLines.get(data.file) : undefined;
      const cause = whyKilled ?? error?.cause?.stack ?? error?.cause?.message ?? error?.message;
      total.failures.push(`${[...titles.slice(0, data.nesting), data.name].join(' › ')}: ${cause}`);
    } else if (type === 'test:pass' && data.skip !== undefined) total.skipped += 1;
    else if (type === 'test:pass') total.passed += 1;
  }
  yield JSON.stringify(total);
}

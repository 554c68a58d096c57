import assert from 'node:assert/strict';
import path from 'node:path';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';

interface Result {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  readonly files?: readonly string[];
}
type Retry = (
  first: readonly Result[],
  run: (result: Result) => Promise<Result[]>,
) => Promise<{ results: Result[]; flaky: Result[] }>;

const script = (name: string): Promise<unknown> => import(pathToFileURL(path.resolve('scripts', name)).href);
const { retryFailed } = (await script('test/results.mjs')) as { retryFailed: Retry };
const { isMet } = (await script('bench/verdict.mjs')) as { isMet: (row: object) => boolean };

const result = (file: string, failed: number): Result => ({ passed: 3 - failed, failed, skipped: 0, files: [file] });

describe('The second try of a test file', () => {
  for (const suite of ['integration', 'host', 'ui', 'base']) {
    const file = `test/${suite}/a.test.ts`;

    it(`a file of ${suite} that passes at the second try is flaky, and does not fail the run`, async () => {
      const first = [result(file, 1), result(`test/${suite}/b.test.ts`, 0)];
      const tried: Result[] = [];

      const outcome = await retryFailed(first, (failed) => {
        tried.push(failed);
        return Promise.resolve([result(file, 0)]);
      });

      assert.deepEqual(tried, [first[0]]);
      assert.deepEqual(outcome, { results: [result(file, 0), first[1]], flaky: [first[0]] });
    });
  }

  it('a second failure fails the run', async () => {
    const file = 'test/ui/a.test.mjs';

    const outcome = await retryFailed([result(file, 1)], () => Promise.resolve([result(file, 2)]));

    assert.deepEqual(outcome, { results: [result(file, 2)], flaky: [] });
  });

  it('unit tests and checks get no second try', async () => {
    const check = { passed: 0, failed: 1, skipped: 0 };
    const first = [check, result('test/unit/a.test.ts', 1), result('practice/test/unit/a.test.ts', 1)];

    assert.deepEqual(await retryFailed(first, () => assert.fail('tried again')), { results: first, flaky: [] });
  });
});

describe('The verdict of the bench', () => {
  it('a figure that is not a positive number fails, with or without a limit', () => {
    for (const value of [-Infinity, Infinity, NaN, 0, -1, undefined, null, '5']) {
      assert.deepEqual([isMet({ value, limit: 300 }), isMet({ value })], [false, false], String(value));
    }
  });

  it('a positive figure fails only above its limit', () => {
    const rows = [{ value: 300, limit: 300 }, { value: 301, limit: 300 }, { value: 0.1 }];

    assert.deepEqual(rows.map(isMet), [true, false, true]);
  });
});

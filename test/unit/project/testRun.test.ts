import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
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
const { describeSkips, retryFailed, withoutPasses } = (await script('test/results.mjs')) as {
  describeSkips: (result: object) => string[];
  retryFailed: Retry;
  withoutPasses: (output: string) => string;
};
const { describeTimes } = (await script('test/times.mjs')) as {
  describeTimes: (title: string, times: object[]) => string[];
};
const { measure } = (await script('shared/meter.mjs')) as {
  measure: (work: (within: string[]) => unknown) => Promise<{ cpu?: number }>;
};
const { isMet } = (await script('bench/verdict.mjs')) as { isMet: (row: object) => boolean };

const result = (file: string, failed: number): Result => ({ passed: 3 - failed, failed, skipped: 0, files: [file] });

describe('The second try of a test file', () => {
  for (const [suite, file] of Object.entries({
    integration: 'test/integration/core/a.test.ts',
    host: 'test/host/a.test.ts',
    ui: 'test/ui/cluster.test.mjs',
    base: 'test/base/a.test.ts',
  })) {
    it(`a file of ${suite} that passes at the second try is flaky, and does not fail the run`, async () => {
      const first = [result(file, 1), result('test/host/b.test.ts', 0)];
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
    const file = 'test/ui/cluster.test.mjs';

    const outcome = await retryFailed([result(file, 1)], () => Promise.resolve([result(file, 2)]));

    assert.deepEqual(outcome, { results: [result(file, 2)], flaky: [] });
  });

  it('unit tests and checks get no second try', async () => {
    const check = { passed: 0, failed: 1, skipped: 0 };
    const first = [check, result('test/unit/a.test.ts', 1), result('practice/test/unit/a.test.ts', 1)];

    assert.deepEqual(await retryFailed(first, () => assert.fail('tried again')), { results: first, flaky: [] });
  });

  it('the outages, the upgrades and files without a suite get no second try', async () => {
    const first = [
      'test/cluster/outages/outages.test.ts',
      'test/cluster/upgrade/fromLastRelease.test.ts',
      'test/cluster/upgrade/upgrade.test.ts',
      'test/integration/compat/storedState.test.ts',
      'test/cluster/unlisted.test.ts',
    ].map((file) => result(file, 1));

    assert.deepEqual(await retryFailed(first, () => assert.fail('tried again')), { results: first, flaky: [] });
  });

  it('no test on real nodes that uses a database, backups, jobs or an earlier release gets a second try', async () => {
    const usesData =
      /rig\/(database|writers|jobWitness|s3Server)'|observers\/|guestbook|\.(databases|backups)\b|"cron"|cron\.\d|buildRelease/;
    const first = ['test/cluster', 'test/kernel']
      .flatMap((folder) => readdirSync(folder, { recursive: true }).map((name) => `${folder}/${String(name)}`))
      .filter((file) => /\.test\.\w+$/.test(file) && usesData.test(readFileSync(file, 'utf8')))
      .map((file) => result(file.replaceAll('\\', '/'), 1));
    assert.ok(first.length >= 5);

    await retryFailed(first, ({ files }) => assert.fail(`${String(files)} was tried again.`));
  });
});

describe('The output of npm test', () => {
  it('gives each reason for a skip once', () => {
    const skips = [{ reason: 'no browser' }, ...['a', 'b', 'c'].map((title) => ({ title, reason: 'needs root' }))];

    assert.deepEqual(describeSkips({ step: 'unit', skips }), ['unit: no browser', 'unit, "a" and 2 more: needs root']);
  });

  it('has all of a failure, and no passed test', () => {
    const failure = '  ✖ adds (1ms)\n    Error: 1 is not 2\n      at add.ts:3\n';

    assert.equal(withoutPasses(`▶ Sums\n  ✔ counts (1ms)\n${failure}\u001b[32m  ✔\u001b[0m in mocha\n`), failure);
  });
});

describe('The times of a run', () => {
  it('are listed slowest first, and those under a second share a line', () => {
    const times = [
      { name: 'a', wall: 0.5, cpu: 0.2 },
      { name: 'b', wall: 2 },
      { name: 'c', wall: 61, cpu: 99.94 },
      { name: 'd', wall: 0.9, cpu: 0.1 },
    ];

    assert.deepEqual(describeTimes('File', times).slice(2), [
      '    61.0 s    99.9 s  c',
      '     2.0 s       n/a  b',
      '     1.4 s     0.3 s  2 under a second',
    ]);
  });

  it('count the processor time of a child that its parent never waits for', async (t) => {
    const spin = 'while (process.cpuUsage().user < 300_000);';
    const parent = `require('child_process').spawn(process.execPath, ['-e', '${spin}'], { stdio: 'inherit' }).unref()`;

    // The command is over when the child has closed the output that it inherited.
    const { cpu } = await measure((within) => {
      const [program, ...args] = [...within, process.execPath, '-e', parent];
      return execFileSync(program, args);
    });

    if (cpu === undefined) t.skip('This user cannot make a control group.');
    else assert.ok(cpu >= 0.3, `${cpu} s`);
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

  it('a figure fails only if it is clearly worse than the recorded one', () => {
    const judge = (row: object) => [0.5, 1.7, 2, 2.4, 3].map((value) => isMet({ ...row, value, recorded: 2 }));

    assert.deepEqual(judge({}), [true, true, true, true, false]);
    assert.deepEqual(judge({ isMinimum: true }), [false, true, true, true, true]);
    assert.deepEqual(judge({ margin: 1.05 }), [true, true, true, false, false]);
  });
});

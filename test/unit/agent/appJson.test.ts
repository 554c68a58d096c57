import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseAppJson } from '../../../src/agent/jobs/definitions/appJson';
import { nextDue } from '../../../src/agent/jobs/definitions/schedule';

const GOOD = { command: 'npm run mail', schedule: '@daily' };
const JOB = { name: 'cron.1', command: 'npm run mail', schedules: ['@daily'] };
/** Entry N is on line N + 1. */
const parseList = (...entries: unknown[]) =>
  parseAppJson(`{"cron": [\r\n${entries.map((entry) => JSON.stringify(entry)).join(',\r\n')}]}`);

describe('app.json', () => {
  it('may have comments, trailing commas and keys in any case', () => {
    const text =
      '{ // Jobs\n"Cron": [{"COMMAND": "npm run mail", "schedule": " @daily", "concurrency_policy": "forbid",},],}';
    assert.deepEqual(parseAppJson(text), { jobs: [JOB], warnings: [] });
  });

  it('gives no warning if it has no jobs', () => {
    for (const text of ['', '{"expo": {"cron": 1}}', '{"cron": null}', '{"cron": []}'])
      assert.deepEqual(parseAppJson(text), { jobs: [], warnings: [] });
  });

  it('keeps the other jobs, and names the line of a job that is wrong', () => {
    const schedules = [
      '',
      5,
      '0 5 * * * *',
      '@every 1h',
      '@reboot',
      '0 0 30 2 *',
      '61 * * * *',
      '*/0 * * * *',
      '2099-01-01T00:00:00',
    ];
    for (const entry of [
      ...schedules.map((schedule) => ({ command: 'a', schedule })),
      ...[undefined, ['a'], 'a\0', 'a'.repeat(1_001)].map((command) => ({ ...GOOD, command })),
      ...['true', {}].map((maintenance) => ({ ...GOOD, maintenance })),
      null,
    ]) {
      const { jobs, warnings } = parseList(GOOD, entry);
      assert.deepEqual(jobs, [JOB]);
      assert.match(warnings.join('\n'), /^app\.json, line 3: This job is not scheduled\..*$/);
    }
  });

  it('warns of what it cannot read or does not follow', () => {
    assert.match(parseAppJson('{\n"a": 1\n"b": 2}').warnings.join(), /line 3: .*comma expected/);
    assert.match(parseAppJson('{\n"cron": {}}').warnings.join(), /line 2: "cron" is not a list/);
    assert.match(parseAppJson('['.repeat(200_000)).warnings.join(), /no jobs are scheduled/);
    assert.match(parseList({ ...GOOD, timezone: 'CET' }).warnings.join(), /no field "timezone"/);
    assert.match(parseList({ ...GOOD, concurrency_policy: 'allow' }).warnings.join(), /always waits/);
    const { jobs, warnings } = parseList(...Array.from({ length: 21 }, (_, n) => ({ ...GOOD, command: `job ${n}` })));
    assert.equal(jobs.length, 20);
    assert.match(warnings.join(), /line 22: The limit is 20/);
  });

  it('makes one job of entries with the same command, and leaves out paused schedules', () => {
    const { jobs } = parseList(
      GOOD,
      { ...GOOD, schedule: '0  12 * * *' },
      { ...GOOD, schedule: '@hourly', maintenance: true },
    );
    assert.deepEqual(jobs, [{ ...JOB, schedules: ['@daily', '0 12 * * *'] }]);
  });

  it("has schedules that mean the same as in cron, in UTC whatever the node's time zone is", () => {
    process.env['TZ'] = 'America/New_York';
    for (const [schedule, next] of Object.entries({
      '* * * * *': '2027-01-01T00:01',
      '5/10 * * * *': '2027-01-01T00:05',
      '@weekly': '2027-01-03T00:00',
      '0 0 15 * MON': '2027-01-04T00:00',
      '0 0 */2 * MON': '2027-01-11T00:00',
      '30 2 14 3 *': '2027-03-14T02:30',
      '0 0 29 feb ?': '2028-02-29T00:00',
    }))
      assert.equal(nextDue([schedule], Date.parse('2027-01-01T00:00Z')), Date.parse(`${next}Z`), schedule);
  });
});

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
    for (const text of ['', '{"expo": {"cron": 1}}', '{"cron": null}', '{"cron": []}', '[1 2]'])
      assert.deepEqual(parseAppJson(text), { jobs: [], warnings: [] });
  });

  it('is refused with the line of a job that is wrong', () => {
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
    ])
      assert.throws(() => parseList(GOOD, entry), /app\.json, line 3: This job can't be scheduled\./);
  });

  it('is refused if jobs would be lost, and warns of fields that it does not follow', () => {
    assert.throws(() => parseAppJson('{\n"a": 1\n"cron": []}'), /line 3: .*comma expected/);
    assert.throws(() => parseAppJson('{\n"cron": {}}'), /line 2: "cron" is not a list/);
    assert.throws(() => parseAppJson(`{"cron": ${'['.repeat(200_000)}`), /nested too deeply/);
    assert.match(parseList({ ...GOOD, timezone: 'CET' }).warnings.join(), /no field "timezone"/);
    assert.match(parseList({ ...GOOD, concurrency_policy: 'allow' }).warnings.join(), /always waits/);
    const tooMany = Array.from({ length: 21 }, (_, n) => ({ ...GOOD, command: `job ${n}` }));
    assert.throws(() => parseList(...tooMany), /line 22: The limit is 20/);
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

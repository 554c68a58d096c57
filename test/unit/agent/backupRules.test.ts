import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isBackupDue } from '../../../src/agent/backups/schedule';
import { isTestDue } from '../../../src/agent/backups/testSchedule';
import { adviseOnService, parseBucketUrl, type RestoreTest } from '../../../src/core/model/data/backups';

const MINUTE = 60_000;
const DAY = 86_400_000;

describe('The backup of one database', () => {
  it('is repeated after two minutes if it has given way, and after ten once that has lasted an hour', () => {
    const due = (tried: number, postponed: number) =>
      isBackupDue({ lastAt: 0, triedAt: -tried * MINUTE, postponedAt: -postponed * MINUTE, problem: 'No.' }, 0);
    assert.deepEqual([due(1, 1), due(2, 2), due(9, 60), due(10, 60)], [false, true, false, true]);
  });

  it('is tested when it first exists, then weekly, but daily until tables have come back', () => {
    const due = (days: number, test: Omit<RestoreTest, 'testedAt'>) =>
      isTestDue({ lastAt: 0, restoreTest: { ...test, testedAt: -days * DAY } }, 0);
    assert.deepEqual([isTestDue({}, 0), isTestDue({ lastAt: 0 }, 0)], [false, true]);
    for (const [test, days] of [
      [{ outcome: 'passed', tables: 1 }, 7],
      [{ outcome: 'incomplete', tables: 1 }, 7],
      [{ outcome: 'passed', tables: 0 }, 1],
      [{ outcome: 'failed' }, 1],
      [{ outcome: 'skipped' }, 1],
    ] as const)
      assert.deepEqual([due(days - 0.1, test), due(days, test)], [false, true], test.outcome);
  });
});

describe("A bucket's address", () => {
  it('may be that of the CDN of Spaces, or have a host after s3://', () => {
    for (const given of [
      'https://data.fra1.cdn.digitaloceanspaces.com/shop',
      'fra1.cdn.digitaloceanspaces.com/data/shop',
      's3://fra1.digitaloceanspaces.com/data/shop',
      's3://data.fra1.digitaloceanspaces.com/shop',
    ])
      assert.equal(parseBucketUrl(given), 'https://fra1.digitaloceanspaces.com/data/shop');
    assert.equal(parseBucketUrl('s3://example.com:9000/data'), 'https://example.com:9000/data');
  });

  it('means Amazon if it is only a name, and errors say so', () => {
    const url = parseBucketUrl('s3://example.com/shop') ?? '';
    assert.equal(url, 'https://s3.amazonaws.com/example.com/shop');
    assert.match(adviseOnService(url), /means Amazon S3/);
    assert.equal(adviseOnService('https://s3.example.com/data'), '');
  });
});

/** Which backups stay, with Debian's PostgreSQL, restic and Swift. */
import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { Repository } from '../../../../src/agent/backups/repository';
import { backUpNow, setUpBackups } from '../../../../src/agent/backups/schedule';
import { DAY, HOUR } from '../../../../src/core/model/measures';
import { restic, snapshotCopier, timesBefore, yearBefore } from '../../rig/oldBackups';
import { startS3Server } from '../../rig/s3Server';
import { addAppDatabase, agent, readStatus, stream } from './agent';
import { addDatabase, DEADLINE, query, restoreFrom } from './lab';
import { root } from './shop';

const s3 = await startS3Server(root);
after(s3.stop);
const blog = await addAppDatabase('blog', 'first');
await query(blog, 'CREATE TABLE posts AS SELECT n, md5(n::text) FROM generate_series(1, 20000) n');

it('A backup notices that a database has lost most of its rows, and that they are back', async () => {
  const bucket = s3.bucket('backups/shrinking');
  const backUp = async () => {
    await backUpNow(agent, stream);
    return (await readStatus())?.databases?.find(({ app }) => app === 'blog')?.shrinkage;
  };
  await setUpBackups(agent, stream, { bucket, cluster: 'deis' });
  await query(blog, 'DELETE FROM posts WHERE n > 2000');
  const { percent, completeAt } = (await backUp()) ?? assert.fail('The loss went unnoticed.');
  assert.ok(percent > 85 && percent < 95, `${percent}`);

  const repository = new Repository(bucket, DEADLINE);
  const complete = (await repository.list()).find(({ takenAt }) => takenAt === completeAt) ?? assert.fail();
  await restoreFrom(blog, repository.readDump(complete));
  assert.equal(await backUp(), undefined);
});

/** These tests take longer than the lab's deadline on a busy machine. */
const LATE = AbortSignal.timeout(1_200_000);
/** Monday, 9:00. restic does not take the present into account. */
const MONDAY = Date.UTC(2025, 5, 16, 9);

/** A repository with a real backup. `copy` stores that for a cluster at other times. */
async function openBucket(name: string) {
  const bucket = s3.bucket(`backups/${name}`);
  const repository = new Repository(bucket, LATE);
  await repository.openOrCreate();
  await repository.backUp('blog', blog.name, { cluster: 'deis', tag: 'original' });
  const [{ id } = assert.fail()] = await repository.list();
  const copier = await snapshotCopier(root, bucket, id);
  return {
    bucket,
    repository,
    id,
    copy: (tag: string, times: readonly number[]) => copier(times, { tags: ['deis-database', tag] }),
    timesOf: async (tag: string) => (await repository.listOwn({ cluster: 'deis', tag })).map(({ takenAt }) => takenAt),
    expire: (tag: string) => repository.expire({ cluster: 'deis', tag }),
    /** The command of version 0.5.0. */
    expireAsBefore: (tag: string) =>
      restic(
        root,
        bucket,
        'forget',
        `--tag=deis-database,${tag}`,
        `--tag=deis-apps,${tag}`,
        '--group-by=paths,tags',
        '--keep-last=48',
        '--keep-daily=30',
      ),
  };
}

describe('the expiry of backups', () => {
  it('takes none that version 0.5.0 would keep, also while old and new agents take turns', async () => {
    const { copy, timesOf, expire, expireAsBefore } = await openBucket('mixed');
    // Only old agents expire the backups of `old`.
    const addToBoth = (times: number[]) => Promise.all([copy('old', times), copy('mixed', times)]);
    // The last ones are from Back Up Now, several in an hour.
    await addToBoth([...timesBefore(MONDAY, 12, HOUR / 6), ...timesBefore(MONDAY - 2 * HOUR, 40, HOUR)]);
    await addToBoth(timesBefore(MONDAY - 2 * DAY, 32, DAY));
    await expireAsBefore('old');
    await expireAsBefore('mixed');
    await expire('mixed');
    assert.deepEqual(await timesOf('mixed'), await timesOf('old'));

    for (const [index, expireMixed] of [expire, expireAsBefore, expire].entries()) {
      await addToBoth(timesBefore(MONDAY + (index + 1) * DAY, 24, HOUR));
      await expireAsBefore('old');
      await expireMixed('mixed');
      const [old, mixed] = await Promise.all([timesOf('old'), timesOf('mixed')]);
      assert.deepEqual(
        old.filter((time) => !mixed.includes(time)),
        [],
      );
      assert.equal(mixed.length > old.length, expireMixed === expire);
    }
  });

  it('keeps four days of hours, 30 days and a year of months, and the oldest restores after a prune', async (t) => {
    const { bucket, repository, id, copy, timesOf, expire } = await openBucket('year');
    const all = yearBefore(MONDAY);
    await copy('own', all);
    await restic(root, bucket, 'forget', id);
    await expire('own');
    await repository.prune();

    const kept = await timesOf('own');
    const lastOfEach = (characters: number) => {
      const periodOf = (time = 0): string => new Date(time).toISOString().slice(0, characters);
      return all.filter((time, index) => periodOf(time) !== periodOf(all[index - 1]));
    };
    const wanted = [...all.slice(0, 96), ...lastOfEach(10).slice(0, 30), ...lastOfEach(7).slice(0, 13)];
    assert.deepEqual(kept, [...new Set(wanted)]);
    assert.ok(kept.includes(Date.UTC(2025, 5, 13, 14)), "The backup before Friday's DELETE at 14:37 is gone.");
    const stored = /"total_size":(\d+)/.exec(await restic(root, bucket, 'stats', '--json', '--mode=raw-data'))?.[1];
    const table = await query(blog, "SELECT pg_total_relation_size('posts')");
    t.diagnostic(`${kept.length} of ${all.length} backups stay. One takes ${stored} bytes for a table of ${table}.`);

    const oldest = (await repository.list()).at(-1) ?? assert.fail();
    assert.ok(MONDAY - oldest.takenAt > 340 * DAY);
    const restored = await addDatabase('restored');
    await restoreFrom(restored, repository.readDump(oldest));
    assert.equal(await query(restored, 'SELECT count(*) FROM posts'), '20000');
    await restic(root, bucket, 'check', '--read-data');
  });
});

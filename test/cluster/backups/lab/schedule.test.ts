/** The hourly backup of several databases, with Debian's PostgreSQL, restic and Swift. */
import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { KEPT_BACKUPS } from '../../../../src/core/defaults/backups';
import { databaseRecordName } from '../../../../src/agent/cluster/databaseRecord';
import { downloadBackup, dumpDatabase, listBackups } from '../../../../src/agent/backups/backupStreams';
import { Repository } from '../../../../src/agent/backups/repository';
import { CACHE, limitCache } from '../../../../src/agent/backups/cache';
import { backUpNow, backUpWhenDue, setUpBackups } from '../../../../src/agent/backups/schedule';
import { runSql } from '../../../../src/agent/database/sql';
import { removeFromDocker } from '../../../../src/agent/docker/api';
import { mustRun, runProgram } from '../../../../src/agent/system/program';
import type { AgentEvent } from '../../../../src/protocol';
import { relayBucket } from '../../rig/bucketRelay';
import { countRequests } from '../../rig/countingProxy';
import { startS3Server } from '../../rig/s3Server';
import { addAppDatabase, agent, passMinutes, readStatus, stream } from './agent';
import { DEADLINE, query, restoreFrom } from './lab';
import { root, sessionAppears, shop as copy } from './shop';

const s3 = await startS3Server(root);
const { bucket, requests, stop } = await countRequests(s3.bucket('backups'));
after(() => (stop(), s3.stop()));
// It takes restored dumps, and is not backed up.
await runSql(`ALTER ROLE "${copy.name}" RENAME TO copy; ALTER DATABASE "${copy.name}" RENAME TO copy`);
const spare = { ...copy, name: 'copy' };

const blog = await addAppDatabase('blog');
const shop = await addAppDatabase('shop', 'first');
await query(blog, "CREATE TABLE posts AS SELECT 'of the old blog' AS body");
await query(shop, 'CREATE TABLE a AS SELECT md5(n::text) FROM generate_series(1, 50000) n; CREATE TABLE b ()');
await setUpBackups(agent, stream, { bucket, cluster: 'deis' });

const list = async (app: string) => (await new Repository(bucket, DEADLINE).list()).filter((each) => each.app === app);
const afterMinutes = (minutes: number) => passMinutes(minutes).then(() => backUpWhenDue(agent));
const minutesSinceBackups = async () =>
  (await readStatus())?.databases?.map(({ lastAt = 0 }) => Math.floor((Date.now() - lastAt) / 600_000) * 10);
const DUMP = "application_name ^@ 'pg_dump'";

/** A transaction that changes `b`, and goes on with `then` once a dump waits for it. The dump has locked `a` by then. */
function migrateDuringDump(then: string) {
  const script = `BEGIN; LOCK b; DO $$ BEGIN
    WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.05); END LOOP; END $$; ${then}; COMMIT`;
  const done = runSql(`SET search_path = public; ${script}`, { database: shop.name, timeoutMs: 120_000 });
  return { done, hasBegun: sessionAppears("wait_event = 'PgSleep' AND query ~ 'WHILE NOT EXISTS'") };
}

describe('a dump', () => {
  it('with a stalled reader gives way to a migration, even to one that waits in short tries', async () => {
    const TRIES = `SET lock_timeout = '300ms'; DO $$ BEGIN LOOP
      BEGIN ALTER TABLE b ADD y int; EXIT; EXCEPTION WHEN lock_not_available THEN PERFORM pg_sleep(0.3); END; END LOOP; END $$`;
    for (const migration of ['ALTER TABLE b ADD x int', TRIES]) {
      const dumping = dumpDatabase(agent, { ...stream, drained: () => migrated }, { app: 'shop' });
      const migrated: Promise<void> = sessionAppears(`${DUMP} AND query ^@ 'COPY'`).then(async () => {
        await query(shop, migration);
      });
      await assert.rejects(dumping, { code: 'busy', message: /ALTER TABLE or TRUNCATE was waiting/ });
      await migrated;
    }
  });

  it('that has given way is repeated without an alert, and shows as failing after an hour', async () => {
    const interrupted = async (minutes: number) => {
      // PostgreSQL would fail the migration for this deadlock. The dump has checked for one before it began.
      const migration = migrateDuringDump("SET deadlock_timeout = '20s'; SELECT pg_sleep(1.2); LOCK a");
      await migration.hasBegun;
      await Promise.all([assert.rejects(afterMinutes(minutes), /shop.*was stopped/), migration.done]);
      return (await readStatus())?.problem;
    };
    assert.equal(await interrupted(60), undefined);
    assert.deepEqual(await minutesSinceBackups(), [0, 60]);
    assert.match((await interrupted(60)) ?? '', /backup of shop failed.*was stopped/);
  });
});

describe('the hourly backup', () => {
  it('retries only the database that has failed', async () => {
    await afterMinutes(5);
    assert.deepEqual(await minutesSinceBackups(), [0, 120]);
    await afterMinutes(5);
    assert.deepEqual([await minutesSinceBackups(), (await readStatus())?.problem], [[10, 0], undefined]);
  });

  it('downloads as little from a bucket with many backups as from one with few', async (t) => {
    const counts = [];
    for (const round of [1, 2]) {
      await query(shop, `CREATE TABLE round${round} ()`);
      requests.length = 0;
      await backUpNow(agent, stream);
      counts.push(requests.length);
      await listBackups(agent, stream, {});
      assert.deepEqual(
        requests.filter((line) => /^GET \/backups\/(?:snapshots|index)\/\w/.test(line)),
        [],
      );
    }
    t.diagnostic(`Requests for two databases: ${counts.join(', ')}.`);
    await limitCache();
    await mustRun(['fallocate', '--length=201M', `${CACHE}/of-a-former-bucket`]);
    await limitCache();
    assert.equal(await runProgram(['test', '-e', CACHE]), 1);
  });

  it('does not keep Set Up Backups waiting when its bucket has gone', async () => {
    const relay = await relayBucket(bucket);
    await setUpBackups(agent, stream, { bucket: { ...bucket, ...relay.bucket }, cluster: 'deis' });
    const BLOCKER = "query ^@ 'SELECT pg_sleep(120)'";
    const script = 'BEGIN; LOCK public.b; SELECT pg_sleep(120)';
    const blocking = assert.rejects(runSql(script, { database: shop.name, timeoutMs: 120_000 }));
    await sessionAppears(BLOCKER);
    const stopped = assert.rejects(afterMinutes(60), /stopped for Set Up Backups/);
    await sessionAppears(`${DUMP} AND wait_event_type = 'Lock'`);
    relay.stop();
    await runSql(`SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE ${BLOCKER}`);

    await Promise.all([blocking, stopped, setUpBackups(agent, stream, { bucket, cluster: 'deis' })]);
    assert.deepEqual([(await readStatus())?.url, await minutesSinceBackups()], [bucket.url, [0, 0]]);
  });

  it('succeeds despite the lock of a dead node, and reports only after a day that nothing expires', async () => {
    const env = {
      RESTIC_REPOSITORY: `s3:${bucket.url}`,
      RESTIC_PASSWORD: bucket.passphrase,
      AWS_ACCESS_KEY_ID: bucket.accessKeyId,
      AWS_SECRET_ACCESS_KEY: bucket.secretAccessKey,
    };
    const DIE = `echo dead > /proc/sys/kernel/hostname; exec restic --no-cache backup --stdin-from-command -- sh -c 'kill -9 $PPID'`;
    await runProgram(['unshare', '--uts', 'sh', '-ec', DIE], { env });
    assert.equal((await new Repository(bucket, DEADLINE).listLocks()).length, 1);
    await setUpBackups(agent, stream, { bucket, cluster: 'deis' });
    await afterMinutes(60);
    const problems = async () => [(await readStatus())?.problem, (await readStatus())?.expiryProblem?.slice(0, 32)];
    assert.deepEqual(await problems(), [undefined, undefined]);
    await passMinutes(24 * 60);
    assert.deepEqual(await problems(), [undefined, 'Expired backups were not deleted']);
    await mustRun(['restic', '--no-cache', 'unlock', '--remove-all'], { env });
  });

  it('expires the backups of the others while one fails, but not those of a destroyed database with the same name', async () => {
    Object.assign(KEPT_BACKUPS, { newest: 1, hours: 0, days: 0, months: 0 });
    const [old] = await list('blog');
    await runSql(`DROP DATABASE ${blog.name}; DROP ROLE ${blog.name}`);
    await removeFromDocker(`/configs/${databaseRecordName('blog')}`);
    await addAppDatabase('blog', 'second');
    await runSql(`ALTER DATABASE ${shop.name} ALLOW_CONNECTIONS false`);
    await assert.rejects(afterMinutes(0), /backup of shop failed/);
    const { problem, expiryProblem } = (await readStatus()) ?? {};
    assert.deepEqual([problem?.slice(0, 25), expiryProblem], ['The backup of shop failed', undefined]);
    assert.deepEqual((await list('blog')).slice(1), [old]);

    const chunks: Buffer[] = [];
    const send = (event: AgentEvent) =>
      void (event.event === 'output' && chunks.push(Buffer.from(event.text, 'base64')));
    const id = old?.id ?? '';
    await assert.rejects(downloadBackup(agent, stream, { id, app: 'shop' }), /is of blog, not of shop/);
    await downloadBackup(agent, { ...stream, send }, { id });
    await restoreFrom(spare, Buffer.concat(chunks));
    assert.equal(await query(spare, 'TABLE posts'), 'of the old blog');
  });
});

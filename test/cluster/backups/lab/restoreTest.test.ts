/** The restore test, with Debian's PostgreSQL, restic and Swift. The observer of the outages sees it run unasked. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Readable } from 'node:stream';
import { after, afterEach, describe, it } from 'node:test';
import { testBackup } from '../../../../src/agent/backups/restoreTest';
import { setUpBackups } from '../../../../src/agent/backups/schedule';
import { SCRATCH_FOLDER } from '../../../../src/agent/backups/scratchServer';
import { testRestore } from '../../../../src/agent/backups/testSchedule';
import { DATABASE_USER } from '../../../../src/agent/database/server/folders';
import { runSql } from '../../../../src/agent/database/sql';
import { mustRun, runProgram } from '../../../../src/agent/system/program';
import { DATABASE_FOLDER } from '../../../../src/protocol/database/server';
import { eventually } from '../../rig/eventually';
import { startS3Server } from '../../rig/s3Server';
import { addAppDatabase, agent, readStatus, stream } from './agent';
import { DEADLINE, query } from './lab';
import { root, shop } from './shop';

const s3 = await startS3Server(root);
after(s3.stop);
await mustRun(['useradd', '--system', '--user-group', DATABASE_USER]);
await mustRun(['mkdir', DATABASE_FOLDER]);
await runSql(`DROP DATABASE "${shop.name}"`);
const blog = await addAppDatabase('blog');

let freeGb = 50;
Object.assign(fs, { statfsSync: () => ({ bavail: freeGb, blocks: 100, bsize: 2 ** 30 }) });
syncBuiltinESMExports();

const SERVER = `${SCRATCH_FOLDER}/server`;
const BACKUP = { id: 'abc', app: 'blog', cluster: 'deis', takenAt: 0, bytes: 1 };
const testSql = (sql: string, signal = DEADLINE) => testBackup(BACKUP, () => Readable.from([Buffer.from(sql)]), signal);

/** Resolves with the id of the scratch server's session, which uses the processor and notices nothing. */
const BUSY = 'CREATE TABLE t (); DO $$ BEGIN LOOP END LOOP; END $$;';
const findBusySession = () =>
  eventually(
    async () =>
      (await runSql("SELECT pid FROM pg_stat_activity WHERE query ~ '^DO .* LOOP END'", { sockets: SERVER }))[0] ??
      assert.fail(),
    120_000,
    200,
  );
const hasEnded = (pid: string) => eventually(() => assert.rejects(fs.promises.readlink(`/proc/${pid}/exe`)));

describe('the restore test', () => {
  afterEach(async () => {
    freeGb = 50;
    assert.equal(await runProgram(['test', '-e', SERVER]), 1);
  });

  it('restores the newest backups from the bucket, stores the results, and leaves the real server alone', async () => {
    await addAppDatabase('empty');
    await query(blog, 'CREATE TABLE posts AS SELECT generate_series(1, 1234) n; CREATE TABLE drafts ()');
    await setUpBackups(agent, stream, { bucket: s3.bucket('backups'), cluster: 'deis' });
    await query(blog, 'TRUNCATE posts');
    const databases = await runSql('SELECT datname FROM pg_database');

    const { tests } = await testRestore(agent, stream);

    assert.deepEqual(
      tests.map(({ app, outcome, tables, rows, detail }) => [app, outcome, tables, rows, detail]),
      [
        ['blog', 'passed', 2, 1234, undefined],
        ['empty', 'passed', 0, 0, undefined],
      ],
    );
    assert.deepEqual(
      (await readStatus())?.databases?.map(({ app, restoreTest }) => ({ app, ...restoreTest })),
      tests,
    );
    assert.deepEqual(await runSql('SELECT datname FROM pg_database'), databases);
    assert.equal(await runProgram(['test', '-e', SCRATCH_FOLDER]), 1);
  });

  it("has the role's settings and rights, and fails if rows are lost", async () => {
    await runSql(`ALTER ROLE ${blog.name} SET work_mem = '77MB'`);
    const { outcome, detail } = await testSql(`CREATE TABLE public.t (n int);\nCOPY public.t (n) FROM stdin;\n1\n2\n\\.
DELETE FROM public.t WHERE n = 1 AND current_setting('work_mem') = '77MB' AND current_setting('is_superuser') = 'off';`);
    assert.equal(outcome, 'failed');
    assert.match(detail ?? '', /has 2 rows of .*t, but 1 came back/);
  });

  it('is skipped without room, and stops its server when the disk fills', async () => {
    freeGb = 4;
    assert.match((await testSql(BUSY)).detail ?? '', /needs 4\.[78]\d? GB of free disk, and the node has 4 GB/);
    freeGb = 50;
    const testing = testSql(BUSY);
    const pid = await findBusySession();
    assert.equal(await fs.promises.readFile(`/proc/${pid}/oom_score_adj`, 'utf8'), '1000\n');
    freeGb = 4;
    assert.equal((await testing).outcome, 'skipped');
    await hasEnded(pid);
  });

  it('has no result if it is cancelled', async () => {
    const cancel = new AbortController();
    const testing = assert.rejects(testSql(BUSY, cancel.signal), { name: 'AbortError' });
    const pid = await findBusySession();
    cancel.abort();
    await testing;
    await hasEnded(pid);
  });
});

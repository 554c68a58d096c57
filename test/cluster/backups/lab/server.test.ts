/** The server's limits and guards, with Debian's PostgreSQL. */
import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { endBulkWrite, endLargestSort } from '../../../../src/agent/database/server/diskGuards';
import { diskParameters, planDiskLimits } from '../../../../src/agent/database/server/diskLimits';
import { limitProcess, planQueryMemory, readSession } from '../../../../src/agent/database/server/queryMemory';
import { renewLostSlot } from '../../../../src/agent/database/server/slots';
import { runSql, SOCKET_ENV } from '../../../../src/agent/database/sql';
import { MB } from '../../../../src/agent/limits/budget';
import { runProgram } from '../../../../src/agent/system/program';
import { APPS_ROLE, POSTGRES_PROGRAMS } from '../../../../src/protocol/database/server';
import { eventually } from '../../rig/eventually';
import { mountBackupPrograms } from '../../rig/s3Server';
import { addDatabase, DEADLINE, startPostgres, stopPostgres } from './lab';

await startPostgres(await mountBackupPrograms());
after(stopPostgres);
const app = await addDatabase('app_busy');
await runSql(`CREATE ROLE ${APPS_ROLE} ROLE ${app.name}`);

/** One session of the app, which goes on after an error. Gives the rows and the errors. */
async function asApp(script: string): Promise<string> {
  const lines: string[] = [];
  const env = { ...SOCKET_ENV, PGUSER: app.name, PGPASSWORD: app.password };
  const onLine = (line: string): void => void lines.push(line);
  await runProgram([`${POSTGRES_PROGRAMS}/psql`, '-XqAt'], { stdin: [script], env, onLine, signal: DEADLINE });
  return lines.join('\n');
}

const findSession = (condition: string): Promise<number> =>
  eventually(async () =>
    Number((await runSql(`SELECT pid FROM pg_stat_activity WHERE ${condition}`))[0] ?? assert.fail()),
  );
const SLEEPS = "wait_event = 'PgSleep'";
const wake = () => runSql(`SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE ${SLEEPS}`);
const configure = (parameters: Record<string, string>) =>
  runSql(
    `${Object.entries(parameters)
      .map(([name, value]) => `ALTER SYSTEM SET ${name} = '${value}';`)
      .join('')} SELECT pg_reload_conf()`,
  );

describe('the memory of a session on the smallest node', async () => {
  const [postmaster] = await runSql("SELECT split_part(pg_read_file('postmaster.pid'), E'\\n', 1)");
  await limitProcess(Number(postmaster), planQueryMemory({ kind: 'droplet', memory: 960 * MB, available: 0 }).each);

  it('is too little for a runaway query, whose session goes on', async () => {
    const answer = await asApp(`SELECT length(json_agg(repeat('x', 1000))::text) FROM generate_series(1, 500000);
      SELECT 'alive'`);
    assert.match(answer, /out of memory/);
    assert.match(answer, /^alive$/m);
  });

  it('is enough for indexes that use 256 MB', async () => {
    await runSql('CREATE EXTENSION vector SCHEMA public', { database: app.name });
    const answer = await asApp(`SET maintenance_work_mem = '256MB'; SET client_min_messages = error;
      CREATE TEMP TABLE items AS SELECT array_fill(1, ARRAY[1536])::vector(1536) AS embedding;
      CREATE INDEX ON items USING ivfflat (embedding vector_l2_ops) WITH (lists = 500);
      CREATE TEMP TABLE wide AS SELECT generate_series(1, 600000) n;
      CREATE INDEX ON wide (n, repeat(chr(65 + n % 2), 480)); SELECT 'built'`);
    assert.equal(answer, 'built');
  });

  it('is read from its process', async () => {
    const session = asApp('SELECT pg_sleep(200)');
    const [found] = readSession(await findSession(SLEEPS));
    assert.deepEqual([found?.database, found?.isOwn], [app.name, false]);
    assert.ok(found !== undefined && found.bytes > 0 && found.bytes < 24 * MB);
    assert.deepEqual(readSession(await findSession("backend_type = 'checkpointer'")), []);
    await Promise.all([wake(), session]);
  });
});

describe('the disk', () => {
  it('may have any size', async () => {
    for (const freeBytes of [0, 50e9, 1e14])
      await configure(diskParameters(planDiskLimits({ freeBytes, logBytes: 0, isKeptForAbsent: false })));
  });

  it('loses the session with the most temporary files first', async () => {
    const sorts = [40_000, 10_000].map((rows) =>
      asApp(`BEGIN; DECLARE held CURSOR FOR SELECT n, repeat('x', 900) FROM generate_series(1, ${rows}) n ORDER BY 1 DESC;
        MOVE 1 IN held; SELECT pg_sleep(200)`),
    );
    await findSession(`(SELECT count(*) FROM pg_stat_activity WHERE ${SLEEPS}) = 2`);
    assert.equal(await endLargestSort(100 * MB), undefined);
    assert.equal(await endLargestSort(20 * MB), app.name);
    assert.match((await sorts[0]) ?? '', /terminating connection/);
    assert.equal(await endLargestSort(20 * MB), undefined);
    await wake();
    assert.match((await sorts[1]) ?? '', /canceling statement/);
  });

  const makeSlot = (name: string) => runSql(`SELECT pg_create_physical_replication_slot('${name}', true)`);
  const fillLog = (files: number) =>
    runSql(`SELECT pg_logical_emit_message(false, 'test', ''), pg_switch_wal() FROM generate_series(1, ${files})`);

  it('loses a long write only when the awaited standbys are about to lose their log', async () => {
    await configure({ max_slot_wal_keep_size: '128MB' });
    await makeSlot('slow');
    await fillLog(6);
    // A new slot begins at the last checkpoint.
    await runSql('CHECKPOINT');
    await makeSlot('quick');
    const waiting = asApp('BEGIN; CREATE TABLE innocent (); SELECT pg_sleep(200)');
    await findSession(SLEEPS);
    const bulk = asApp(`DO $$ BEGIN CREATE TABLE bulk ();
      WHILE clock_timestamp() < now() + interval '100 s' LOOP END LOOP; END $$`);
    await findSession("query LIKE 'DO%' AND xact_start < now() - interval '1 s'");
    assert.equal(await endBulkWrite(1, 64 * MB), undefined);
    assert.equal(await endBulkWrite(2, 64 * MB), app.name);
    assert.match(await bulk, /terminating connection/);
    assert.equal(await endBulkWrite(2, 64 * MB), undefined);
    await Promise.all([wake(), waiting]);
  });

  it('has a lost slot dropped, and no other', async () => {
    await fillLog(4);
    await runSql('CHECKPOINT');
    const slots = () => runSql("SELECT slot_name, wal_status = 'lost' FROM pg_replication_slots ORDER BY 1");
    await renewLostSlot([]);
    await renewLostSlot(['quick']);
    assert.deepEqual(await slots(), ['quick|f', 'slow|t']);
    await renewLostSlot(['quick', 'slow']);
    assert.deepEqual(await slots(), ['quick|f']);
  });
});

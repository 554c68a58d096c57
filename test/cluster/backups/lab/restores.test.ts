/** What a restore does around the loading of its dump, with Debian's PostgreSQL. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { beforeEach, describe, it, type TestContext } from 'node:test';
import type { Agent } from '../../../../src/agent/apps/agent';
import { sparePasswordOf } from '../../../../src/agent/apps/variables/spareLogin';
import { createSpareScript } from '../../../../src/agent/database/apps/spareRole';
import { newAppRecord } from '../../../../src/agent/cluster/appRecord';
import { rowSecurity } from '../../../../src/agent/gate/rowSecurity';
import { dropKept, dropLeftovers, listKept } from '../../../../src/agent/restore/database/keptData';
import { load, restoreKept } from '../../../../src/agent/restore/database/restore';
import { atPaceOfStandbys } from '../../../../src/agent/restore/database/pace';
import { review } from '../../../../src/agent/restore/database/review';
import { KeptDataInTheWay, whileDisksHaveRoom } from '../../../../src/agent/restore/database/room';
import { runSql, SOCKET_ENV, SUPERUSER_ENV } from '../../../../src/agent/database/sql';
import { mustRun, runProgram } from '../../../../src/agent/system/program';
import { POSTGRES_PROGRAMS } from '../../../../src/protocol/database/server';
import { eventually } from '../../rig/eventually';
import { addDatabase, DEADLINE, query, restoreFrom } from './lab';
import { connect, CONTENT, content, custom, former, sessionAppears, shop, sideDatabases } from './shop';

const HOUR = 3_600_000;
const loadText = (sql: string) => load(shop, Readable.from(Buffer.from(sql)), DEADLINE, { allowMissing: true });
const keptIds = async () => (await listKept()).map(({ id }) => id);
const dropAllKept = async () => await dropKept(await keptIds());

await restoreFrom(shop, custom);

describe('the switch', () => {
  beforeEach(dropAllKept);

  it('works while the app holds all of its connections, keeps its settings, and can be undone', async () => {
    await runSql(`ALTER ROLE "${shop.name}" CONNECTION LIMIT 2; ALTER DATABASE "${shop.name}" SET work_mem = '5MB'`);
    const sessions = [connect('SELECT 42'), connect('BEGIN; LOCK notes')];
    await Promise.all([sessionAppears("query = 'SELECT 42;'"), sessionAppears("query = 'LOCK notes;'")]);
    await runSql(createSpareScript(shop.name, 'key'));
    await restoreFrom({ ...shop, sparePassword: sparePasswordOf('key', shop.name) }, 'CREATE TABLE other AS SELECT 8;');
    assert.deepEqual(await Promise.all(sessions.map(({ end }) => end())), [2, 2]);
    assert.equal(await query(shop, "TABLE other; SHOW work_mem; SELECT to_regclass('notes') IS NULL"), '8\n5MB\nt');
    await assert.rejects(restoreKept(former.name), /nothing to undo/);
    await restoreKept(shop.name);
    assert.equal(await query(shop, CONTENT), content);
    await runSql(`ALTER ROLE "${shop.name}" CONNECTION LIMIT -1`);
  });

  it('keeps the live data through further restores and undos, each for its own day', async () => {
    await query(shop, "CREATE TABLE t AS SELECT 'live'");
    await restoreFrom(shop, "CREATE TABLE t AS SELECT 'ten';");
    const [live = ''] = await keptIds();
    await restoreFrom(shop, "CREATE TABLE t AS SELECT 'nine';");
    await restoreKept(shop.name);
    assert.equal(await query(shop, 'TABLE t'), 'ten');
    await assert.rejects(restoreKept(former.name, live), /has no kept data/);
    await restoreKept(shop.name, live);
    assert.equal(await query(shop, 'TABLE t'), 'live');
    await assert.rejects(restoreKept(shop.name, live), /has no kept data/);

    const [newer, older] = await listKept();
    assert.ok(newer && older);
    assert.deepEqual(await runSql('TABLE public.t', { database: older.id }), ['nine']);
    await dropLeftovers(older.keptAt + 24 * HOUR);
    assert.deepEqual(await keptIds(), [newer.id, older.id]);
    await dropLeftovers(older.keptAt + 24 * HOUR + 1);
    assert.deepEqual(await runSql('TABLE public.t', { database: (await keptIds()).join() }), ['ten']);
  });

  it('undoes the last restore also if the clock of an earlier primary was ahead', async () => {
    await runSql(`CREATE DATABASE deis_replaced_${Date.now() + HOUR} OWNER "${shop.name}"`);
    await restoreFrom(shop, "CREATE TABLE t AS SELECT 'wrong';");
    await restoreKept(shop.name);
    assert.equal(await query(shop, 'TABLE t'), 'live');
  });

  it('removes all leftovers in time, and spares the restore that runs', async () => {
    await runSql(`CREATE DATABASE deis_restore_1; CREATE DATABASE deis_replaced_1 IS_TEMPLATE true;
      CREATE DATABASE deis_replaced_${Date.now()} OWNER "${shop.name}";
      UPDATE pg_database SET datconnlimit = -2 WHERE datname ~ '^deis_replaced_..'`);
    await assert.rejects(restoreKept(shop.name), /nothing to undo/);
    async function* tidiedMeanwhile() {
      await dropLeftovers();
      yield Buffer.from('CREATE TABLE waiting ();');
    }
    const id = await load(shop, tidiedMeanwhile(), DEADLINE);
    await dropLeftovers();
    assert.deepEqual(await sideDatabases(''), [id]);
    await dropLeftovers(Date.now() + 25 * HOUR);
    assert.deepEqual(await sideDatabases(''), []);
  });

  it('needs consent to go on without a constraint', async () => {
    const sql = `CREATE TABLE t (expires timestamptz); INSERT INTO t VALUES ('2001-01-01');
ALTER TABLE ONLY t ADD CONSTRAINT is_valid CHECK (expires > now());`;
    await assert.rejects(restoreFrom(shop, sql), /is_valid.*"allowMissing": true.*not changed/s);
    assert.deepEqual(await sideDatabases(''), []);
    const id = await loadText(sql);
    assert.match((await review(shop.name, id, DEADLINE)).missing.join(), /is_valid/);
    await assert.rejects(restoreKept(shop.name, id), /is_valid.*not changed/s);
    assert.equal(await query(shop, 'TABLE t'), 'live');
    assert.match((await restoreKept(shop.name, id, { allowMissing: true })).join(), /is_valid/);
    assert.equal(await query(shop, 'SELECT count(*) FROM t'), '1');
  });
});

describe('the search path', () => {
  const DUMP = `CREATE SCHEMA "Héroku, ext"; CREATE EXTENSION citext WITH SCHEMA "Héroku, ext";
CREATE TABLE public.users (mail "Héroku, ext".citext); INSERT INTO public.users VALUES ('Ann');`;

  for (const [index, subject] of ['DATABASE %', 'ROLE %', 'ROLE % IN DATABASE %'].entries())
    it(`finds the restored extensions, and the older tables after an undo, with ALTER ${subject}`, async () => {
      const app = await addDatabase(`app_path${index}`);
      const asApp = async (sql: string): Promise<string> => {
        const lines: string[] = [];
        const env = { ...SOCKET_ENV, PGUSER: app.name, PGPASSWORD: app.password, PGCLIENTENCODING: 'UTF8' };
        await runProgram([`${POSTGRES_PROGRAMS}/psql`, '-qAt'], {
          stdin: [sql],
          env,
          onLine: (line) => void lines.push(line),
        });
        return lines.join('\n');
      };
      const setPath = (path: string) => asApp(`ALTER ${subject.replaceAll('%', app.name)} SET search_path = ${path}`);
      await asApp("CREATE SCHEMA mine; CREATE TABLE mine.users AS SELECT 'older'");
      await setPath('mine, public');
      await restoreFrom(app, DUMP);
      assert.match(
        await asApp("SHOW search_path; SELECT mail FROM users WHERE mail = 'ANN'"),
        /^mine, public, .*"Héroku, ext"\nAnn$/,
      );
      await setPath('public, "Héroku, ext"');
      await restoreKept(app.name);
      assert.equal(await asApp('TABLE users'), 'older');
      await restoreKept(app.name);
      assert.equal(await asApp("SELECT mail FROM users WHERE mail = 'ANN'"), 'Ann');
    });
});

describe("a dump's row level security", () => {
  const SECURED = 'CREATE TABLE secrets (id int); ALTER TABLE secrets ENABLE ROW LEVEL SECURITY;';
  const WITH_ROLE = `${SECURED} GRANT SELECT ON secrets TO reader;`;
  async function refused(id: string): Promise<string[]> {
    const restore = { database: 'tenants', id, isUndo: false };
    const old = newAppRecord('tenants');
    const found = await rowSecurity({} as Agent, { what: 'restore', old, app: old, restore }, DEADLINE);
    return found.flatMap(({ facts = [] }) => facts.map(({ name }) => name));
  }

  it('needs consent only if it has bound a role, is new, and comes from outside', async () => {
    const login = await addDatabase('app_tenants');
    const judge = async (sql: string, isBackup = false) =>
      await refused(await load(login, Readable.from(Buffer.from(sql)), DEADLINE, { isBackup }));
    assert.deepEqual(await judge(WITH_ROLE), ['secrets']);
    assert.deepEqual(await judge(SECURED), []);
    assert.deepEqual(await judge(`${SECURED} GRANT SELECT ON secrets TO anon;`), []);
    assert.deepEqual(await judge(WITH_ROLE, true), []);
    await query(login, SECURED);
    assert.deepEqual(await judge(WITH_ROLE), []);
    await dropAllKept();
  });
});

describe('the review', () => {
  const table = (name: string, rows: number) => `CREATE TABLE ${name} AS SELECT generate_series(1, ${rows}) AS n;\n`;
  const linesOf = ({ tables }: Awaited<ReturnType<typeof review>>) =>
    tables.map(({ name, change, before, after }) => `${name} ${change} ${before?.rows} ${after?.rows}`);

  it('puts the losses first, sees past row level security, and runs no function of the app', async () => {
    const odd = '"it\'s $$ :a ""b"""';
    await restoreFrom(
      shop,
      table('same', 5) + table('grows', 1) + table('little', 9) + table('orders', 100) + table(odd, 2),
    );
    await query(
      shop,
      `ALTER TABLE orders ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; SELECT lo_create(0);
      CREATE FUNCTION trap() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1'; CREATE INDEX ON same ((n + trap()));
      CREATE OR REPLACE FUNCTION trap() RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 1 / 0'`,
    );
    const id = await loadText(
      table('same', 5) + table('grows', 7) + table('little', 8) + table('orders', 0) + table('fresh', 3),
    );
    const found = await review(shop.name, id, DEADLINE);
    assert.deepEqual(linesOf(found), [
      `${odd} gone 2 undefined`,
      '(large objects) gone 1 undefined',
      'orders fewer 100 0',
      'little fewer 9 8',
      'fresh new undefined 3',
      'grows more 1 7',
      'same same 5 5',
    ]);
    assert.deepEqual([found.before, found.after.rows], [{ tables: 6, rows: 118, accuracy: 'exact' }, 23]);
  });

  it('estimates a locked and a large table, and still works if the current data is unreadable', async () => {
    await query(
      shop,
      `CREATE UNLOGGED TABLE large WITH (fillfactor = 10) AS SELECT repeat('x', 500) FROM generate_series(1, 9000); ANALYZE large`,
    );
    const id = await loadText(table('little', 0));
    const session = connect('BEGIN; LOCK little; SELECT 43');
    await sessionAppears("query = 'SELECT 43;'");
    const { tables } = await review(shop.name, id, DEADLINE);
    assert.equal(await session.end(), 0);
    assert.deepEqual(
      ['large', 'little', 'same'].map((name) => tables.find((each) => each.name === name)?.before),
      [
        { rows: 9000, accuracy: 'estimate' },
        { rows: 9, accuracy: 'estimate' },
        { rows: 5, accuracy: 'exact' },
      ],
    );
    await runSql(`ALTER DATABASE "${shop.name}" ALLOW_CONNECTIONS false`);
    assert.equal((await review(shop.name, id, DEADLINE)).before, undefined);
    await restoreKept(shop.name, id);
  });

  it('names a limited number of tables, and counts them all', async () => {
    await query(shop, "SELECT format('CREATE TABLE t%s ()', n) FROM generate_series(1, 5100) n \\gexec");
    const { tables, changes, before } = await review(shop.name, await loadText(table('little', 0)), DEADLINE);
    assert.deepEqual([tables.length, changes, before?.tables], [5_000, { gone: 5_100, same: 1 }, 5_101]);
  });
});

describe('room', () => {
  it('names the kept data that would make room, and deletes none', async () => {
    let freeBytes = 2 ** 31;
    const agent = {
      view: { known: { members: [{}], state: {} } },
      peers: { answers: () => true, lastReport: () => ({ database: { freeBytes } }) },
    } as unknown as Agent;
    const fillUntil = (left: number) => {
      freeBytes = 2 ** 31;
      return whileDisksHaveRoom(agent, { bytes: 0, signal: DEADLINE }, (signal) => {
        freeBytes = left;
        return load(shop, Readable.from(Buffer.from('CREATE TABLE t (); SELECT pg_sleep(300);')), signal);
      });
    };
    const before = await keptIds();
    await assert.rejects(fillUntil(1.5 * 2 ** 30 - 1), (error) => {
      assert.ok(error instanceof KeptDataInTheWay);
      assert.match(error.message, new RegExp(`no room.*${before[0]} \\(app_my-shop, loaded .* MB\\).*"deleteKept"`));
      return true;
    });
    await assert.rejects(fillUntil(0), /no room.*Free some space first/);
    assert.deepEqual([await keptIds(), await sideDatabases('restore')], [before, []]);
  });
});

describe('the pace', () => {
  const MB = 2 ** 20;
  const awaitStandbys = (names: string) =>
    runSql(`ALTER SYSTEM SET synchronous_standby_names = '${names}'; SELECT pg_reload_conf()`);

  /** To the primary, pg_receivewal is a standby. Resolves with its process id. */
  async function startStandby(t: TestContext, name: string): Promise<number> {
    const stop = new AbortController();
    let pid = 0;
    const script = `mkdir /srv/${name}; echo $$; exec ${POSTGRES_PROGRAMS}/pg_receivewal --synchronous -D /srv/${name}`;
    const options = { env: { ...SUPERUSER_ENV, PGAPPNAME: name }, signal: stop.signal };
    runProgram(['sh', '-c', script], { ...options, onLine: (line) => void (pid ||= Number(line)) }).catch(
      () => undefined,
    );
    t.after(() => stop.abort());
    const STATE = `SELECT sync_state FROM pg_stat_replication WHERE application_name = '${name}'`;
    await eventually(async () => assert.deepEqual(await runSql(STATE), ['quorum']), 60_000, 50);
    return pid;
  }

  /** Each chunk stands for 2 MB of log. Resolves with the largest lag of the standby `fast`. */
  async function write(chunks: number, onChunk: () => void): Promise<number> {
    const WRITE = `SELECT pg_logical_emit_message(false, '', repeat('x', ${2 * MB}), true) IS NULL;
      SELECT pg_current_wal_lsn() - flush_lsn FROM pg_stat_replication WHERE application_name = 'fast'`;
    let most = 0;
    for await (const sql of atPaceOfStandbys(Readable.from(Array(chunks).fill(Buffer.from(WRITE))), DEADLINE)) {
      most = Math.max(most, Number((await runSql(String(sql)))[1]));
      onChunk();
    }
    return most;
  }

  it('follows the standby that commits wait for, and not one that hangs', async (t) => {
    await mustRun(['sh', '-c', "echo 'local replication postgres peer map=root' >> /srv/data/pg_hba.conf"]);
    await awaitStandbys('ANY 1 (fast, hung, absent)');
    t.after(() => awaitStandbys(''));
    const fast = await startStandby(t, 'fast');
    process.kill(await startStandby(t, 'hung'), 'SIGSTOP');

    // The standby runs only while the writer pauses.
    process.kill(fast, 'SIGSTOP');
    const paused = setTimeout(() => process.kill(fast, 'SIGCONT'), 300);
    const lag = await write(25, () => (process.kill(fast, 'SIGSTOP'), paused.refresh())).finally(() =>
      clearTimeout(paused),
    );
    assert.ok(lag < 25 * MB, `The lag grew to ${lag / MB} MB.`);

    // Now no standby gets any further.
    assert.ok((await write(12, () => undefined)) > 20 * MB);
  });
});

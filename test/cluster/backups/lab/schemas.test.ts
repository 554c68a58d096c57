/** A project's own SQL files in an empty database, with Debian's PostgreSQL. */
import assert from 'node:assert/strict';
import { after, beforeEach, describe, it } from 'node:test';
import { COUNT_RELATIONS } from '../../../../src/agent/apps/sql/emptyDatabase';
import { readSqlRecord } from '../../../../src/agent/apps/sql/sqlRecord';
import { applySchema } from '../../../../src/agent/database/dumps/applySchema';
import { ALLOW_MODDATETIME } from '../../../../src/agent/database/moddatetime';
import { runSql, SOCKET_ENV, whileHolding } from '../../../../src/agent/database/sql';
import { mountBackupPrograms } from '../../rig/s3Server';
import { addDatabase, DEADLINE, dump, query, restoreFrom, startPostgres, stopPostgres } from './lab';

await startPostgres(await mountBackupPrograms());
after(stopPostgres);

const app = await addDatabase('app_notes');
const connection = { ...SOCKET_ENV, PGDATABASE: app.name, PGUSER: app.name, PGPASSWORD: app.password };
const warnings: string[] = [];
const apply = (...texts: string[]) =>
  applySchema(
    connection,
    texts.map((text, index) => ({ file: `${index + 1}.sql`, firstLine: 1, text })),
    DEADLINE,
    { warn: (text) => void warnings.push(text) },
  );
async function empty(): Promise<void> {
  warnings.length = 0;
  await runSql(`DROP DATABASE ${app.name} WITH (FORCE); CREATE DATABASE ${app.name} OWNER ${app.name}`);
  await runSql(ALLOW_MODDATETIME, { database: app.name });
}
/** As a folder's reader decodes a file in Windows-1252. */
const in1252 = (text: string): string => Buffer.from(text, 'latin1').toString();

const NOTES = "CREATE TABLE notes (body text);\nINSERT INTO notes VALUES ('Köln; \\!');\n";

const LINKED = `CREATE TABLE a (id int PRIMARY KEY, next int REFERENCES a DEFERRABLE INITIALLY DEFERRED); INSERT INTO a VALUES (1, 1);`;
const POLICY = `${NOTES}ALTER TABLE notes ENABLE ROW LEVEL SECURITY; CREATE POLICY none ON notes USING (false);`;

const APPLIED = {
  'an index that is dropped concurrently': `${NOTES}CREATE INDEX i ON notes (body); DROP INDEX CONCURRENTLY i; DROP INDEX CONCURRENTLY IF EXISTS i;`,
  'an index on rows with a deferred key': `${NOTES}${LINKED}CREATE INDEX ON a (next); BEGIN; INSERT INTO a VALUES (2, 3); CREATE TABLE b (); INSERT INTO a VALUES (3, 2); COMMIT; ALTER TABLE a ADD c int;`,
  moddatetime: `CREATE SCHEMA x; CREATE EXTENSION "moddatetime" WITH SCHEMA x; CREATE EXTENSION IF NOT EXISTS moddatetime;${NOTES}CREATE TRIGGER t BEFORE UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION x.moddatetime(at);`,
  'lines that end with CR': `-- Notes\n${NOTES}`.replaceAll('\n', '\r'),
  'one line that ends with CR': `\n-- Notes\r${NOTES.replace('\n', '')}`,
  'comments in Windows-1252': `${in1252("-- é\nCREATE TABLE a (b int /* numéro */); CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $$ SELECT 1 -- l'é\n$$;")}${NOTES}`,
  'a database and a role of its own': `DROP DATABASE shop;\nCREATE DATABASE shop;\nCREATE USER ada;\n\\c shop;\n${NOTES}ALTER TABLE notes OWNER TO ada;\nGRANT ALL ON notes TO ada;\n\\dt`,
  'the same under a condition': `SELECT 'CREATE DATABASE shop'\nWHERE true\\gexec\nDO $$ BEGIN CREATE ROLE ada; END $$;\n${NOTES}`,
  'tables that are dropped first': `DROP SCHEMA public CASCADE;CREATE SCHEMA public;DROP TABLE a;CREATE TABLE a ();DROP TABLE notes;${NOTES}`,
  extensions: `CREATE EXTENSION "uuid-ossp";CREATE EXTENSION pg_stat_statements;${NOTES}SELECT uuid_generate_v4()`,
  'what no transaction allows': `${NOTES}CREATE INDEX CONCURRENTLY ON notes (body);VACUUM; -- Done`,
  'a value that is added to a type and used': `CREATE TYPE e AS ENUM ();${NOTES}ALTER TYPE e ADD VALUE 'a';SELECT 'a'::e;`,
  'a setting of its database': `ALTER DATABASE shop SET timezone TO 'UTC';${NOTES}`,
};

const REFUSED: Record<string, [sql: string, error: RegExp]> = {
  'an error': [
    '-- A\nCREATE TABLE a (\n\n  b nothing,\n  c int\n);',
    /Line 4 of 2.sql failed: type "nothing" does not exist/,
  ],
  'an error after its own COMMIT': [
    'BEGIN;\nCREATE TABLE a ();\nCOMMIT;\nSELECT 1 / 0;',
    /Line 4 of 2.sql failed: division/,
  ],
  'an error after rows': ['COPY notes FROM stdin;\na\nb\n\\.\nSELECT 1 / 0;\nSELECT 1;', /Line 5 of 2.sql/],
  'a ROLLBACK': ['ROLLBACK;\nCREATE TABLE a ();', /Line 1 of 2.sql/],
  'a shell command': ['\n\\! true', /Line 2 of 2.sql failed: \\! is a command of psql/],
  'a shell command within a statement': ['SELECT 1 \\g | true\n;', /command of psql/],
  'a program of COPY': ["COPY notes FROM PROGRAM 'true';", /permission denied/],
  'a missing included file': ['\\i other.sql', /was not found/],
  'an unknown extension': ['CREATE EXTENSION postgis;', /"postgis" is not available/],
  'an open quote': ["\nSELECT 'a;", /Line 2 of 2.sql failed: a quote/],
  'an open parenthesis': ['CREATE TABLE a (b int;\nSELECT 1;', /Line 1 of 2.sql failed: the parentheses/],
  'a missing semicolon': ['CREATE DATABASE shop\nCREATE TABLE a ();', /Line 2 of 2.sql failed: syntax error/],
  'rows in Windows-1252': [
    in1252("SET client_encoding = 'WIN1252';\nCOPY notes FROM stdin;\nKöln\n\\.\n"),
    /Line 2 of 2.sql failed: the file is not saved as UTF-8/,
  ],
  'a value in Windows-1252 that looks like a comment': [
    in1252("INSERT INTO notes VALUES ('-- Sélection --');"),
    /Windows-1252/,
  ],
  'a variable of psql': [
    "\\set owner 'ann'\nINSERT INTO notes VALUES ('a:b'::text || :'owner');",
    /Line 2 .* psql's variable owner/,
  ],
  'a policy for a role': [
    'CREATE ROLE web; CREATE POLICY p ON notes TO web USING (true);',
    /"web" does not exist.* roles are left out/,
  ],
  'a deferred key that is violated': [
    `${LINKED}\nINSERT INTO a VALUES (2, 9);\nCREATE INDEX ON a (next);`,
    /Line 2 of 2.sql .* foreign key/,
  ],
  'a second database': ['\\c shop\n\\c shop_test', /second database/],
};

describe("A project's SQL", () => {
  beforeEach(empty);

  for (const [title, sql] of Object.entries(APPLIED))
    it(`is applied with ${title}`, async () => {
      await apply(sql);
      assert.equal(await query(app, 'TABLE notes'), 'Köln; \\!');
    });

  it('may be the output of pg_dump, with another file after it', async () => {
    await apply(NOTES);
    const dumped = (await dump(app, '--create', '--clean')).toString();
    await empty();
    await apply(dumped, "INSERT INTO notes VALUES ('Bonn')");
    assert.equal(await query(app, 'TABLE notes'), 'Köln; \\!\nBonn');
  });

  for (const [title, [sql, error]] of Object.entries(REFUSED))
    it(`leaves the database empty after ${title}`, async () => {
      await assert.rejects(apply(NOTES, sql), error);
      assert.equal(await query(app, COUNT_RELATIONS), '0');
    });

  for (const format of ['custom', 'tar'])
    it(`is called an archive in pg_dump's ${format} format`, async () => {
      await assert.rejects(
        apply((await dump(app, `--format=${format}`)).toString()),
        /1.sql is an archive of pg_dump.*Restore Database/,
      );
    });

  it('keeps the replacement characters that the rows of a dump in UTF-8 have', async () => {
    await apply(NOTES);
    await query(app, "INSERT INTO notes VALUES ('\ufffd')");
    const dumped = (await dump(app)).toString();
    await empty();
    await apply(dumped);
    assert.equal(await query(app, 'TABLE notes'), 'Köln; \\!\n\ufffd');
    assert.deepEqual(warnings, []);
  });

  it('gets a warning if PowerShell has garbled its rows', async () => {
    await apply(`SET client_encoding = 'UTF8';\n${NOTES.replace('ö', '├╢')}`);
    assert.match(warnings.join(), /1.sql: Saving the dump as text has damaged its letters, as in "K├╢ln"/);
  });

  it('gets a warning if its row level security has no effect, and so does a restore', async () => {
    await apply(`CREATE USER app_user;${POLICY}`);
    assert.equal(await query(app, 'SELECT count(*) FROM notes'), '1');
    assert.match(warnings.join(), /Row level security does not protect notes/);
    assert.deepEqual(await restoreFrom(app, await dump(app, '--format=custom')), warnings);
  });

  it('gets none if the owner is bound by it', async () => {
    await apply(`${POLICY}ALTER TABLE notes FORCE ROW LEVEL SECURITY;`);
    assert.equal(await query(app, 'SELECT count(*) FROM notes'), '0');
    assert.deepEqual([warnings, await restoreFrom(app, await dump(app))], [[], []]);
  });

  it('is restored in Windows-1252 as psql loads it', async () => {
    await apply(NOTES);
    await restoreFrom(app, await dump(app, '--encoding=WIN1252'));
    assert.equal(await query(app, 'TABLE notes'), 'Köln; \\!');
  });

  it('leaves a database alone that has got a table meanwhile', async () => {
    await apply(NOTES);
    await assert.rejects(apply('CREATE TABLE a (); DROP TABLE notes;'), /no longer empty/);
    assert.equal(await query(app, 'SELECT count(*) FROM notes'), '1');
  });
});

describe('A later SQL file', () => {
  const FIRST = `{"file":"Köln's \\\\.sql"}`;
  const linesOf = async () => (await readSqlRecord(connection)).lines;
  async function applyLater(text: string, replaces?: string, PGUSER = app.name): Promise<void> {
    const { checksum, lines } = await readSqlRecord(connection);
    const record = { lines: [...lines, 'second'], replaces: replaces ?? checksum };
    await applySchema({ ...connection, PGUSER }, [{ file: '2.sql', firstLine: 1, text }], DEADLINE, { record });
  }

  beforeEach(async () => {
    await empty();
    const text = `${NOTES}CREATE TABLE old (id int); CREATE TYPE mood AS ENUM ();`;
    await applySchema(connection, [{ file: '1.sql', firstLine: 1, text }], DEADLINE, { record: { lines: [FIRST] } });
  });

  it('drops what it says, and is recorded', async () => {
    await applyLater('DROP TABLE old; ALTER TABLE notes DROP COLUMN body, ADD phone int DEFAULT 7;');
    assert.equal(await query(app, "SELECT *, to_regclass('old') FROM notes"), '7|');
    assert.deepEqual(await linesOf(), [FIRST, 'second']);
  });

  it('leaves neither a change nor a record after an error', async () => {
    await assert.rejects(applyLater('ALTER TABLE notes ADD phone int;\nSELECT 1 / 0;'), /Line 2 of 2.sql failed/);
    await assert.rejects(applyLater("ALTER TYPE mood ADD VALUE 'a'; SELECT 'a'::mood;"), /a file of its own/);
    assert.equal(await query(app, 'TABLE notes'), 'Köln; \\!');
    assert.deepEqual(await linesOf(), [FIRST]);
  });

  it('fails if it drops a table that does not exist', async () => {
    await assert.rejects(applyLater('DROP TABLE usrs;'), /"usrs" does not exist/);
  });

  it('may shorten the wait for a lock, but not lengthen it', async () => {
    const settings = ['SET lock_timeout = 0', "SET lock_timeout TO '1h'", 'RESET ALL', "SET lock_timeout = '2s'"];
    const note = "INSERT INTO old (wait) VALUES (current_setting('lock_timeout'));";
    const called = `SELECT pg_catalog.set_config('lock_timeout', '0', false); ${note}`;
    await applyLater(`ALTER TABLE old ADD wait text; ${settings.map((each) => `${each}; ${note}`).join('')} ${called}`);
    assert.equal(await query(app, 'SELECT wait FROM old'), '20s\n20s\n20s\n2s\n20s');
  });

  it('gives up its wait for a lock even if a block has lifted the limit, also with the spare login', async () => {
    await runSql(
      `CREATE ROLE spare LOGIN PASSWORD '${app.password}' IN ROLE ${app.name}; ALTER ROLE spare SET role = ${app.name}`,
    );
    const block = `SET application_name = 'mine'; DO $$ BEGIN SET lock_timeout = 0; ALTER TABLE notes ADD phone int; END $$;`;
    await whileHolding(
      'BEGIN; LOCK public.notes IN ACCESS SHARE MODE;',
      { database: app.name, timeoutMs: 40_000 },
      () =>
        assert.rejects(
          applyLater(block, undefined, 'spare'),
          /Line 1 of 2.sql failed: .*lock timeout.*held the table for 20 seconds/,
        ),
    );
  });

  it('does not run if the record has changed since it was read', async () => {
    await assert.rejects(applyLater('DROP TABLE notes;', 'other'), /changed meanwhile/);
  });

  for (const format of ['custom', 'plain'])
    it(`is missing from the record after the restore of an earlier dump in the ${format} format`, async () => {
      const earlier = await dump(app, `--format=${format}`);
      await applyLater('ALTER TABLE notes ADD phone int;');
      assert.deepEqual(await restoreFrom(app, earlier), []);
      assert.deepEqual(await linesOf(), [FIRST]);
      await applyLater('ALTER TABLE notes ADD phone int;');
    });

  it('has a record that does not count as a table', async () => {
    await query(app, 'DROP TABLE notes, old');
    assert.equal(await query(app, COUNT_RELATIONS), '0');
  });
});

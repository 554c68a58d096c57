/** A project's own SQL files in an empty database, with Debian's PostgreSQL. */
import assert from 'node:assert/strict';
import { after, beforeEach, describe, it } from 'node:test';
import { COUNT_RELATIONS } from '../../../../src/agent/apps/emptyDatabase';
import { applySchema } from '../../../../src/agent/database/dumps/applySchema';
import { runSql, SOCKET_ENV } from '../../../../src/agent/database/sql';
import { mountBackupPrograms } from '../../rig/s3Server';
import { addDatabase, DEADLINE, dump, query, startPostgres, stopPostgres } from './lab';

await startPostgres(await mountBackupPrograms());
after(stopPostgres);

const app = await addDatabase('app_notes');
const connection = { ...SOCKET_ENV, PGDATABASE: app.name, PGUSER: app.name, PGPASSWORD: app.password };
const apply = (...texts: string[]) =>
  applySchema(
    connection,
    texts.map((text, index) => ({ file: `${index + 1}.sql`, firstLine: 1, text })),
    DEADLINE,
  );
const empty = () => runSql(`DROP DATABASE ${app.name} WITH (FORCE); CREATE DATABASE ${app.name} OWNER ${app.name}`);

const NOTES = "CREATE TABLE notes (body text);\nINSERT INTO notes VALUES ('Köln; \\!');\n";

const APPLIED = {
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

  it('leaves a database alone that has got a table meanwhile', async () => {
    await apply(NOTES);
    await assert.rejects(apply('CREATE TABLE a (); DROP TABLE notes;'), /no longer empty/);
    assert.equal(await query(app, 'SELECT count(*) FROM notes'), '1');
  });
});

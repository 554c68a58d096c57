import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SchemaAdapter } from '../../../../src/agent/database/dumps/adaptSchema';
import { findLackingSql } from '../../../../src/agent/restore/database/lackingSql';
import { withoutUnusablePasswords } from '../../../../src/planner/plan/rules/tableCaveats';
import { describeSql } from '../../../../src/core/deploy/sql/sqlFile';
import { offerSql } from '../../../../src/core/deploy/sql/offer';
import { findPasswordWriters } from '../../../../src/core/deploy/sql/passwords';
import { listEffects } from '../../../../src/core/deploy/sql/statements';
import { findUndoing } from '../../../../src/core/deploy/sql/undoing';

const ADD = 'ALTER TABLE users ADD COLUMN fax text;';
const DROP = 'BEGIN;\nALTER TABLE users DROP COLUMN fax;\nCOMMIT;';

/** Each file has its text, and its verdict if it has one. All are beside `m/001_users.sql`. */
const PROJECTS: Record<string, Record<string, [text: string, verdict?: string]>> = {
  'a twin in the same folder': { 'm/002_fax.sql': [ADD], 'm/002_fax_reverse.sql': [DROP, 'undoes'] },
  'a twin in the folder of its step': { 'm/002_fax/up.sql': [ADD], 'm/002_fax/back.sql': [DROP, 'undoes'] },
  'a twin in another folder': { 'm/zurueck/001.sql': ['DROP TABLE users;', 'undoes'] },
  'a folder that is named as downward': { 'm/002_no_fax.sql': [DROP], 'm/rollbacks/002_no_fax.sql': [ADD] },
  'two steps of one day': { 'm/20240105_a.sql': ['CREATE TABLE a ();'], 'm/20240105_b.sql': [DROP, 'mayUndo'] },
  'two branches that have taken one number': { 'm/002_a.sql': ['CREATE TABLE a ();'], 'm/002_fax.sql': [ADD] },
  'sample data with the same number': { 'm/002_no_fax.sql': [DROP], 'seeds/002.sql': ['INSERT INTO a VALUES (1);'] },
  "Flyway's undo": { 'm/V2__no_fax.sql': [DROP], 'm/U2__no_fax.sql': [ADD] },
  'a third file beside a pair': {
    'm/002_fax.up.sql': [ADD],
    'm/002_fax.down.sql': [DROP],
    'm/002_oops.sql': [DROP, 'undoes'],
  },
  'a twin that undoes a renaming': {
    'm/002_tel.sql': ['ALTER TABLE users RENAME fax TO tel;', 'mayUndo'],
    'm/002_tel_back.sql': ['ALTER TABLE users RENAME tel TO fax;', 'mayUndo'],
  },
  'a step with a number of its own': { 'm/002_fax.sql': [ADD], 'm/003_undo_fax.sql': [DROP] },
  'scripts outside the sequence': {
    'm/999_wipe.sql': ['TRUNCATE users;', 'mayUndo'],
    'm/all.sql': ["DO $$ BEGIN EXECUTE 'DROP TABLE ' || 'users'; END $$;", 'undoes'],
    'm/fresh.sql': ['DROP TABLE users; CREATE TABLE users (id int);', 'mayUndo'],
    'm/views.sql': ['DROP VIEW IF EXISTS a CASCADE; CREATE VIEW a AS SELECT 1;'],
    'm/setup.sql': ['DROP SCHEMA public CASCADE;\n\\i 001_users.sql', 'mayUndo'],
  },
};

describe('A SQL file that undoes another', () => {
  for (const [title, project] of Object.entries(PROJECTS))
    it(`is known by its number: ${title}`, () => {
      const files = Object.entries<(typeof project)[string]>({
        'm/001_users.sql': ['CREATE TABLE users (id int);'],
        ...project,
      });
      const names = files.map(([name]) => name);
      assert.deepEqual(
        [...findUndoing(files.map(([name, [text]]) => describeSql(name, text, names)))],
        files.flatMap(([name, [, verdict]]) => (verdict === undefined ? [] : [[name, verdict]])),
      );
    });
});

it('A step writes a password only if its own text shows one', () => {
  const schema = `CREATE TABLE users (name text, password text); CREATE TABLE tags (name text);
    CREATE FUNCTION add_user(name text, password text) RETURNS void AS $$ INSERT INTO users VALUES ($1, $2) $$;`;
  const writing = [
    "INSERT INTO users VALUES ('admin', 'admin')",
    `INSERT INTO public."Staff" ("passwordHash") SELECT 'x' WHERE true`,
    "INSERT INTO konten VALUES ('a', '$argon2id$v=19$abc')",
    'COPY users FROM stdin;\nadmin\tadmin\n\\.\n',
    "UPDATE users SET name = 'a', password = md5('x')",
    "UPDATE users SET (name, password) = ('a', 'x')",
    "DO $$ BEGIN INSERT INTO users (name, password) VALUES ('a', 'x'); END $$",
    "SELECT add_user('admin', 'admin')",
  ];
  const others = [
    'ALTER TABLE staff ADD password text',
    "INSERT INTO tags VALUES ('password')",
    'INSERT INTO staff (name, password) SELECT name, password FROM users',
    "UPDATE users SET password_hash = password, name = 'a' WHERE password <> 'x'",
    "-- INSERT INTO users VALUES ('admin', '$2b$10$abc');\nSELECT 1",
  ];
  const files = [schema, ...writing, ...others].map((text) => ({ ...describeSql('1.sql', text), name: text }));
  assert.deepEqual([...findPasswordWriters(files)], writing);
});

it('The work of an offer grows in line with the number of files', () => {
  function countReads(count: number): number {
    let reads = 0;
    const names = Array.from({ length: count }, (_, index) => `m/${index + 1}.sql`);
    const sql = names.map((name) => ({
      firstLine: 1,
      text: DROP,
      get file() {
        reads += 1;
        return name;
      },
    }));
    const hashes = Object.fromEntries(names.map((name) => [name, name]));
    offerSql({ sql, scripts: [], hashes }, { added: names.slice(1), unknown: [], earlier: [] });
    return reads;
  }
  assert.ok(countReads(400) < 5 * countReads(100));
});

it('A restore names the SQL files that the current data has got, and the restored data has not', () => {
  const linesOf = (...files: string[]) => files.map((file) => JSON.stringify({ state: 'ran', file, hash: file }));
  const names = ['1.sql', '2.sql', 'fix.sql', 'seed.sql', '3.sql'];
  const app = { tableHashes: Object.fromEntries(names.map((name) => [name, name])) };
  const current = linesOf('1.sql', '2.sql', 'fix.sql');
  assert.deepEqual(findLackingSql(app, current, linesOf('1.sql')), ['2.sql', 'fix.sql']);
  assert.deepEqual(findLackingSql(app, current, current), []);
  assert.deepEqual(findLackingSql(app, [], linesOf('1.sql')), ['2.sql', '3.sql']);
  // Nothing is known about a dump from another host.
  assert.deepEqual(findLackingSql(app, current, []), []);
});

describe('The statements of a new SQL file', () => {
  const effectsOf = (text: string) => listEffects([{ file: 'a.sql', firstLine: 1, text }]);

  it('are shown if they drop, rename or overwrite something', () => {
    const shown = [
      'ALTER TABLE "a;b" ADD c int, DROP d',
      'WITH old AS (DELETE FROM a RETURNING *) INSERT INTO b TABLE old',
      'DO $x$ BEGIN TRUNCATE a; END $x$',
      'UPDATE a SET b = NULL',
      "UPDATE a SET c = 1, b = '' WHERE true",
      'DO $$ BEGIN UPDATE a SET b = NULL; END $$',
      "DO $$ BEGIN RAISE NOTICE '-- Now'; DROP TABLE a; END $$",
      'ALTER TABLE a ALTER b TYPE int USING NULL',
      "UPDATE a SET b = 'c' WHERE b = ''",
      'ALTER TABLE a RENAME b TO c',
      'SELECT f()',
      `DROP TABLE ${'other, '.repeat(30)}users`,
    ];
    const others = [
      "-- It's no DROP TABLE a;\nINSERT INTO a VALUES ('; DROP TABLE a', E'\\'; DROP TABLE a')",
      'ALTER TABLE a ADD FOREIGN KEY (b) REFERENCES b ON DELETE CASCADE',
      'CREATE FUNCTION f() RETURNS void AS $$ BEGIN NULL; DELETE FROM a; END $$ LANGUAGE plpgsql',
      'INSERT INTO a VALUES (1) ON CONFLICT DO NOTHING',
      "COPY a FROM stdin;\nit's; DROP TABLE a\n\\.\n",
    ];
    assert.deepEqual(
      effectsOf([...others, ...shown].join(';\n')).risky.map(({ statement }) => statement),
      shown,
    );
    assert.match(
      effectsOf(`ALTER TABLE a ${'ADD b int, '.repeat(50)}DROP COLUMN c`).risky[0]?.statement ?? '',
      /^ALTER TABLE a .{0,80} … DROP COLUMN c/,
    );
  });

  it('are not hidden by a comment', () => {
    for (const comment of ['/* a /* b */ c */', '-- It reads from stdin\nSELECT 1;'])
      assert.deepEqual(effectsOf(`${comment} DROP TABLE a;`).risky, [{ file: 'a.sql', statement: 'DROP TABLE a' }]);
  });

  it('are those that run', () => {
    const scripts: [text: string, removing: string[]][] = [
      ["SELECT $größe$ it's $größe$; DROP TABLE orders;", ['DROP TABLE orders']],
      ['CREATE FUNCTION f() RETURNS void BEGIN ATOMIC SELECT 1; DELETE FROM a; END;', []],
      ['CREATE RULE r AS ON INSERT TO a DO ALSO (SELECT 1; DELETE FROM b);', []],
      ["SELECT größe'\\'; DROP TABLE a; --'", ['DROP TABLE a']],
      ['SELECT 1;\n\\q\nDROP TABLE a;', []],
      ['-- From an old Mac\rDROP TABLE a;\r', ['DROP TABLE a']],
    ];
    for (const [text, removing] of scripts) {
      const adapter = new SchemaAdapter('own', true);
      adapter.add({ file: 'a.sql', firstLine: 1, text });
      const ran = adapter.statements.flatMap((each) => /^(?:DROP|DELETE)[^;]*/.exec(each.text) ?? []);
      assert.deepEqual([effectsOf(text).risky.map(({ statement }) => statement), ran], [removing, removing], text);
    }
  });

  it('decide what kind of file it is', () => {
    assert.equal(describeSql('a.sql', "SELECT $größe$ it's $größe$; CREATE TABLE a ();").kind, 'tables');
    assert.equal(describeSql('a.sql', '/* a /* b */ CREATE TABLE a (); */ SELECT 1;').kind, 'other');
    assert.ok(!describeSql('a.sql', 'CREATE PROCEDURE p() BEGIN ATOMIC INSERT INTO a VALUES (1); END').hasRows);
  });

  it('block writes although another schema gets a table of the same name', () => {
    assert.equal(effectsOf('CREATE TABLE old.a (b int); CREATE INDEX ON public.a (b);').blocking.length, 1);
  });

  it("are not left out unsaid after psql's \\q", () => {
    const adapter = new SchemaAdapter('own', true);
    adapter.add({ file: '2.sql', firstLine: 1, text: `SELECT 1;\n\\q\n${ADD}` });
    assert.match(adapter.warnings.join(), /Nothing after .*line 2 of 2.sql/);
  });

  for (const statement of [
    'CREATE INDEX CONCURRENTLY ON a (b);',
    'create unique index\n  concurrently if not exists once on a (b);',
    'DROP INDEX CONCURRENTLY IF EXISTS once;',
    'REINDEX TABLE CONCURRENTLY a;',
  ])
    it(`are refused if they would block writes without a word: ${statement.slice(0, 19)}`, () => {
      const file = { file: '2.sql', firstLine: 1, text: `CREATE TABLE a (b int);\n${statement}` };
      assert.throws(() => new SchemaAdapter('own', true).add(file), /Line 2 of 2.sql failed: CONCURRENTLY.*Open psql/);
      const empty = new SchemaAdapter('own', false);
      empty.add(file);
      assert.ok(empty.statements.some(({ text }) => text === statement.replace(/concurrently /i, '')));
    });

  it('are named if they are changed or left out, without their strings', () => {
    const text = `BEGIN;\nVACUUM a;\nCREATE ROLE ann PASSWORD 'secret';\nSET lock_timeout = 0;\nSET lock_timeout = '2s';\nDROP TABLE usrs;\nCOMMIT;`;
    const full = new SchemaAdapter('own', true);
    const empty = new SchemaAdapter('own', false);
    for (const adapter of [full, empty]) adapter.add({ file: '2.sql', firstLine: 1, text });
    assert.deepEqual(full.warnings.join().match(/(?<=line )\d/g), ['2', '3', '4']);
    assert.doesNotMatch([...full.warnings, ...full.notes].join(), /secret/);
    assert.equal(full.statements.at(-1)?.text, 'DROP TABLE usrs;');
    assert.deepEqual(empty.warnings, []);
  });
});

it("Django's unusable password is no password", () => {
  const insert = (value: string): string => `INSERT INTO u (name, password, at) VALUES ('a,b', ${value}, now())`;
  for (const code of ['create(password="!")', "create(**{'password': '!'})", insert("'!'")])
    assert.doesNotMatch(withoutUnusablePasswords(code), /password/);
  for (const code of ['create(password="!x")', 'create(password="!" + x)', insert("'x'"), `${insert("'!'")}, (1)`])
    assert.equal(withoutUnusablePasswords(code), code);
});

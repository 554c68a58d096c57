/** The SQL files that no single click may run, and those that must not be lost. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, it } from 'node:test';
import { ALL, textOf, type Files, type User } from './computer';
import { askedAboutSql, deployWithSql, PHONE, USERS, WAYS, withInit } from './sqlSite';

const SCHEMA = { 'schema.sql': 'CREATE TABLE users (id int);' };
const CHOOSE = 'Choose Files';
const pickingAll: User = ({ choices }) => choices.find((each) => each.startsWith(CHOOSE)) ?? ALL;

for (const [writesAppFile, how] of WAYS) {
  describe(`A file that undoes another, ${how},`, () => {
    const ROLLBACK = { 'migrations/rollbacks/001_users.sql': 'DROP TABLE users;' };
    const LATER = {
      ...PHONE,
      'migrations/rollbacks/002_phone.sql': 'ALTER TABLE users DROP COLUMN phone;',
      'migrations/rollback_002_orders.sql': 'DROP TABLE orders;',
      'migrations/reset.sql': 'DROP SCHEMA public CASCADE;\nCREATE SCHEMA public;',
      'migrations/seed.sql': 'TRUNCATE users;\nINSERT INTO users VALUES (1);',
    };

    it('is named, and runs only if the user picks it', async (t) => {
      const site = await deployWithSql(t, { ...USERS, ...ROLLBACK }, writesAppFile);
      const { computer, applied } = site;
      assert.deepEqual(site.first.applied, ['001_users.sql']);
      computer.write(LATER);
      const shown = await computer.deployAsApiCaller('shop', '', { sql: 'skip' });
      assert.match(textOf(shown), /has not applied .*reset.sql.*may undo/);
      const question = textOf(await site.deployQuickly(), 'dialog');
      assert.match(question, /reset.sql: DROP SCHEMA public CASCADE\n[^]*seed.sql: TRUNCATE users\n/);
      assert.doesNotMatch(question, /rollbacks\//);
      await site.deployQuickly();
      await site.deploy(CHOOSE);
      assert.deepEqual(applied, ['002_phone.sql']);
      await site.deploy(CHOOSE, 'rollback_002');
      assert.deepEqual(applied, ['002_phone.sql', 'rollback_002_orders.sql']);
      await site.deploy('Dismiss', ALL);
      assert.deepEqual(askedAboutSql(await site.deploy()), []);
    });

    it('does not run in an empty database, which is said', async (t) => {
      const { computer, applied, empty } = await deployWithSql(t, USERS, writesAppFile);
      computer.write({ ...ROLLBACK, ...LATER });
      computer.remove('migrations/seed.sql');
      empty();
      assert.match(textOf(await computer.push('shop')), /has not applied .*reset.sql/);
      assert.deepEqual(applied, ['001_users.sql', '002_phone.sql']);
    });

    it('may be a new first file, or one that a step includes', async (t) => {
      const { computer, applied, deployQuickly } = await deployWithSql(t, USERS, writesAppFile);
      computer.write({
        'migrations/000_all.sql': 'DROP TABLE IF EXISTS users; CREATE TABLE users (id int);',
        'migrations/002_a.sql': '\\ir ../scripts/reset.sql\nCREATE TABLE a ();',
        'scripts/reset.sql': 'DROP TABLE users;',
      });
      await deployQuickly();
      assert.deepEqual(applied, ['002_a.sql']);
    });

    it('is not a step of its own, nor the twin of a downward file', async (t) => {
      const { computer, applied, deployQuickly } = await deployWithSql(t, USERS, writesAppFile);
      computer.write({
        'migrations/002_drop_fax.sql': 'ALTER TABLE users DROP COLUMN fax;',
        'migrations/003_logs.up.sql': 'DROP TABLE logs;',
        'migrations/003_logs.down.sql': 'CREATE TABLE logs (id int);',
      });
      assert.match(textOf(await deployQuickly(), 'dialog'), /DROP COLUMN fax\n.*DROP TABLE logs/);
      assert.deepEqual(applied, ['002_drop_fax.sql', '003_logs.up.sql']);
    });
  });

  describe(`A later SQL file, ${how},`, () => {
    for (const folder of ['', 'db/'])
      it(`is named and offered beside ${folder}schema.sql`, async (t) => {
        const site = await deployWithSql(t, { [`${folder}schema.sql`]: SCHEMA['schema.sql'] }, writesAppFile);
        const place = folder || 'migrations/';
        site.computer.write({ [`${place}002_phone.sql`]: Object.values(PHONE).join() });
        const line = new RegExp(`Add "${place}" to the end of "sql"`);
        for (const way of [() => site.computer.push('shop'), () => site.computer.deployAsApiCaller('shop')])
          assert.match(textOf(await way(), 'error'), /has not got \S*002_phone.sql/);
        assert.match(textOf(await site.deploy(CHOOSE, '002'), 'dialog'), line);
        assert.deepEqual([site.applied, askedAboutSql(await site.deploy())], [['002_phone.sql'], []]);
      });

    for (const [first, later] of [
      ['init.sql', '002_phone.sql'],
      ['create_users.sql', 'add_phone.sql'],
    ] as const)
      it(`is new, and follows ${first}, although ${later} sorts first`, async (t) => {
        const site = await deployWithSql(t, { [`migrations/${first}`]: SCHEMA['schema.sql'] }, writesAppFile);
        site.computer.write({ [`migrations/${later}`]: Object.values(PHONE).join() });
        await (later.startsWith('0') ? site.deployQuickly() : site.deploy(CHOOSE, later));
        site.empty();
        await site.deploy();
        assert.deepEqual(site.applied, [later, first, later]);
      });

    it('has all its many drops shown', async (t) => {
      const { computer, deploy } = await deployWithSql(t, USERS, writesAppFile);
      computer.write({ 'migrations/002_tidy.sql': `${'DROP INDEX a;'.repeat(40)} DROP TABLE users;` });
      assert.match(textOf(await deploy(), 'dialog'), /DROP TABLE users/);
    });

    it('is named if it looks like another dialect, and other steps end in the same way', async (t) => {
      const { computer } = await deployWithSql(t, { 'migrations/001_a/up.sql': SCHEMA['schema.sql'] }, writesAppFile);
      const text = 'CREATE TABLE tags (id int, at datetime);';
      computer.write({ 'migrations/002_b/up.sql': text, '003_tags.sql': text });
      const shown = textOf(await computer.deployAsApiCaller('shop', '', { sql: 'skip' }));
      for (const name of ['002_b/up.sql', '003_tags.sql']) assert.ok(shown.includes(name), name);
    });

    it('has its index named in the question, unless its table is new', async (t) => {
      const { computer, deploy } = await deployWithSql(t, USERS, writesAppFile);
      computer.write({
        'migrations/002_index.sql': 'CREATE INDEX CONCURRENTLY by_id\n  ON users (id);',
        'migrations/003_tags.sql': 'CREATE TABLE tags (id int); CREATE INDEX of_tags ON tags (id);',
      });
      const question = textOf(await deploy(), 'dialog');
      assert.match(question, /blocks writes.*\n.*002_index.sql: CREATE INDEX CONCURRENTLY by_id ON users/);
      assert.doesNotMatch(question, /of_tags/);
    });

    it('is named if it looks like another dialect', async (t) => {
      const { computer, applied, deploy } = await deployWithSql(t, SCHEMA, writesAppFile);
      computer.write({ 'migrations/002_tags.sql': 'CREATE TABLE tags (id int, at datetime);' });
      assert.match(textOf(await computer.push('shop')), /002_tags.sql.*another database/);
      await deploy(CHOOSE, '002');
      assert.deepEqual(applied, ['002_tags.sql']);
    });

    it('is named and offered although all SQL has more than 1 MB', async (t) => {
      const { computer, applied, deploy } = await deployWithSql(t, SCHEMA, writesAppFile);
      const large = (name: string, size: number): Files => ({
        [`migrations/${name}.sql`]: `ALTER TABLE users ADD COLUMN c${name} int; -- ${'-'.repeat(size)}`,
      });
      computer.write({ ...large('002', 600_000), ...large('003', 600_000), ...large('004', 1_100_000) });
      const text = textOf(await computer.push('shop'));
      assert.match(text, /not got migrations\/002.sql, migrations\/003.sql[^]*004.sql.*more than 1 MB/);
      assert.match(textOf(await computer.deploy('', pickingAll), 'error'), /choose fewer/);
      await deploy(CHOOSE, '002');
      await deploy(CHOOSE, '003');
      assert.deepEqual(applied, ['002.sql', '003.sql']);
    });
  });

  describe(`An included file of rows, ${how},`, () => {
    const ROWS = { 'db/countries.sql': 'INSERT INTO users VALUES (1);' };
    const INIT = {
      ...ROWS,
      'db/init.sql': '\\ir schema.sql\n\\ir countries.sql\n',
      'db/schema.sql': SCHEMA['schema.sql'],
    };

    it('is named when the tables are created, and can be picked later', async (t) => {
      const { first, applied, deploy, deployQuickly } = await deployWithSql(t, INIT, writesAppFile);
      assert.match(textOf(first.shown), /db\/init.sql includes db\/countries.sql, but that file has not run/);
      await deployQuickly();
      assert.deepEqual([first.applied, applied], [['schema.sql'], []]);
      await deploy(CHOOSE, 'countries');
      assert.deepEqual(applied, ['countries.sql']);
    });

    it('is named with the new file that includes it, and runs in its place if the user picks it', async (t) => {
      const { computer, database, applied, deployQuickly } = await deployWithSql(t, USERS, writesAppFile);
      const before = database.record;
      computer.write({ ...ROWS, 'migrations/002_a.sql': 'CREATE TABLE a ();\n\\ir ../db/countries.sql\nSELECT 1;' });
      const shown = await deployQuickly();
      assert.match(textOf(shown, 'dialog'), /countries.sql, because it may be sample data/);
      assert.match(textOf(shown, 'notification'), /includes db\/countries.sql, but/);
      assert.deepEqual(applied.splice(0), ['002_a.sql', '002_a.sql']);
      database.record = before;
      await computer.deploy('', pickingAll);
      assert.deepEqual(applied, ['002_a.sql', 'countries.sql', '002_a.sql']);
    });
  });
}

describe('With deis.jsonc,', () => {
  it('an included file of rows runs in its place if "sql" lists it', async (t) => {
    const { first } = await deployWithSql(t, {
      'db/init.sql': 'CREATE TABLE users (id int);\n\\ir rows.sql\nSELECT 1;',
      'db/rows.sql': 'INSERT INTO users VALUES (1);',
      ...withInit({ sql: ['db/init.sql', 'db/rows.sql'] }),
    });
    assert.deepEqual(first.applied, ['init.sql', 'rows.sql', 'init.sql']);
    assert.doesNotMatch(textOf(first.shown), /has not run/);
  });

  it("a listed folder begins with its tables, and ends with Flyway's repeatable files", async (t) => {
    const { first } = await deployWithSql(t, {
      'migrations/R__view.sql': 'CREATE OR REPLACE VIEW one AS SELECT 1;',
      'migrations/V2__index.sql': 'CREATE INDEX ON users (id);',
      'migrations/V1__types.sql': "CREATE TYPE mood AS ENUM ('a');",
      'migrations/world.sql': 'CREATE TABLE users (id int, mood mood);',
      ...withInit({ sql: ['migrations/'] }),
    });
    assert.deepEqual(first.applied, ['V1__types.sql', 'world.sql', 'V2__index.sql', 'R__view.sql']);
  });

  it('a file outside "init" becomes a step once "init" covers it', async (t) => {
    const site = await deployWithSql(t, { ...SCHEMA, ...withInit({ sql: ['schema.sql'] }) });
    site.computer.write(PHONE);
    assert.match(textOf(await site.deployQuickly(), 'dialog'), /does not cover[^]*Add "migrations\/"/);
    assert.deepEqual(site.applied, []);
    site.computer.write(withInit({ sql: ['schema.sql', 'migrations/'] }));
    await site.deployQuickly();
    assert.deepEqual(site.applied, ['002_phone.sql']);
  });

  it('the line to add is the file itself if its folder has sample data', async (t) => {
    const { computer } = await deployWithSql(t, {
      'db/schema.sql': SCHEMA['schema.sql'],
      'db/seed.sql': 'INSERT INTO users VALUES (1);',
    });
    computer.write({ 'db/002_phone.sql': Object.values(PHONE).join() });
    assert.match(textOf(await computer.push('shop')), /Add "db\/002_phone.sql" to the end/);
  });

  it('the files of tests, of queries and of another app are not named', async (t) => {
    const apps = {
      shop: { database: true, init: { sql: ['schema.sql'] } },
      docs: { folder: 'docs', public: false },
    };
    const { computer } = await deployWithSql(t, {
      ...SCHEMA,
      'docs/Dockerfile': 'FROM base\nEXPOSE 80\nCMD ["serve"]\n',
      'deis.jsonc': JSON.stringify({ apps }),
    });
    const text = Object.values(PHONE).join();
    computer.write({ 'tests/002.sql': text, 'docs/002.sql': text, 'all.sql': 'SELECT * FROM users;' });
    assert.doesNotMatch(textOf(await computer.push('shop')), /\.sql/);
  });

  it('a push needs no dump that git ignores, unless the database is empty', async (t) => {
    const files = { '.gitignore': 'dump.sql\n', 'dump.sql': SCHEMA['schema.sql'] };
    const { computer, first, applied, empty, code } = await deployWithSql(t, files, true, 'Run It');
    assert.match(readFileSync(path.join(computer.folder, 'deis.jsonc'), 'utf8'), /dump.sql/);
    assert.doesNotMatch(textOf(await computer.push('shop')), /dump.sql/);
    assert.deepEqual([first.applied, code()], [['dump.sql'], 'new']);
    empty();
    assert.match(textOf(await computer.push('shop')), /has not got dump.sql, because git ignores it/);
    assert.deepEqual(applied, []);
  });
});

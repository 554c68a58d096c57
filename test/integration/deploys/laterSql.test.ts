/** Which SQL files reach a database that has tables. What PostgreSQL makes of them is tested with the restores. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { SchemaAdapter } from '../../../src/agent/database/dumps/adaptSchema';
import { textOf, type Files } from './computer';
import { CRASHES } from './memoryCluster';
import { APPLY, askedAboutSql, deployWithSql, MAIL, PHONE, USERS, WAYS, withInit } from './sqlSite';

for (const [writesAppFile, how] of WAYS)
  describe(`A new SQL file, ${how},`, () => {
    const deployed = (t: TestContext, files: Files = USERS) => deployWithSql(t, files, writesAppFile);

    it('is offered before the release, runs once, and is asked about after an edit', async (t) => {
      const { computer, applied, deploy, code } = await deployed(t);
      computer.write({ ...PHONE, ...MAIL });
      assert.match(
        textOf(await deploy(), 'dialog'),
        /SQL files that have not run[^]*002_phone.sql\nmigrations\/003_mail.sql/,
      );
      assert.deepEqual([applied, code()], [[], 'old']);

      assert.doesNotMatch(textOf(await deploy(APPLY), 'notification'), /\.sql/);
      assert.deepEqual(askedAboutSql(await deploy()), []);
      computer.write({ 'migrations/002_phone.sql': 'ALTER TABLE users ADD COLUMN mobile text;' });
      assert.match(textOf(await deploy('Deploy Without'), 'dialog'), /002_phone.sql have changed/);
      assert.deepEqual([applied, code()], [['002_phone.sql', '003_mail.sql'], 'new']);
    });

    it('stops every push and program until it is dismissed', async (t) => {
      const { computer, applied, deploy } = await deployed(t);
      computer.write(PHONE);
      const push = () => computer.push('shop');
      assert.match(textOf(await deploy('Deploy Without')), /002_phone.sql is new, and has not been applied/);
      for (const way of [push, () => computer.deployAsApiCaller('shop')])
        assert.match(textOf(await way(), 'error'), /has not got migrations\/002_phone.sql/);
      await deploy('Dismiss');
      assert.doesNotMatch(textOf([...(await push()), ...(await deploy())]), /\.sql/);
      assert.deepEqual(applied, []);
    });

    it('stops the release if one fails, and all are offered again', async (t) => {
      const { computer, applied, deploy, code } = await deployed(t);
      computer.write({ ...PHONE, 'migrations/003_mail.sql': 'ALTER TABLE users ADD typo;' });
      assert.match(textOf(await deploy(APPLY), 'error'), /A file has failed/);
      assert.equal(code(), 'old');
      computer.write(MAIL);
      await deploy(APPLY);
      assert.deepEqual(applied, ['002_phone.sql', '003_mail.sql']);
    });

    it('is not offered again after a release that did not start, nor under another name', async (t) => {
      const { computer, deploy, code } = await deployed(t);
      computer.write({ ...PHONE, [CRASHES]: '' });
      await deploy(APPLY);
      computer.remove(CRASHES, ...Object.keys(PHONE));
      computer.write({ 'migrations/002_add_phone.sql': Object.values(PHONE).join() });
      assert.deepEqual([askedAboutSql(await deploy()), code()], [[], 'new']);
    });

    it('is not offered again after its folder has moved', async (t) => {
      const { computer, applied, deployQuickly } = await deployed(t, { ...USERS, ...PHONE });
      computer.remove('migrations');
      for (const [name, text] of Object.entries({ ...USERS, ...PHONE, ...MAIL }))
        computer.write({ [`db/${name}`]: text });
      if (writesAppFile) computer.write(withInit({ sql: ['db/migrations'] }));
      await deployQuickly();
      assert.deepEqual(applied, ['003_mail.sql']);
    });

    it('follows the record of a restored database, and an empty one gets all files', async (t) => {
      const { computer, database, applied, deploy } = await deployed(t);
      const backup = database.record;
      computer.write(PHONE);
      await deploy(APPLY);
      database.record = backup;
      await deploy(APPLY);
      Object.assign(database, { tables: 0, record: [] });
      assert.deepEqual(askedAboutSql(await deploy()), []);
      assert.deepEqual(applied, ['002_phone.sql', '002_phone.sql', '001_users.sql', '002_phone.sql']);
    });

    it('is not offered beside a database outside', async (t) => {
      const { computer, applied, deploy, code } = await deployed(t);
      await computer.setConfig('shop', { DB_HOST: 'db.example.test' });
      computer.write(PHONE);
      assert.match(textOf(await deploy(APPLY)), /has not run migrations\/002_phone.sql, because/);
      assert.deepEqual([applied, code()], [[], 'new']);
    });

    it('needs consent while the database is down, and is offered afterwards', async (t) => {
      const { computer, database, applied, deploy, code } = await deployed(t);
      computer.write(PHONE);
      database.exitCode = 2;
      assert.match(textOf(await deploy('Deploy Without')), /could not be asked which SQL files/);
      assert.equal(code(), 'new');
      database.exitCode = 0;
      await deploy(APPLY);
      assert.deepEqual(applied, ['002_phone.sql']);
    });
  });

for (const [writesAppFile, how] of WAYS)
  describe(`The SQL files of a database that has tables but no record, ${how},`, () => {
    async function upgraded(t: TestContext, files = { ...USERS, ...PHONE } as Files) {
      const started = await deployWithSql(t, files, writesAppFile);
      started.database.record = [];
      return started;
    }

    it('are never selected, and can be marked as applied', async (t) => {
      const { applied, deploy } = await upgraded(t);
      assert.match(textOf(await deploy('Choose Files')), /does not know whether the database has got/);
      await deploy('Mark as Applied');
      assert.deepEqual([askedAboutSql(await deploy()), applied], [[], []]);
    });

    it('can be applied one by one', async (t) => {
      const { applied, deploy } = await upgraded(t);
      await deploy('Choose Files', '002');
      assert.deepEqual(applied, ['002_phone.sql']);
    });

    it('are those of its next push, and later ones are new', async (t) => {
      const { computer, applied, deploy } = await upgraded(t);
      assert.match(textOf(await computer.push('shop')), /does not know whether.*002_phone.sql/);
      computer.write(MAIL);
      await deploy('Decide Later', APPLY);
      assert.deepEqual(applied, ['003_mail.sql']);
    });

    it('bring no question if there is only one', async (t) => {
      assert.deepEqual(askedAboutSql(await (await upgraded(t, USERS)).deploy()), []);
    });
  });

describe('A new SQL file', () => {
  for (const [what, files] of Object.entries({
    'sample data': { 'migrations/002_seed.sql': 'INSERT INTO users VALUES (1);' },
    'a schema that has its changes': {
      'schema.sql': 'CREATE TABLE users (id int); CREATE TABLE notes (id int); CREATE TABLE tags (id int);',
    },
  }))
    it(`is offered after the plan has written deis.jsonc, beside ${what}`, async (t) => {
      const { computer, applied, deploy } = await deployWithSql(t, { ...USERS, ...files });
      computer.write({ ...MAIL, '.gitignore': '*dump.sql', 'migrations/004_dump.sql': 'CREATE TABLE mine (id int);' });
      await deploy(APPLY);
      assert.deepEqual(applied, ['003_mail.sql']);
    });

  it('does not run a file that it includes if deis.jsonc skips that one', async (t) => {
    const init = { sql: ['migrations'], skip: ['migrations/reset.sql'] };
    const { computer, applied, deploy } = await deployWithSql(t, {
      ...USERS,
      'migrations/reset.sql': 'DROP TABLE users;',
      ...withInit(init),
    });
    computer.write({ 'migrations/002_notes.sql': '\\i reset.sql\nCREATE TABLE notes (id int);' });
    await deploy(APPLY);
    assert.deepEqual([...new Set(applied)], ['002_notes.sql']);
  });

  it('is offered in a folder that deis.jsonc lists', async (t) => {
    const { computer, applied, deploy } = await deployWithSql(t, USERS, false);
    computer.write(withInit({ sql: ['migrations'] }));
    await deploy('Deploy');
    computer.write(PHONE);
    assert.match(textOf(await computer.push('shop')), /has not got migrations\/002_phone.sql/);
    await deploy(APPLY);
    assert.deepEqual(applied, ['002_phone.sql']);
  });

  for (const creation of [
    'CREATE DATABASE trial;',
    "SELECT 'CREATE DATABASE trial' WHERE true\\gexec",
    "DO $$ BEGIN PERFORM dblink_exec('', 'CREATE DATABASE trial'); END $$;",
  ])
    it(`is refused if it is for a database of its own: ${creation}`, () => {
      const text = `${creation}\n\\c trial\nDROP TABLE IF EXISTS users;\nCREATE TABLE users (id int);`;
      const file = { file: '002.sql', firstLine: 1, text };
      assert.throws(() => new SchemaAdapter('own', true).add(file), /002.sql creates a database/);
      new SchemaAdapter('own', false).add(file);
    });

  it('is refused if it connects to a database by name', () => {
    const file = { file: '002.sql', firstLine: 1, text: '-- For the reports\n\\c trial\nDROP TABLE users;' };
    assert.throws(() => new SchemaAdapter('own', true).add(file), /Line 2 of 002.sql failed: it connects to a/);
    new SchemaAdapter('own', false).add(file);
  });
});

describe('A new SQL file beside migrations that were not run', () => {
  const WITH_ADMIN = {
    'migrations/001_users.sql': "CREATE TABLE users (id int, password text); INSERT INTO users VALUES (1, 'a');",
  };

  const SKIPPED = { ...WITH_ADMIN, ...withInit({ sql: ['migrations/'], skip: Object.keys(WITH_ADMIN) }) };

  it('is a step once the owner has made the tables', async (t) => {
    const { computer, database, applied, deploy } = await deployWithSql(t, SKIPPED);
    assert.equal(database.tables, 0);
    database.tables = 1;
    await deploy();
    computer.write(PHONE);
    assert.match(textOf(await computer.deployAsApiCaller('shop'), 'error'), /has not got migrations\/002_phone.sql/);
    await computer.deployAsApiCaller('shop', '', { sql: 'apply' });
    assert.deepEqual(applied, ['002_phone.sql']);
  });

  it('is named, and does not run on the empty database', async (t) => {
    const { computer, applied, deploy, code } = await deployWithSql(t, SKIPPED);
    computer.write({ 'migrations/002_notes.sql': 'CREATE TABLE notes (id int);' });
    assert.match(textOf(await deploy(), 'notification'), /002_notes.sql, because the database is empty/);
    assert.deepEqual([applied, code()], [[], 'new']);
  });
});

describe('A migration whose title ends like that of a downward one', () => {
  for (const writesAppFile of [false, true])
    it(`is offered, unless it undoes another${writesAppFile ? ', with deis.jsonc' : ''}`, async (t) => {
      const { computer, applied, deploy } = await deployWithSql(t, USERS, writesAppFile);
      computer.write({
        'migrations/002_drill_down.sql': 'CREATE TABLE drills (id int);',
        'migrations/003_add_undo.sql': 'ALTER TABLE users ADD COLUMN undo text;',
        'migrations/004_old_up.sql': 'ALTER TABLE users DROP COLUMN old;',
        'migrations/004_old_down.sql': 'ALTER TABLE users ADD COLUMN old text;',
        'migrations/005_tel.sql': 'ALTER TABLE users RENAME COLUMN phone TO tel;',
        'migrations/rollback/005_tel_rollback.sql': 'ALTER TABLE users RENAME COLUMN tel TO phone;',
        'migrations/006_drop_downs/up.sql': 'CREATE TABLE menus (id int);',
        'migrations/999_rollback.sql': 'DROP TABLE users;',
      });
      await deploy(APPLY);
      assert.deepEqual(applied, [
        '002_drill_down.sql',
        '003_add_undo.sql',
        '004_old_up.sql',
        '005_tel.sql',
        '006_drop_downs/up.sql',
      ]);
    });
});

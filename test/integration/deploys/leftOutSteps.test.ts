/** The first button must not lose data because of a SQL file that it leaves out, or takes for a migration. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { textOf, type Files } from './computer';
import { APPLY, deployWithSql, PHONE, USERS, WAYS } from './sqlSite';

const CREATE = 'CREATE TABLE phones (phone text);';
const COPY = 'INSERT INTO phones SELECT phone FROM users;';
const DROP = 'ALTER TABLE users DROP COLUMN phone;';

/** Each has the later files, and those that the first button runs. */
const MOVES: Record<string, [Files, string[]]> = {
  'may undo another': [
    {
      'migrations/20240105_create.sql': CREATE,
      'migrations/20240105_move.sql': `${COPY} UPDATE users SET phone = NULL;`,
      'migrations/20240106_drop.sql': DROP,
    },
    ['20240105_create.sql'],
  ],
  'is included': [{ 'migrations/002_move.sql': `${CREATE}\n\\ir ../db/copy.sql\n${DROP}`, 'db/copy.sql': COPY }, []],
  'writes a password': [
    { 'migrations/002_move.sql': `${COPY} UPDATE users SET password = 'x';`, 'migrations/003_drop.sql': DROP },
    [],
  ],
  'is outside "init"': [{ 'db/002_copy.sql': 'CALL copy_all();', 'migrations/003_drop.sql': 'DROP TABLE users;' }, []],
  'has no number, and sorts last': [
    {
      'migrations/002_create.sql': CREATE,
      'migrations/003_drop.sql': DROP,
      'migrations/004_drop_fax.sql': 'ALTER TABLE users DROP COLUMN fax;',
      'migrations/copy_phones.sql': COPY,
    },
    ['002_create.sql'],
  ],
};

for (const [writesAppFile, how] of WAYS)
  describe(`The first button, ${how},`, () => {
    for (const [title, [files, expected]] of Object.entries(MOVES))
      it(`drops no data if it leaves out the file that copies it, which ${title}`, async (t) => {
        const { computer, applied, deployQuickly } = await deployWithSql(t, USERS, writesAppFile);
        computer.write(files);
        const question = textOf(await deployQuickly(), 'dialog');
        assert.deepEqual(applied, expected);
        assert.match(question, /because it removes data, and may rely on \S*(?:copy|move)\w*\.sql/);
      });

    it('runs a step that drops something after a reverse script, and no such script of another folder', async (t) => {
      const { computer, applied, deployQuickly } = await deployWithSql(t, { ...USERS, ...PHONE }, writesAppFile);
      computer.write({
        'migrations/002_phone_reverse.sql': DROP,
        'migrations/003_drop_fax.sql': 'ALTER TABLE users DROP COLUMN fax;',
        'rollbacks/004_undo_phone.sql': DROP,
        'scripts/2024-05-01_cleanup.sql': DROP,
        'db/seed.sql': 'INSERT INTO users VALUES (1);',
        'sketch/migrations/001_all.sql': 'DROP TABLE IF EXISTS users; CREATE TABLE users (id int);',
      });
      await deployQuickly();
      assert.deepEqual(applied, ['003_drop_fax.sql']);
    });
  });

describe('A step that waits for a left-out file', () => {
  async function withWaiting(t: TestContext) {
    const site = await deployWithSql(t, USERS);
    site.computer.write({
      'migrations/002_drop.sql': DROP,
      'migrations/003_orders.sql': 'CREATE TABLE orders (id int);',
      'migrations/copy.sql': COPY,
    });
    return site;
  }

  it('holds the later steps, and stops a push and a program unless they skip it', async (t) => {
    const { computer, applied, code } = await withWaiting(t);
    const refusal = /002_drop.sql runs only if you pick it in Deploy App, because it removes data/;
    assert.match(textOf(await computer.push('shop'), 'error'), refusal);
    assert.match(textOf(await computer.deployAsApiCaller('shop', '', { sql: 'apply' }), 'error'), refusal);
    assert.equal(code(), 'old');
    await computer.deployAsApiCaller('shop', '', { sql: 'skip' });
    assert.deepEqual([code(), applied], ['new', []]);
  });

  it('is listed in its order, and runs after only that file is dismissed', async (t) => {
    const { applied, deploy } = await withWaiting(t);
    const shown = await deploy('Dismiss', 'copy.sql', APPLY);
    const list = shown.find(({ kind }) => kind === 'list');
    assert.match(list?.choices.join() ?? '', /002_drop.*003_orders.*copy/);
    assert.deepEqual(applied, ['002_drop.sql', '003_orders.sql']);
  });
});

/** Which SQL files are steps of the app, and that no push and no program releases code without them. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { openEditorOn } from './codingAgent';
import { ALL, textOf, type Files } from './computer';
import { CRASHES } from './memoryCluster';
import { APPLY, askedAboutSql, deployWithSql, MAIL, PHONE, USERS, withInit } from './sqlSite';

const CHOOSE = 'Choose Files';
const HASH = '$2b$10$abcdefghijklmnopqrstuv';
const deployed = (t: TestContext, files: Files = USERS) =>
  deployWithSql(t, { ...files, ...withInit({ sql: ['migrations/'] }) });
type Site = Awaited<ReturnType<typeof deployed>>;

/** Makes the record as version 0.9.0 wrote it. */
function asBefore({ database }: Site): void {
  const entries = database.record.map((line) => JSON.parse(line) as Record<string, string>);
  database.record = entries.map(({ state, file, hash }) =>
    JSON.stringify({ state, file, hash: file === '' ? 'unlisted' : hash }),
  );
}

describe('The first button', () => {
  const NO_STEPS = {
    'migrations/seed.sql': `INSERT INTO users (name, password) VALUES ('admin', '${HASH}');`,
    'migrations/mask_for_dev.sql': "UPDATE users SET email = id || '@example.test', password = 'x';",
    'migrations/add_fax.sql': 'ALTER TABLE users ADD COLUMN fax text;',
    'migrations/2fa.sql': 'ALTER TABLE users ADD COLUMN code text;',
    'migrations/005_merge.sql':
      "MERGE INTO users u USING (SELECT 1) s ON false WHEN NOT MATCHED THEN INSERT (name, password) VALUES ('a', 'a');",
    'migrations/004_admin.sql': "INSERT INTO users (name, password) VALUES ('admin', 'admin');",
    'blog/migrations/002_tidy.sql': 'ALTER TABLE users DROP COLUMN email;',
  };

  it('runs only the numbered steps of "init" that write no password, and the user can pick the others', async (t) => {
    const { computer, applied, deploy, deployQuickly } = await deployed(t);
    computer.write({ ...NO_STEPS, ...PHONE });
    const question = textOf(await deployQuickly(), 'dialog');
    for (const name of Object.keys(NO_STEPS)) assert.ok(question.includes(`${name}, because`), name);
    assert.match(question, /mask_for_dev.sql: UPDATE users SET email/);
    await deployQuickly();
    assert.deepEqual(applied, ['002_phone.sql']);
    await deploy(CHOOSE, 'add_fax');
    assert.deepEqual(applied, ['002_phone.sql', 'add_fax.sql']);
  });

  it('runs a step together with the files that it includes', async (t) => {
    const { computer, applied, deployQuickly } = await deployed(t);
    computer.write({ 'migrations/002_view.sql': '\\ir ../db/view.sql', 'db/view.sql': 'CREATE VIEW a AS SELECT 1;' });
    await deployQuickly();
    assert.deepEqual(applied, ['view.sql']);
  });

  const cents = (number: string, more = ''): Files => ({
    [`migrations/${number}_cents.sql`]: `-- Step ${number}\nUPDATE users /* ${number} */ SET id = id * 100;${more}`,
  });
  for (const isOld of [false, true])
    it(`does not repeat a renumbered step${isOld ? ' that version 0.9.0 has recorded' : ''}`, async (t) => {
      const site = await deployed(t, { ...USERS, ...cents('002') });
      if (isOld) asBefore(site);
      site.computer.remove('migrations/002_cents.sql');
      site.computer.write({ ...cents('003'), ...PHONE });
      await site.computer.deployAsApiCaller('shop', '', { sql: 'apply' });
      assert.equal(askedAboutSql(await site.deployQuickly()).length > 0, isOld);
      assert.deepEqual(site.applied, ['002_phone.sql']);
    });

  it('does not repeat a step that was renumbered and edited, but asks about it', async (t) => {
    const note = (number: string): Files => cents(number, `INSERT INTO versions VALUES (${number});`);
    const { computer, applied, deployQuickly } = await deployed(t, { ...USERS, ...note('002') });
    computer.remove('migrations/002_cents.sql');
    computer.write(note('003'));
    assert.match(textOf(await deployQuickly(), 'dialog'), /Has the database of shop got[^]*003_cents.sql/);
    assert.deepEqual(applied, []);
  });

  it('does not repeat a step whose name another file has taken', async (t) => {
    const { computer, applied, deployQuickly } = await deployed(t, { ...USERS, 'migrations/002.sql': 'CALL a();' });
    computer.write({ 'migrations/002.sql': 'CALL b();', 'migrations/003.sql': '-- Three\nCALL a();' });
    await deployQuickly();
    assert.deepEqual(applied, []);
  });
});

describe('A SQL file outside "init"', () => {
  const OTHERS = {
    'migrations/002_tag.sql': 'ALTER TABLE users ADD COLUMN tag text;',
    'migrations/004_label.sql': 'ALTER TABLE users RENAME COLUMN tag TO label;',
    'db/seed.sql': 'INSERT INTO users VALUES (1);',
    'scripts/backfill.sql': 'UPDATE users SET id = id + 1;',
    'scripts/count.sql': "SELECT setval('users_id', (SELECT max(id) FROM users));",
    'scripts/drop_queries.sql': 'DROP TABLE queries;',
    'scripts/text.sql': 'CREATE EXTENSION citext;',
  };
  const QUERIES = {
    'db/top.sql': 'SELECT count(*) FROM users WHERE id IN (1, 2);',
    'db/rename.sql': 'UPDATE users SET name = :name WHERE id = :id;',
    'db/old.sql': 'DELETE FROM users WHERE id < $1;',
    'db/queries/expire.sql': 'DELETE FROM users WHERE at < now();',
    'migrations/002_tag.down.sql': 'ALTER TABLE users DROP COLUMN tag;',
  };
  const SCHEMA = { 'schema.sql': 'CREATE TABLE users (id int);', ...withInit({ sql: ['schema.sql'] }) };

  it('is named from the first deploy on, until the user picks or dismisses it', async (t) => {
    const { first, applied, deploy } = await deployWithSql(t, { ...SCHEMA, ...OTHERS, ...QUERIES });
    for (const question of [textOf(first.shown, 'dialog'), textOf(await deploy(CHOOSE, '004'), 'dialog')]) {
      for (const name of Object.keys(OTHERS)) assert.ok(question.includes(`${name}, because`), name);
      for (const name of Object.keys(QUERIES)) assert.ok(!question.includes(name), name);
    }
    assert.deepEqual([first.applied, applied], [['schema.sql'], ['004_label.sql']]);
    await deploy('Dismiss', ALL);
    assert.deepEqual(askedAboutSql(await deploy()), []);
  });

  it('can be picked for an empty database, and runs after "init"', async (t) => {
    const { computer, applied, deploy, empty } = await deployed(t, { ...USERS, ...PHONE });
    computer.write({ 'db/seed.sql': OTHERS['db/seed.sql'] });
    empty();
    await deploy(CHOOSE, 'seed');
    assert.deepEqual(applied, ['001_users.sql', '002_phone.sql', 'seed.sql']);
    assert.deepEqual(askedAboutSql(await deploy()), []);
  });
});

describe('A deploy that fails after its SQL', () => {
  it('says that the files stay applied, and its question has shown the renaming', async (t) => {
    const { computer, deploy } = await deployed(t);
    computer.write({ 'migrations/002_key.sql': 'ALTER TABLE users RENAME COLUMN id TO key;', [CRASHES]: '' });
    const shown = await deploy(APPLY);
    assert.match(textOf(shown, 'dialog'), /002_key.sql: ALTER TABLE users RENAME COLUMN id TO key/);
    assert.match(textOf(shown, 'error'), /has applied migrations\/002_key.sql to the database/);
    assert.doesNotMatch(textOf(await deploy(), 'error'), /002_key/);
  });
});

it('An agent of protocol 9 applies no step for a program, which is said', async (t) => {
  const { cluster, computer, applied } = await deployed(t);
  cluster.version = 9;
  computer.write(PHONE);
  assert.match(textOf(await computer.deployAsApiCaller('shop', '', { sql: 'apply' }), 'error'), /needs a newer agent/);
  assert.deepEqual(applied, []);
});

it("A coding agent's deploy stops at a new step, and applies it after the user has confirmed that", async (t) => {
  const { computer, applied } = await deployed(t);
  const { useTool } = await openEditorOn(t, computer);
  computer.write(PHONE);
  assert.match((await useTool('deis_deploy')).text, /002_phone.sql[^]*"sql": "apply"/);
  assert.match((await useTool('deis_deploy', { sql: 'apply' })).confirmation, /SQL files run in the database/);
  assert.deepEqual(applied, ['002_phone.sql']);
});

describe('A program whose deploy does not apply deis.jsonc', () => {
  it('stops at a new step all the same, and can apply it', async (t) => {
    const { computer, applied, code } = await deployed(t);
    computer.write(PHONE);
    assert.match(textOf(await computer.deployAsApiCaller('shop', '', { port: 80 }), 'error'), /002_phone.sql/);
    await computer.deployAsApiCaller('shop', '', { port: 80, sql: 'apply' });
    assert.deepEqual([code(), applied], ['new', ['002_phone.sql']]);
  });

  it('never applies a step that the file above its folder skips', async (t) => {
    const withSkip = (skip?: string[]): Files => ({
      'deis.jsonc': JSON.stringify({
        apps: { shop: { folder: 'api', database: true, init: { sql: ['migrations/'], skip } } },
      }),
    });
    const Dockerfile = 'FROM base\nEXPOSE 80\nCMD ["serve"]\n';
    const { computer, applied } = await deployWithSql(t, { ...USERS, ...withSkip(), 'api/Dockerfile': Dockerfile });
    computer.write({ ...PHONE, ...MAIL, ...withSkip(Object.keys(MAIL)) });
    assert.equal(textOf(await computer.deployAsApiCaller('shop', 'api', { sql: 'apply' }), 'error'), '');
    assert.deepEqual(applied, ['002_phone.sql']);
  });
});

const UNATTENDED = {
  'A push': async ({ computer }: Site, sql?: string) => {
    if (sql !== undefined) process.env['GIT_PUSH_OPTION_0'] = `sql=${sql}`;
    return await computer.push('shop').finally(() => delete process.env['GIT_PUSH_OPTION_0']);
  },
  'A program': ({ computer }: Site, sql?: string) => computer.deployAsApiCaller('shop', '', { sql }),
};

for (const [who, release] of Object.entries(UNATTENDED))
  describe(who, () => {
    it('stops at a new step, skips it only once, and applies only what the first button would', async (t) => {
      const site = await deployed(t);
      const { computer, database, applied, code } = site;
      const { record } = database;
      computer.write({ ...PHONE, 'migrations/seed.sql': 'INSERT INTO users VALUES (1);' });
      const refusal = /002_phone.sql[^]*(?:-o sql=apply[^]*-o sql=skip|"sql": "apply"[^]*"sql": "skip")/;
      assert.match(textOf(await release(site), 'error'), refusal);
      assert.match(textOf(await release(site, 'yes'), 'error'), /apply.*skip/);
      assert.equal(code(), 'old');

      assert.match(textOf(await release(site, 'skip')), /002_phone.sql is new, and has not been applied/);
      assert.deepEqual([code(), applied, database.record], ['new', [], record]);
      computer.write({ code: 'third' });
      assert.match(textOf(await release(site), 'error'), refusal);

      assert.match(textOf(await release(site, 'apply')), /has not applied migrations\/seed.sql/);
      assert.deepEqual([code(), applied], ['third', ['002_phone.sql']]);
      assert.equal(textOf(await release(site), 'error'), '');

      // The restore of an earlier backup.
      database.record = record;
      assert.match(textOf(await release(site), 'error'), refusal);
    });

    it('neither runs nor stops at a file that version 0.9.0 has left open', async (t) => {
      const site = await deployed(t);
      const { computer, applied, code } = site;
      computer.write({ 'migrations/002_copy.sql': 'INSERT INTO phones SELECT phone FROM users;' });
      await site.deploy('Deploy Without');
      asBefore(site);
      computer.write({ code: 'third' });
      await release(site);
      assert.equal(code(), 'third');

      computer.write(MAIL);
      await release(site, 'skip');
      await release(site, 'apply');
      computer.write({ 'migrations/004_drop.sql': 'ALTER TABLE users DROP COLUMN phone;' });
      assert.match(textOf(await release(site, 'apply'), 'error'), /004_drop.sql runs only if you pick it/);
      assert.deepEqual(applied, ['003_mail.sql']);
      await site.deployQuickly();
      assert.deepEqual(applied, ['003_mail.sql', '002_copy.sql', '004_drop.sql']);
    });

    it('is not stopped by a database that is outside the cluster or without a record', async (t) => {
      const site = await deployed(t);
      const { computer, database, applied } = site;
      computer.write(PHONE);
      await release(site, 'skip');
      database.record = [];
      const shown = [...(await release(site)), ...(await release(site, 'apply'))];
      await computer.setConfig('shop', { DB_HOST: 'db.example.test' });
      computer.write(MAIL);
      shown.push(...(await release(site)), ...(await release(site, 'apply')));
      assert.deepEqual([textOf(shown, 'error'), applied], ['', []]);
    });
  });

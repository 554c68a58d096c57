/** Which SQL stops a release at the gate, and what lifts that. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { openEditorOn } from './codingAgent';
import { answering, textOf, type Files, type Shown } from './computer';
import { APPLY, deployWithSql, PHONE, startWithSql, USERS, withInit } from './sqlSite';

type Site = Awaited<ReturnType<typeof startWithSql>>;
type Options = Record<string, string | true>;

const TABLE = 'CREATE TABLE users (id int);';
const SCHEMA = { 'schema.sql': TABLE, ...withInit({ sql: ['schema.sql'] }) };
const WITH_COLUMN = { 'schema.sql': 'CREATE TABLE users (id int, phone text);' };
const errorOf = (shown: readonly Shown[]): string => textOf(shown, 'error');
const tokenIn = (refusal: string): string => /dismiss(?:=|": ")([\w,]+)/.exec(refusal)?.[1] ?? assert.fail(refusal);

async function push({ computer }: Site, options: Options = {}): Promise<string> {
  const words = Object.entries(options).map(([name, value]) => (value === true ? name : `${name}=${value}`));
  for (const [index, word] of words.entries()) process.env[`GIT_PUSH_OPTION_${index}`] = word;
  try {
    return errorOf(await computer.push('shop'));
  } finally {
    for (const index of words.keys()) Reflect.deleteProperty(process.env, `GIT_PUSH_OPTION_${index}`);
  }
}

const call = async ({ computer }: Site, options: Options = {}): Promise<string> =>
  errorOf(await computer.deployAsApiCaller('shop', '', { plan: true, ...options }));

/** Each with the file that its refusal names. */
const GAPS: Record<string, [Files, string]> = {
  'a new column in the only SQL file': [WITH_COLUMN, 'schema.sql'],
  'a new numbered file outside "init"': [PHONE, '002_phone.sql'],
};

for (const [who, release] of Object.entries({ 'A push': push, 'An API caller': call }))
  describe(who, () => {
    for (const [what, [files, named]] of Object.entries(GAPS))
      it(`stops at ${what} before the build, skips it once, and dismisses only what was shown`, async (t) => {
        const site = await deployWithSql(t, SCHEMA);
        site.computer.write(files);
        const refusal = await release(site, { sql: 'apply' });
        assert.ok(refusal.includes(named), refusal);
        assert.match(refusal, /-o sql=skip|"sql": "skip"/);
        assert.deepEqual([site.code(), site.cluster.builds], ['old', 1]);
        assert.deepEqual([await release(site, { sql: 'skip' }), site.code()], ['', 'new']);

        const dismiss = tokenIn(await release(site));
        assert.deepEqual([await release(site, { dismiss }), await release(site), site.applied], ['', '', []]);
        site.computer.write({ [Object.keys(files).join()]: 'CREATE TABLE users (mail text);' });
        assert.ok((await release(site, { dismiss })).includes(named));
      });
  });

describe('A changed file of "init"', () => {
  it('is asked about in the editor before the build, and stops a coding agent unless it skips that', async (t) => {
    const site = await deployWithSql(t, SCHEMA);
    site.computer.write(WITH_COLUMN);
    assert.match(textOf(await site.deploy(), 'dialog'), /schema.sql have changed/);
    const { useTool } = await openEditorOn(t, site.computer);
    assert.match((await useTool('deis_deploy')).text, /schema.sql have changed[^]*"sql": "skip"/);
    assert.deepEqual([site.code(), site.cluster.builds], ['old', 1]);
    await useTool('deis_deploy', { sql: 'skip' });
    assert.equal(site.code(), 'new');
  });

  it('stops nothing if only its comments and layout differ, also without a record or a database', async (t) => {
    const site = await deployWithSql(t, SCHEMA);
    for (const [index, state] of [{}, { record: [] }, { exitCode: 2 }].entries()) {
      Object.assign(site.database, state);
      site.computer.write({ 'schema.sql': `-- Draft ${index}\n${TABLE.replace('(', '(\n  ')}` });
      assert.equal(await push(site), '');
    }
  });

  it('stops nothing beside a new step, then or later', async (t) => {
    const init = withInit({ sql: ['schema.sql', 'migrations/'] });
    const site = await deployWithSql(t, {
      ...SCHEMA,
      'migrations/001_view.sql': 'CREATE VIEW a AS SELECT 1;',
      ...init,
    });
    site.computer.write({ ...WITH_COLUMN, ...PHONE });
    assert.deepEqual([await push(site, { sql: 'apply' }), await push(site)], ['', '']);
    assert.deepEqual(site.applied, ['002_phone.sql']);
  });

  it('stops a deploy after an outside dump has replaced the record, or while the database is down', async (t) => {
    const site = await deployWithSql(t, SCHEMA);
    site.computer.write(WITH_COLUMN);
    site.database.record = [];
    assert.match(await push(site), /schema.sql have changed/);
    site.database.exitCode = 2;
    assert.match(await push(site), /schema.sql, and its database could not be asked.*-o sql=skip/);
  });

  it('stops neither a rollback nor a change of variables', async (t) => {
    const site = await deployWithSql(t, SCHEMA);
    const version = site.cluster.record('shop').releases[0]?.version ?? 0;
    site.computer.write(WITH_COLUMN);
    await push(site, { sql: 'skip' });
    await site.computer.setConfig('shop', { COLOR: 'red' });
    await site.computer.rollBack('shop', version);
    assert.equal(site.code(), 'old');
  });
});

describe('SQL that differs from the database stops no release', () => {
  const BOTH = { ...WITH_COLUMN, ...PHONE };
  const file = JSON.stringify({
    apps: { shop: { database: true, init: { sql: ['schema.sql'] }, release: 'migrate' } },
  });

  for (const [where, files] of Object.entries({ 'deis.jsonc': file, Procfile: 'release: migrate' }))
    it(`if it comes with a release command in ${where}`, async (t) => {
      const site = await deployWithSql(t, SCHEMA);
      site.computer.write({ ...BOTH, [where]: files });
      assert.deepEqual([await push(site), site.code()], ['', 'new']);
    });

  it('if the first deploy has had it', async (t) => {
    assert.equal(await push(await deployWithSql(t, { ...SCHEMA, ...PHONE })), '');
  });

  for (const version of ['this version', 'version 0.10.0'])
    it(`if it is edited sample data that ${version} has left out, but an edited migration does`, async (t) => {
      const rows = (id: number): Files => ({ 'seeds/01_demo.sql': `INSERT INTO users VALUES (${id});` });
      const site = await deployWithSql(t, { ...SCHEMA, ...PHONE, ...rows(1) });
      if (version !== 'this version')
        site.database.record = site.database.record.filter((line) => !line.includes('accepted'));
      for (const id of [2, 3]) {
        site.computer.write(rows(id));
        assert.deepEqual([await push(site), site.applied], ['', []]);
      }
      site.computer.write({ 'migrations/002_phone.sql': 'ALTER TABLE users ADD COLUMN mail text;' });
      assert.match(await push(site), /002_phone\.sql/);
    });

  it('but an edited migration that also adds a user with a password does', async (t) => {
    const admins = (columns: string): Files => ({
      'migrations/003_admins.sql': `CREATE TABLE admins (${columns});\nINSERT INTO admins (password) VALUES ('admin123');`,
    });
    const site = await deployWithSql(t, { ...SCHEMA, ...admins('password text') });
    site.computer.write(admins('password text, mail text'));
    assert.match(await push(site), /003_admins\.sql/);
  });

  it('if version 0.10.0 has released it, but the next difference does', async (t) => {
    const site = await deployWithSql(t, SCHEMA);
    site.computer.write(BOTH);
    await push(site, { sql: 'skip' });
    site.database.record = site.database.record.filter((line) => !line.includes('accepted'));
    await site.cluster.onAgent(() => updateApp('shop', (app) => ({ ...app, tableCodeHashes: undefined })));
    assert.deepEqual([await push(site), await push(site)], ['', '']);
    site.computer.write({ 'schema.sql': 'CREATE TABLE users (mail text);' });
    assert.match(await push(site), /schema.sql have changed/);
  });

  it('if the database is outside the cluster, which gives a warning', async (t) => {
    const site = await deployWithSql(t, SCHEMA);
    await site.computer.setConfig('shop', { DB_HOST: 'db.example.test' });
    site.computer.write(WITH_COLUMN);
    assert.match(textOf(await site.computer.push('shop')), /has not run schema.sql, because/);
    assert.equal(site.code(), 'new');
  });
});

it('The editor asks about a new step once, before the build', async (t) => {
  const site = await deployWithSql(t, { ...USERS, ...withInit({ sql: ['migrations/'] }) });
  site.computer.write(PHONE);
  await site.deploy();
  assert.equal(site.cluster.builds, 1);
  const dialogs = (await site.deploy('Deploy Without')).filter(({ kind }) => kind === 'dialog');
  assert.deepEqual([dialogs.length, site.code()], [1, 'new']);
});

it('An app without deis.jsonc whose SQL has no known place stops only if that has changed', async (t) => {
  const site = await deployWithSql(t, USERS, false);
  site.computer.remove('migrations');
  site.computer.write({ 'db/steps/001_users.sql': `-- Moved\n${TABLE}` });
  assert.equal(await push(site), '');
  site.computer.write({ 'db/steps/002_phone.sql': Object.values(PHONE).join() });
  assert.match(await call(site), /has changed in db\/steps\/002_phone.sql.*Write deis.jsonc/);
  assert.equal(await push(site, { sql: 'skip' }), '');
  const dismiss = tokenIn(await push(site));
  assert.deepEqual([await push(site, { dismiss }), await push(site), site.applied], ['', '', []]);
});

describe('A script of "init" that has failed halfway', () => {
  async function failed(t: TestContext) {
    const site = await startWithSql(t, withInit({ command: 'create' }));
    site.database.scriptCode = 1;
    assert.match(errorOf(await site.deploy('Deploy')), /exited with code 1/);
    site.database.scriptCode = 0;
    return site;
  }

  it('stops each deploy until it has run on the emptied database', async (t) => {
    const site = await failed(t);
    for (const release of [push, call]) assert.match(await release(site), /script "create" of "init" has not finished/);
    assert.equal(site.code(), undefined);
    site.empty();
    assert.deepEqual([await push(site), site.database.tables, await push(site)], ['', 1, '']);
  });

  it('can be skipped once, and dismissed', async (t) => {
    const site = await failed(t);
    assert.equal(await push(site, { sql: 'skip' }), '');
    const dismiss = tokenIn(await push(site));
    assert.deepEqual([await push(site, { dismiss }), await push(site)], ['', '']);
  });
});

describe('Row level security that has bound a role of the project', () => {
  const ENABLE = 'ALTER TABLE users ENABLE ROW LEVEL SECURITY;';
  const ROLE = 'CREATE ROLE app_user;';
  const STEPS = withInit({ sql: ['migrations/'] });
  const UNBOUND = /row level security of .* has no effect/;
  const loop = `DO $$ BEGIN EXECUTE format('ALTER TABLE %I ENABLE ROW LEVEL SECURITY', 'users'); END $$;`;

  const FIRST: Record<string, Files> = {
    'with deis.jsonc': { ...SCHEMA, 'schema.sql': `${TABLE + ENABLE} GRANT SELECT\n  ON users TO "Reader";` },
    'without deis.jsonc': { 'schema.sql': `${TABLE + ENABLE} CREATE POLICY own ON users TO app_user USING (true);` },
    'with the role in a file that does not run': { ...SCHEMA, 'schema.sql': TABLE + ENABLE, 'db/roles.sql': ROLE },
    'with computed statements': {
      ...SCHEMA,
      'schema.sql': `${TABLE} DO $$ BEGIN CREATE USER app_user; END $$; ${loop}`,
    },
  };
  for (const [how, files] of Object.entries(FIRST))
    it(`needs consent at the first deploy ${how}, and not again`, async (t) => {
      const site = await startWithSql(t, files);
      assert.match(await call(site), new RegExp(`${UNBOUND.source}.*"ignoreRowSecurity": true`));
      assert.deepEqual([site.applied, site.cluster.builds], [[], 0]);
      assert.deepEqual([await call(site, { ignoreRowSecurity: true }), await push(site)], ['', '']);
      assert.deepEqual(site.applied, ['schema.sql']);
    });

  for (const [what, [first, later]] of Object.entries({ it: [ROLE, ENABLE], 'the role': [ENABLE, ROLE] }))
    it(`needs consent at every entrance if a step brings ${what}`, async (t) => {
      const site = await deployWithSql(t, { 'migrations/001_users.sql': TABLE + first, ...STEPS });
      site.computer.write({ 'migrations/002_tenants.sql': `${later} CREATE TABLE tenants (id int);` });
      assert.match(textOf(await site.computer.deploy('', answering(APPLY)), 'dialog'), UNBOUND);
      assert.match(await call(site, { sql: 'apply' }), UNBOUND);
      const { useTool } = await openEditorOn(t, site.computer);
      assert.match((await useTool('deis_deploy', { sql: 'apply' })).text, UNBOUND);
      assert.match(await push(site, { sql: 'apply', force: true }), /-o ignore-row-security/);
      assert.deepEqual([site.applied, site.code()], [[], 'old']);
      assert.equal(await push(site, { sql: 'apply', 'ignore-row-security': true }), '');

      site.computer.write({ 'migrations/003_more.sql': 'CREATE TABLE notes (id int);' });
      assert.equal(await push(site, { sql: 'apply' }), '');
    });

  it('stops the first deploy of an API caller without deis.jsonc if a release command runs the SQL', async (t) => {
    const files = { Procfile: 'release: node migrate.js', 'migrations/001_users.sql': TABLE + ENABLE };
    const site = await startWithSql(t, { ...files, 'db/roles.sql': ROLE });
    assert.match(await call(site), UNBOUND);
    assert.equal(site.cluster.builds, 0);

    site.computer.write({ 'db/roles.sql': '' });
    assert.equal(await call(site), '');
  });

  it('needs none if it is forced', async (t) => {
    const forced = `${TABLE + ROLE + ENABLE} ALTER TABLE users FORCE ROW LEVEL SECURITY;`;
    assert.equal(await call(await startWithSql(t, { ...SCHEMA, 'schema.sql': forced })), '');
  });
});

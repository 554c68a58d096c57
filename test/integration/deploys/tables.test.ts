/** When a project's SQL reaches its database. What PostgreSQL makes of it is tested with the restores. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as vscode from 'vscode';
import { AgentError } from '../../../src/agent/errors';
import type { SqlText } from '../../../src/core/model/deploys/tables';
import { DATABASE_PROXY } from '../../../src/protocol/database/server';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { answering, Computer, textOf, type Files } from './computer';
import { CRASHES, MemoryCluster } from './memoryCluster';
import { askedAboutSql, deployWithSql, WAYS } from './sqlSite';

const APP = {
  Dockerfile: 'FROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n',
  'package.json': '{ "dependencies": { "pg": "8" } }',
};
const NOTES = 'DROP TABLE notes;\nCREATE TABLE notes (id int);\n';
const SCHEMA = { 'schema.sql': NOTES };
const EDITED = { 'schema.sql': NOTES.replace('int', 'bigint') };

async function startApp(t: TestContext, files: Files = SCHEMA, writesAppFile = true) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { ...APP, ...files });
  computer.writesAppFile = writesAppFile;
  const url = `postgres://own:password@${DATABASE_PROXY.host}:5432/own`;
  computer.core.databases.add = (_, app) =>
    cluster.onAgent(() => updateApp(app, (old) => ({ ...old, database: { url } })));
  /** psql prints the number of tables. */
  const psql = { output: '0', code: 0 };
  const applied: string[] = [];
  async function applySchema(_: unknown, sql: SqlText[]): Promise<string[]> {
    if (sql.some(({ text }) => text.includes('typo'))) throw new AgentError('failed', 'Line 3 of schema.sql failed.');
    applied.push(...sql.map(({ file }) => file));
    psql.output = '1';
    return [];
  }
  for (const node of cluster.nodes.nodes) {
    Object.assign(node, { program: psql });
    Object.assign(node.agent, { applySchema });
  }
  return { cluster, computer, psql, applied };
}

async function deployApp(t: TestContext, files?: Files, writesAppFile = true) {
  const started = await startApp(t, files, writesAppFile);
  return { ...started, shown: await started.computer.deploy('', answering('Deploy')) };
}

/** The app has written a file. `events` gets the user's answers and the copy of that file, in their order. */
async function withFileToCopy(t: TestContext, cluster: MemoryCluster, computer: Computer) {
  await cluster.write('shop', { kind: 'sqlite', path: '/app/site.db' });
  const events: string[] = [];
  Object.assign(vscode.window, { showOpenDialog: async () => [vscode.Uri.file(computer.home)] });
  t.after(() => Reflect.deleteProperty(vscode.window, 'showOpenDialog'));
  t.mock.method(computer.core.apps, 'saveData', async () => {
    events.push('copied');
    return { folder: computer.home, files: 1, warnings: [] };
  });
  function user(...wanted: string[]): ReturnType<typeof answering> {
    const answer = answering(...wanted);
    return (shown) => {
      const chosen = answer(shown);
      if (typeof chosen === 'string') events.push(chosen);
      return chosen;
    };
  }
  return { events, user };
}

describe('The "init" command of a deis.jsonc', () => {
  it('is named once if it is new or changed, and the database is not empty', async (t) => {
    const fileOf = (init?: object): Files => ({
      'deis.jsonc': JSON.stringify({ apps: { site: { database: true, init } } }),
    });
    const { computer, psql } = await deployApp(t, fileOf());
    psql.output = '1';
    const skipped = /has not run the command of "init".*database is not empty.*"release"/;
    computer.write(fileOf({ command: 'create' }));
    assert.match(textOf(await computer.deploy('', answering('Apply and Deploy'))), skipped);
    assert.doesNotMatch(textOf(await computer.deploy()), skipped);
    computer.write(fileOf({ command: 'create all' }));
    assert.match(textOf(await computer.push('shop')), skipped);
  });

  /** Its script prints `output`, and leaves that many tables. */
  async function withPush(t: TestContext, output: string, tables: number, files: Files = {}) {
    const site = { database: true, init: { command: 'npx drizzle-kit push' } };
    const { cluster, computer } = await startApp(t, {
      'package.json': '{ "dependencies": { "pg": "8", "drizzle-orm": "0", "drizzle-kit": "0" } }',
      'drizzle.config.ts': "export default { dialect: 'postgresql', schema: './schema.ts' };",
      'schema.ts': "export const notes = pgTable('notes', {});",
      'deis.jsonc': JSON.stringify({ apps: { site } }),
      ...files,
    });
    const isScript = (command = ''): boolean => command.includes('--attach');
    const hasRun = (): boolean => cluster.nodes.nodes.some(({ commands }) => commands.some(isScript));
    for (const node of cluster.nodes.nodes) {
      const get = (): string => (isScript(node.commands.at(-1)) ? output : `${hasRun() ? tables : 0}`);
      Object.assign(node, { program: Object.defineProperty({ code: 0 }, 'output', { get }) });
    }
    return { cluster, computer, shown: await computer.deploy('', answering('Deploy')) };
  }

  it('has its error quoted if it exits with 0, and leaves the database empty', async (t) => {
    const { shown } = await withPush(t, 'Pulling schema\nerror: syntax error at or near "("', 0);
    assert.match(textOf(shown, 'error'), /still empty.*"error: syntax error at or near/);
    assert.doesNotMatch(textOf(shown, 'error'), /DATABASE_URL/);
  });

  it('is known to have pushed the schema after a first release that did not start', async (t) => {
    const { computer } = await withPush(t, 'Changes applied', 1, { [CRASHES]: '' });
    computer.remove(CRASHES);
    const text = textOf(await computer.deploy('', answering('Deploy')));
    assert.match(text, /is running/);
    assert.doesNotMatch(text, /schema (?:may have|has) changed/);
  });

  it('is offered after a change before Copy and Deploy copies the files, which the old code writes meanwhile', async (t) => {
    const { cluster, computer } = await withPush(t, 'Changes applied', 1);
    const { events, user } = await withFileToCopy(t, cluster, computer);
    computer.write({ 'schema.ts': "export const notes = pgTable('notes', { id: serial() });" });
    await computer.deploy('', user('Copy and Deploy', 'Deploy Without It'));
    assert.deepEqual(events, ['Copy and Deploy…', 'Deploy Without It', 'copied']);
  });
});

it('Copy and Deploy copies the files before a new database replaces the processes', async (t) => {
  const fileOf = (site: object): Files => ({ 'deis.jsonc': JSON.stringify({ apps: { site } }) });
  const { cluster, computer } = await deployApp(t, fileOf({}));
  const { events, user } = await withFileToCopy(t, cluster, computer);
  const { databases } = computer.core;
  const add = databases.add.bind(databases);
  databases.add = (...args) => {
    events.push('added');
    return add(...args);
  };
  computer.write(fileOf({ database: true }));
  await computer.deploy('', user('Apply and Deploy', 'Copy and Deploy'));
  assert.deepEqual(events, ['Apply and Deploy', 'Copy and Deploy…', 'copied', 'added']);
});

for (const [writesAppFile, how] of WAYS)
  describe(`A project's SQL file, ${how},`, () => {
    const start = (t: TestContext, files?: Files) => startApp(t, files, writesAppFile);
    const deployed = (t: TestContext, files?: Files) => deployApp(t, files, writesAppFile);

    it('is applied once, and later deploys say nothing about it', async (t) => {
      const { computer, applied } = await deployed(t);
      assert.doesNotMatch(textOf(await computer.deploy()), /schema/);
      assert.deepEqual(applied, ['schema.sql']);
    });

    for (const way of ['deploy', 'push'] as const)
      it(`stops a ${way} after a change, and is not applied`, async (t) => {
        const { computer, applied } = await deployed(t);
        computer.write(EDITED);
        assert.match(
          textOf(await (way === 'push' ? computer.push('shop') : computer.deploy())),
          /schema.sql have changed/,
        );
        assert.deepEqual(applied, ['schema.sql']);
      });

    it('is followed by a migration, which is offered', async (t) => {
      const { computer } = await deployed(t);
      computer.write({ 'migrations/2.sql': 'ALTER TABLE notes RENAME COLUMN id TO number;' });
      assert.match(textOf(await computer.deploy()), /SQL file[^]*migrations\/2.sql/);
    });

    it('has not changed in a clone with the line ends of Windows', async (t) => {
      const { cluster } = await deployed(t);
      const clone = new Computer(t, cluster, { ...APP, 'schema.sql': NOTES.replaceAll('\n', '\r\n') });
      assert.doesNotMatch(textOf(await clone.deploy()), /schema/);
    });

    it('stops the release if it fails, and a push repeats it only from the file', async (t) => {
      const { cluster, computer, applied, shown } = await deployed(t, { 'schema.sql': `${NOTES}typo` });
      assert.match(textOf(shown, 'error'), /Line 3 of schema.sql failed/);
      assert.equal(cluster.running('shop'), undefined);
      computer.write(SCHEMA);
      const isRefused = /Repeat that deploy/.test(textOf(await computer.push('shop'), 'error'));
      assert.deepEqual([applied, isRefused], writesAppFile ? [['schema.sql'], false] : [[], true]);
    });

    it('gets no warning after a first release that did not start', async (t) => {
      const { computer } = await deployed(t, { ...SCHEMA, [CRASHES]: '' });
      computer.remove(CRASHES);
      assert.doesNotMatch(textOf(await computer.deploy('', answering('Deploy')), 'notification'), /schema/);
    });

    it('is not applied to a database that has tables before the first release', async (t) => {
      const { computer, psql, applied } = await start(t);
      psql.output = '4';
      assert.match(
        textOf(await computer.deploy('', answering('Deploy'))),
        /not run schema.sql, because the database already/,
      );
      assert.deepEqual(applied, []);
    });

    it('runs in no change of values and no rollback, nor beside a database outside', async (t) => {
      const { cluster, computer, psql, applied } = await deployed(t);
      const version = cluster.records[0]?.releases[0]?.version ?? 0;
      psql.output = '0';
      await computer.setConfig('shop', { COLOR: 'red' });
      await computer.rollBack('shop', version);
      await computer.setConfig('shop', { DB_HOST: 'db.example.test' });
      await computer.deploy();
      assert.deepEqual(applied, ['schema.sql']);
    });

    for (const counts of [
      ['0', '3'],
      ['3', '0'],
    ])
      it(`is not applied to an app whose two databases have ${counts.join(' and ')} tables`, async (t) => {
        const { cluster, computer, applied } = await deployed(t);
        const furtherDatabases = [
          { name: 'queue', url: `postgres://queue:password@${DATABASE_PROXY.host}:5432/queue` },
        ];
        await cluster.onAgent(() => updateApp('shop', (old) => ({ ...old, furtherDatabases })));
        const answers = [...counts];
        for (const node of cluster.nodes.nodes) {
          const answer = () => (node.commands.at(-1)?.includes('pg_class') ? answers.shift() : '9');
          Object.assign(node, { program: Object.defineProperty({ code: 0 }, 'output', { get: answer }) });
        }
        await computer.deploy();
        assert.deepEqual(answers, []);
        assert.deepEqual(applied, ['schema.sql']);
      });

    it('does not block a later deploy while the database is down', async (t) => {
      const { computer, psql } = await deployed(t);
      psql.code = 2;
      assert.match(textOf(await computer.deploy()), /is running/);
    });

    it('is only offered to an app that already runs', async (t) => {
      const { computer, applied } = await deployed(t, {});
      computer.write(SCHEMA);
      await computer.push('shop');
      const text = textOf(await computer.deploy());
      assert.match(text, /Add "schema.sql"/);
      assert.equal(text.includes('run Write deis.jsonc first'), !writesAppFile);
      assert.deepEqual(applied, []);
    });

    it('is the one that the user has chosen among several, also later', async (t) => {
      const files = { ...SCHEMA, 'other.sql': NOTES };
      const { first, applied, deploy } = await deployWithSql(t, files, writesAppFile, 'schema.sql');
      assert.deepEqual(first.applied, ['schema.sql']);
      assert.match(textOf(first.shown.filter(({ choices }) => choices.includes('Dismiss'))), /other.sql/);
      await deploy('Dismiss');
      assert.deepEqual([askedAboutSql(await deploy()), applied], [[], []]);
    });

    it('is not applied for a program if there are several, and the deploy goes on', async (t) => {
      const { cluster, computer, applied } = await start(t, { ...SCHEMA, 'docs/other.sql': NOTES });
      assert.match(textOf(await computer.deployAsApiCaller('shop')), /stays empty, because each of these may create/);
      assert.deepEqual([applied, cluster.running('shop') !== undefined], [[], true]);
    });

    for (const [answer, files] of Object.entries({ "Don't Run It": [], 'Run It': ['schema.sql'] }))
      it(`that has an account follows the answer "${answer}"`, async (t) => {
        const { computer, applied } = await start(t, {
          'schema.sql': `${NOTES}INSERT INTO notes (password) VALUES (1);`,
        });
        await computer.deploy('', (shown) =>
          shown.choices.find((each) => /^(?:\S+ )?Deploy/.test(each) || each.startsWith(answer)),
        );
        assert.deepEqual(askedAboutSql(await computer.deploy()), []);
        assert.deepEqual(applied, files);
      });
  });

/** An app with a database that notes which SQL files it gets. */
import type { TestContext } from 'node:test';
import type { ApplySchema } from '../../../src/agent/apps/sql/schemaOptions';
import { updateApp } from '../../../src/agent/cluster/appRecord';
import { AgentError } from '../../../src/agent/errors';
import { DATABASE_PROXY } from '../../../src/protocol/database/server';
import { answering, askedIn, Computer, type Files, type Shown } from './computer';
import { MemoryCluster } from './memoryCluster';

const APP = {
  Dockerfile: 'FROM base\nCOPY . .\nEXPOSE 80\nCMD ["serve"]\n',
  'package.json': '{ "dependencies": { "pg": "8" } }',
};
export const USERS = { 'migrations/001_users.sql': 'CREATE TABLE users (id int);' };
export const PHONE = { 'migrations/002_phone.sql': 'ALTER TABLE users ADD COLUMN phone text;' };
export const MAIL = { 'migrations/003_mail.sql': 'ALTER TABLE users ADD COLUMN mail text;' };
export const withInit = (init: object): Files => ({
  'deis.jsonc': JSON.stringify({ apps: { shop: { database: true, init } } }),
});
export const APPLY = 'Apply and Deploy';

/** For the apps to which this computer adds a database. A script of `init` creates tables, and ends with `database.scriptCode`. */
export function fakeDatabase(computer: Computer) {
  const { cluster } = computer;
  const url = `postgres://own:password@${DATABASE_PROXY.host}:5432/own`;
  computer.core.databases.add = (_, app) =>
    cluster.onAgent(() => updateApp(app, (old) => ({ ...old, database: { url } })));
  const database = { tables: 0, record: [] as readonly string[], exitCode: 0, scriptCode: 0 };
  const applied: string[] = [];
  const applySchema: ApplySchema = async (_connection, sql, _signal, { record } = {}) => {
    if (sql.some(({ text }) => text.includes('typo'))) throw new AgentError('failed', 'A file has failed.');
    applied.push(
      ...sql.flatMap(({ file, text }) => (text.trim() === '' ? [] : file.replace(/^(?:db\/)?(?:migrations\/)?/, ''))),
    );
    Object.assign(database, { tables: 1, record: record?.lines });
    return [];
  };
  for (const node of cluster.nodes.nodes) {
    node.program = {
      get code() {
        if (node.commands.at(-1)?.includes('--attach') !== true) return database.exitCode;
        database.tables = 1;
        return database.scriptCode;
      },
      get output() {
        const asksForRecord = node.commands.at(-1)?.includes('obj_description') === true;
        return asksForRecord ? ['checksum', ...database.record].join('\n') : `${database.tables}`;
      },
    };
    Object.assign(node.agent, { applySchema });
  }
  return { database, applied };
}

/** An app whose first deploy has applied `files`. `applied` has only the later ones. */
export async function deployWithSql(t: TestContext, files: Files, writesAppFile = true, answer?: string) {
  const site = await startWithSql(t, files, writesAppFile);
  const confirm = answering('Deploy');
  const shown = await site.computer.deploy('', (asked) => {
    const isAboutSql = asked.choices.some((each) => each.startsWith('Dismiss'));
    return isAboutSql ? asked.choices[0] : (confirm(asked) ?? asked.choices.find((each) => each === answer));
  });
  const first = { shown, applied: site.applied.splice(0) };
  site.computer.write({ code: 'new' });
  return { ...site, first };
}

/** The same before its first deploy. */
export async function startWithSql(t: TestContext, files: Files, writesAppFile = true) {
  const cluster = await MemoryCluster.start(t);
  const computer = new Computer(t, cluster, { ...APP, ...files, code: 'old' });
  computer.writesAppFile = writesAppFile;
  const { database, applied } = fakeDatabase(computer);
  const deploy = (...answers: string[]) => computer.deploy('', answering(...answers));
  /** Takes the first button of each dialog. */
  const deployQuickly = () => computer.deploy('', ({ kind, choices }) => (kind === 'dialog' ? choices[0] : undefined));
  const empty = () => Object.assign(database, { tables: 0, record: [] });
  return {
    cluster,
    computer,
    database,
    applied,
    deploy,
    deployQuickly,
    empty,
    code: () => cluster.running('shop')?.code,
  };
}

/** All that is asked or told about SQL. */
export const askedAboutSql = (shown: readonly Shown[]): Shown[] =>
  askedIn(shown).filter(({ text }) => /sql/i.test(text));

/** A user gets deis.jsonc at the first deploy, unless she leaves it out. */
export const WAYS = [
  [true, 'with the written deis.jsonc'],
  [false, 'without deis.jsonc'],
] as const;

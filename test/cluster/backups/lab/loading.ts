/** Loads dumps as a restore does, but without the switch. */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { loadDump, type Loaded, type Login } from '../../../../src/agent/database/dumps/load';
import { PG_DUMP } from '../../../../src/agent/database/programs';
import { runSql, SUPERUSER_ENV } from '../../../../src/agent/database/sql';
import { mustRun, outputOf } from '../../../../src/agent/system/program';
import { DEADLINE } from './lab';
import { shop } from './shop';

export interface Database {
  readonly database: string;
  /** Runs SQL as the app would. */
  ask(sql: string): Promise<string>;
}

let count = 0;

function open(database: string, { name }: Login, searchPath = 'public'): Database {
  const start = `SET ROLE "${name}"; SET search_path = ${searchPath};`;
  return {
    database,
    ask: async (sql) => (await runSql(start + sql, { database, signal: DEADLINE, timeoutMs: 300_000 })).join('\n'),
  };
}

/** A database of the app, made with these options. */
export async function create(options: string): Promise<Database> {
  const database = `source_${++count}`;
  await runSql(`CREATE DATABASE ${database} OWNER "${shop.name}" TEMPLATE template0 ${options}`);
  return open(database, shop);
}

export async function load(file: string | Buffer, login = shop): Promise<Loaded & Database> {
  const database = `loaded_${++count}`;
  const ended = new AbortController();
  const bytes = Readable.from(Buffer.from(file));
  const loaded = await loadDump({ database, login }, bytes, ended.signal).finally(() => ended.abort());
  if (loaded.searchPath !== undefined)
    await runSql(`ALTER DATABASE ${database} SET search_path = ${loaded.searchPath}`);
  return { ...loaded, ...open(database, login, loaded.searchPath) };
}

/** With the product's own command, unless `options` overrule it. */
export const backUp = ({ database }: Pick<Database, 'database'>, ...options: string[]): Promise<Buffer> =>
  buffer(
    outputOf(DEADLINE, (to) =>
      mustRun([...PG_DUMP, ...options], { ...to, env: { ...SUPERUSER_ENV, PGDATABASE: database } }),
    ),
  );

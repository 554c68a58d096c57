/** Loads a dump into a new database, with the rights of the app that will own it. */
import * as v from 'valibot';
import type { Piece } from '../../../core/deploy/sql/lexer';
import { AgentError } from '../../errors';
import { MINUTE } from '../../system/timing';
import { chooseLogin } from '../../apps/variables/spareLogin';
import { ADD_LOCALE_NAMES, databaseOptions } from '../collation';
import { ALLOW_MODDATETIME } from '../moddatetime';
import { restrictedPsql, runInBackground } from '../programs';
import { quoteName, readRows, runSql, SOCKET_ENV } from '../sql';
import { Adapter } from './adaptSql';
import { listTables } from './countRows';
import { readSql } from './dumpFile';
import { describeStandIns } from './extensionTables';
import { CREATE_HELPER, HELPER_SCHEMA } from './helper';
import { readEarlierFailure, readMissing } from './missing';
import { DumpedRoles, UNPROTECTED_TABLES, warnOfRowSecurity } from './rowSecurity';
import { chooseCollation, CREATING_DATABASE } from './sorting';
import { splitSql } from './splitSql';
import { unlessAborted } from '../../../adapters/net/abort';
import { fallBackTo } from '../../system/unexpected';

/** `name` is that of the app's role and of its database. */
export interface Login {
  readonly name: string;
  readonly password: string;
  readonly sparePassword?: string | undefined;
}

export interface Target {
  /** The name of the new database. */
  readonly database: string;
  readonly login: Login;
  /** The folder with the socket of a scratch server. The default is the node's own server. */
  readonly sockets?: string | undefined;
}

export interface Loaded {
  /** What was left out on purpose. */
  readonly notes: readonly string[];
  /** A sentence for each object without rows that could not be created, with its cause, and one if the text is damaged. */
  readonly missing: readonly string[];
  /** What is restored, but has no effect here. */
  readonly wontWork: readonly string[];
  /** The tables whose row level security has bound a role of the dump, and binds nobody here. */
  readonly unbound: readonly string[];
  /** The rows in the dump, with the keys of `countRows`. A table has no entry if its number can't be known. */
  readonly dumpedRows: ReadonlyMap<string, number>;
  /** The value of search_path that the database needs, if not the default. It is a list of names, quoted as in SQL. */
  readonly searchPath?: string;
}

/** PostgreSQL has not found an object that the dump names. */
class UnknownObject extends AgentError {}

function explainPsql(lines: string[]): AgentError {
  const first = lines.find((line) => /\b(?:error|fatal):/i.test(line)) ?? lines[0] ?? '';
  const line = /^psql:<stdin>:(\d+):/.exec(first)?.[1];
  const reason = first.replace(/^.*?(?:error|fatal):\s*/i, '');
  if (reason.includes('too many connections'))
    return new AgentError('busy', 'The app uses all of its connections. Scale it down, then restore again.');
  const place = line === undefined ? '' : ` at line ${line} of the dump's SQL`;
  const Failure = reason.includes('does not exist') ? UnknownObject : AgentError;
  return new Failure('failed', `The restore failed${place}: ${reason.replace(/ at character \d+$/, '')}.`);
}

async function runPsql(
  { database, login, sockets }: Target,
  stdin: AsyncIterable<Buffer>,
  signal: AbortSignal,
): Promise<void> {
  const command = [
    ...restrictedPsql(),
    '--set=VERBOSITY=terse',
    // This fails if the file has left a transaction open, which would be rolled back unnoticed.
    '--command=DISCARD ALL',
    // The last commit waits until all earlier ones are on the disks.
    '--command=SET synchronous_commit = on; CREATE TEMPORARY TABLE done ()',
  ];
  const server = { ...SOCKET_ENV, ...(sockets !== undefined && { PGHOST: sockets }) };
  const { user, password } = await chooseLogin(server, { ...login, user: login.name }, login.sparePassword);
  const env = {
    ...server,
    PGDATABASE: database,
    PGUSER: user,
    PGPASSWORD: password,
    PGCLIENTENCODING: 'UTF8',
    PGOPTIONS: [
      '-c synchronous_commit=off -c client_min_messages=error',
      ...['statement', 'lock', 'transaction', 'idle_session', 'idle_in_transaction_session'].map(
        (limit) => `-c ${limit}_timeout=0`,
      ),
    ].join(' '),
  };
  await runInBackground(command, { stdin, env, signal }, explainPsql);
}

/** pg_dump's CREATE DATABASE follows only some settings and comments. */
const MAX_HEADER_BYTES = 2 ** 20;

/** The dump's CREATE DATABASE, which is needed before anything can be loaded, and the whole script. */
async function peekAtHeader(
  script: AsyncGenerator<Piece[]>,
): Promise<{ creation: string; whole: AsyncIterable<Piece[]> }> {
  const batches: Piece[][] = [];
  let first: Piece | undefined = undefined;
  let bytes = 0;
  while (first === undefined && bytes < MAX_HEADER_BYTES) {
    const next = await script.next();
    if (next.done === true) break;
    batches.push(next.value);
    first = next.value.find(({ kind, text }) => kind === 'statement' && /^CREATE\s+(?!ROLE|USER)\w/i.test(text));
    bytes += next.value.reduce((sum, { text }) => sum + text.length, 0);
  }
  async function* whole(): AsyncGenerator<Piece[]> {
    yield* batches.splice(0);
    yield* script;
  }
  return { creation: first !== undefined && CREATING_DATABASE.test(first.text) ? first.text : '', whole: whole() };
}

/** If it fails, the caller drops the database. Abort `signal` afterwards: that stops the programs that still read a refused dump. */
export async function loadDump(
  target: Target,
  dump: AsyncIterable<Buffer>,
  signal: AbortSignal,
  pace = (sql: AsyncIterable<string>) => sql,
): Promise<Loaded> {
  const { database, login, sockets } = target;
  const adapter = new Adapter();
  const roles = new DumpedRoles();
  // The pause must come after the unpacking, because the compressed bytes in a pipe can stand for hundreds of megabytes.
  const sql = pace(readSql(dump, signal, adapter.saved));
  // An upload may stall without noticing `signal`.
  const { creation, whole } = await unlessAborted(peekAtHeader(splitSql(sql)), signal);
  const collation = await chooseCollation(creation, login.name, adapter.notes, { sockets, signal });
  await runSql(
    `CREATE DATABASE ${database} OWNER ${quoteName(login.name)} ${databaseOptions(collation)};
REVOKE ALL ON DATABASE ${database} FROM PUBLIC;
-- Building a large index needs more than a query of the app may use. The switch removes this setting.
ALTER DATABASE ${database} SET temp_file_limit = -1;`,
    { sockets, timeoutMs: 5 * MINUTE },
  );
  const place = { database, sockets, signal, timeoutMs: 5 * MINUTE };
  await runSql(`${ADD_LOCALE_NAMES}\n${ALLOW_MODDATETIME}\n${CREATE_HELPER}`, place);
  try {
    await runPsql(target, adapter.adapt(roles.watch(whole)), signal);
  } catch (error) {
    if (!(error instanceof UnknownObject)) throw error;
    throw new AgentError(error.code, error.message + (await readEarlierFailure(place).catch(fallBackTo(''))));
  }
  const missing = [...adapter.saved.findDamage(), ...(await readMissing(place, adapter.notes))];
  const standIns = await describeStandIns(place);
  await runSql(`DROP SCHEMA ${HELPER_SCHEMA} CASCADE`, place);
  const tables = (await listTables(place)).map(({ name }) => name);
  const unprotected = await readRows(v.object({ name: v.string() }), UNPROTECTED_TABLES, place);
  const searchPath = adapter.path.result;
  return {
    notes: [...adapter.notes, ...standIns],
    missing,
    wontWork: [...warnOfRowSecurity(unprotected.map(({ name }) => name)), ...adapter.newer.wontWork],
    unbound: roles.hasOwnRole ? unprotected.map(({ name }) => name) : [],
    dumpedRows: adapter.rows.of(tables),
    ...(searchPath !== undefined && { searchPath }),
  };
}

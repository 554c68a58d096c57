/** Runs SQL on this node's PostgreSQL as the superuser, which root may do through the socket. */
import { PassThrough } from 'node:stream';
import pLimit from 'p-limit';
import * as v from 'valibot';
import { DATABASE_PORTS, POSTGRES_PROGRAMS, POSTGRES_SOCKETS } from '../../protocol/database/server';
import { AgentError } from '../errors';
import { runProgram, type RunOptions } from '../system/program';
import { SECOND, within } from '../system/timing';
import { reportIfUnexpected } from '../system/unexpected';

/** Keeps a database from being dropped twice at once, or in the middle of the switch to it. */
export const catalogChanges = pLimit(1);

/** For PostgreSQL's programs. Such a session can write even while the disk guard stops the apps. */
export const SOCKET_ENV = {
  PGHOST: POSTGRES_SOCKETS,
  PGPORT: `${DATABASE_PORTS.postgres}`,
  PGOPTIONS: '-c default_transaction_read_only=off',
} as const;

/** The options overrule what the owner of a database may have set for it, and keep passwords out of the server's log. */
export const SUPERUSER_ENV = {
  ...SOCKET_ENV,
  PGUSER: 'postgres',
  PGCLIENTENCODING: 'UTF8',
  PGOPTIONS: [
    SOCKET_ENV.PGOPTIONS,
    '-c search_path=pg_catalog -c role=none -c synchronous_commit=on -c statement_timeout=0',
    '-c client_min_messages=error -c log_min_error_statement=panic',
  ].join(' '),
} as const;

export const quoteName = (name: string): string => `"${name.replaceAll('"', '""')}"`;
export const quoteText = (text: string): string => `E'${text.replaceAll(/['\\]/g, '$&$&')}'`;

/** A DO block takes no arguments, so it reads each of these with `current_setting('deis.NAME')`. */
export function withArguments(script: string, values: Readonly<Record<string, string>>): string {
  const settings = Object.entries(values).map(([name, value]) => `SET deis.${name} = ${quoteText(value)};`);
  return [...settings, script].join('\n');
}

export interface SqlOptions {
  readonly database?: string;
  /** The folder with the socket of a scratch server. The default is the node's own server. */
  readonly sockets?: string | undefined;
  readonly signal?: AbortSignal;
  readonly timeoutMs?: number;
}

export const PSQL = [`${POSTGRES_PROGRAMS}/psql`, '-XqAtw', '--set=ON_ERROR_STOP=1', '--set=VERBOSITY=terse'];

const HELD = 'held';

/** Runs a psql script up to its first error, and returns the lines of its output. After a timeout, the script may have taken effect. */
export const runSql = (script: string, options: SqlOptions = {}): Promise<string[]> => runPsql([script], options);

async function runPsql(
  stdin: NonNullable<RunOptions['stdin']>,
  options: SqlOptions,
  onHeld?: () => void,
): Promise<string[]> {
  const { database = 'postgres', timeoutMs = 25 * SECOND, signal = new AbortController().signal } = options;
  const late = new AgentError('failed', 'PostgreSQL did not answer in time. Check the nodes, then try again.');
  const lines: string[] = [];
  const env = { ...SUPERUSER_ENV, PGHOST: options.sockets ?? POSTGRES_SOCKETS, PGDATABASE: database };
  const onLine = (line: string): void => {
    lines.push(line);
    if (line === HELD) onHeld?.();
  };
  const code = await within({ ms: timeoutMs, late, signal }, (limited) =>
    runProgram(PSQL, { stdin, env, signal: limited, onLine }),
  );
  if (code === 0) return lines;
  const reason = lines.find((line) => /\b(?:error|fatal):/i.test(line)) ?? `exit code ${code}`;
  throw new AgentError('failed', `PostgreSQL failed: ${reason.replace(/^.*?(?:error|fatal):\s*/i, '')}`);
}

/** Runs `work` while a session of its own holds the lock that `lock` takes. */
export async function whileHolding<T>(lock: string, options: SqlOptions, work: () => Promise<T>): Promise<T> {
  const input = new PassThrough();
  input.write(`${lock}\nSELECT '${HELD}';\n`);
  let onHeld = (): void => undefined;
  const held = new Promise<void>((resolve) => (onHeld = resolve));
  const session = runPsql(input, options, onHeld);
  try {
    await Promise.race([held, session]);
    return await work();
  } finally {
    input.end();
    await session.catch(reportIfUnexpected);
  }
}

/** Makes a SELECT print its rows as one line of JSON. */
export const asJson = (select: string): string => `SELECT coalesce(jsonb_agg(found), '[]') FROM (${select}) found;\n`;

/** The rows of one SELECT without a semicolon. */
export async function readRows<T>(
  row: v.GenericSchema<unknown, T>,
  select: string,
  options?: SqlOptions,
): Promise<T[]> {
  const lines = await runSql(asJson(select), options);
  return v.parse(v.array(row), JSON.parse(lines.join('')));
}

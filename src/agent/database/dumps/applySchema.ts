/** Applies a project's SQL files to its database, whole or not at all, with the app's rights. */
import { randomInt } from 'node:crypto';
import { blankOut } from '../../../core/deploy/sql/lexer';
import type { SqlText } from '../../../core/model/deploys/tables';
import { askDatabase, COUNT_RELATIONS, type Connection } from '../../apps/sql/emptyDatabase';
import type { SchemaOptions } from '../../apps/sql/schemaOptions';
import { RECORD_CHECKSUM, RECORD_SCHEMA } from '../../apps/sql/sqlRecord';
import { AgentError } from '../../errors';
import { MINUTE, within } from '../../system/timing';
import { fallBackTo, reportIfUnexpected } from '../../system/unexpected';
import { restrictedPsql, runInBackground } from '../programs';
import { quoteText } from '../sql';
import { failureAt, SchemaAdapter, type Statement } from './adaptSchema';
import { countLineBreaks } from './adaptSql';
import { cancelLongWaits, LOCK_SECONDS } from './lockLimit';
import { UNPROTECTED_TABLES, warnOfRowSecurity } from './rowSecurity';

const MAX_MINUTES = 5;
/** psql's exit code after an error in a statement. */
const SCRIPT_FAILED = 3;

/** A running process or a restore may have changed the database since the caller has looked. This is one line. */
function begin(checksum: string | undefined, mark: number): string {
  const condition =
    checksum === undefined
      ? `(${COUNT_RELATIONS.replaceAll('\n', ' ')}) > 0`
      : `${RECORD_CHECKSUM} <> ${quoteText(checksum)}`;
  const problem = `the database ${checksum === undefined ? 'is no longer empty' : 'was restored or changed meanwhile'}`;
  const check = quoteText(`BEGIN IF ${condition} THEN RAISE '${problem}'; END IF; END`);
  return `BEGIN; SET LOCAL lock_timeout = '${LOCK_SECONDS}s'; DO ${check}; SELECT pg_catalog.pg_advisory_xact_lock(${mark});`;
}

const writeRecord = (lines: readonly string[]): string =>
  `CREATE SCHEMA IF NOT EXISTS ${RECORD_SCHEMA}; COMMENT ON SCHEMA ${RECORD_SCHEMA} IS ${quoteText(lines.join('\n'))};`;

/** psql names the line of its input at which the statement ends. */
function findStatement(statements: readonly Statement[], line: number): Statement | undefined {
  let end = 1;
  if (line <= end) return undefined;
  return statements.find(({ text }) => (end += countLineBreaks(text) + 1) >= line);
}

/** PostgreSQL counts the lines of the statement, of which psql does not send the empty ones. With QUERY, it counts those of another text. */
function findLine({ line, text }: Statement, output: string): number {
  const number = /^QUERY: /m.test(output) ? 1 : Number(/^LINE (\d+):/m.exec(output)?.[1] ?? 1);
  const sent = text.split('\n').flatMap((each, index) => (each === '' ? [] : line + index));
  return sent[number - 1] ?? line;
}

/** For SQL that works in the project's own server, but not here. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /^role ".*" does not exist/,
    "The project's roles are left out, because the app has only its own. Name CURRENT_USER in that role's place.",
  ],
  [
    /lock timeout/,
    `A transaction of the app has held the table for ${LOCK_SECONDS} seconds. Try again when that has ended.`,
  ],
  [
    /^unsafe use of new value/,
    'The files share one transaction. Add the value in a file of its own, and apply that in a deploy before the others.',
  ],
  [/^permission denied to create extension "vector"/, "First run Turn On pgvector on the database's row."],
  [/^permission denied to create extension/, 'That extension needs a superuser, which the app is not.'],
];

/** psql takes the values of its variables from \set, which is left out. */
function findVariable({ text }: Statement): string | undefined {
  const at = blankOut(text).search(/(?<!:):(?=['"a-z_])/i);
  return at < 0 ? undefined : /^:['"]?(\w{1,63})/.exec(text.slice(at))?.[1];
}

function explainAt(statement: Statement, output: string, cause: string): AgentError {
  const place = { file: statement.file, line: findLine(statement, output) };
  const variable = cause.includes('at or near ":"') ? findVariable(statement) : undefined;
  if (variable === undefined) return failureAt(place, cause, ADVICE.find(([message]) => message.test(cause))?.[1]);
  return failureAt(place, `it uses psql's variable ${variable}, and only SQL is run`, 'Write the value in its place.');
}

function explain(statements: readonly Statement[], output: string, code: number): AgentError {
  const [, line = 0, cause = `exit code ${code}`] = /(?::(\d+): )?\b(?:error|fatal): +(.*)/i.exec(output) ?? [];
  const statement = code === SCRIPT_FAILED ? findStatement(statements, Number(line)) : undefined;
  if (statement !== undefined) return explainAt(statement, output, cause);
  return new AgentError('failed', `Applying the SQL failed: ${cause}. Nothing was released.`);
}

/** Resolves with what was left out. */
export async function applySchema(
  connection: Connection,
  files: readonly SqlText[],
  signal: AbortSignal,
  { warn, record }: SchemaOptions = {},
): Promise<string[]> {
  const adapter = new SchemaAdapter(connection.PGDATABASE, record?.replaces !== undefined);
  for (const file of files) adapter.add(file);
  const { statements, notes, warnings } = adapter;
  const script = Buffer.from(statements.map(({ text }) => text).join('\n'), 'latin1').toString();

  const mark = randomInt(2 ** 31);
  const env = { ...connection, PGCLIENTENCODING: 'UTF8', PGOPTIONS: '-c client_min_messages=error' };
  let output = '';
  let hasWaited = false;
  const onLine = (line: string): void => {
    const isOfError = output !== '' || /\b(?:error|fatal):/i.test(line);
    if (isOfError && output.length < 10_000) output += `${line.slice(0, 400)}\n`;
  };
  const stdin = [
    [begin(record?.replaces, mark), script, record === undefined ? '' : writeRecord(record.lines), 'COMMIT;\n'].join(
      '\n',
    ),
  ];
  const late = new AgentError('failed', `The SQL took more than ${MAX_MINUTES} minutes. Nothing was released.`);
  const ended = new AbortController();
  cancelLongWaits(connection, mark, ended.signal, () => (hasWaited = true)).catch(reportIfUnexpected);
  await within({ ms: MAX_MINUTES * MINUTE, late, signal }, (limited) =>
    runInBackground(restrictedPsql(), { stdin, env, signal: limited, onLine }, (_, code) =>
      explain(statements, hasWaited ? output.replace('user request', 'lock timeout') : output, code),
    ),
  ).finally(() => ended.abort());
  const setsSecurity = /ROW\s+LEVEL\s+SECURITY/i.test(script);
  const unprotected = setsSecurity ? await askDatabase(connection, UNPROTECTED_TABLES).catch(fallBackTo([])) : [];
  for (const text of [...warnings, ...warnOfRowSecurity(unprotected)]) warn?.(text);
  return [...notes];
}

/** Applies a project's SQL files to its empty database, whole or not at all, with the app's rights. */
import type { SqlText } from '../../../core/model/tables';
import { COUNT_RELATIONS, type Connection } from '../../apps/emptyDatabase';
import { AgentError } from '../../errors';
import { MINUTE, within } from '../../system/timing';
import { restrictedPsql, runInBackground } from '../programs';
import { failureAt, SchemaAdapter, type Statement } from './adaptSchema';
import { countLineBreaks } from './adaptSql';

const MAX_MINUTES = 5;
/** psql's exit code after an error in a statement. */
const SCRIPT_FAILED = 3;

/** A running process or a restore may have filled the database since the caller has looked. */
const BEGINNING = `BEGIN;
DO $$ BEGIN IF (${COUNT_RELATIONS}) > 0 THEN RAISE 'the database is no longer empty'; END IF; END $$;`;

/** psql names the line of its input at which the statement ends. */
function findStatement(statements: readonly Statement[], line: number): Statement | undefined {
  let end = countLineBreaks(BEGINNING) + 1;
  if (line <= end) return undefined;
  return statements.find(({ text }) => (end += countLineBreaks(text) + 1) >= line);
}

/** PostgreSQL counts the lines of the statement, of which psql does not send the empty ones. With QUERY, it counts those of another text. */
function findLine({ line, text }: Statement, output: string): number {
  const number = /^QUERY: /m.test(output) ? 1 : Number(/^LINE (\d+):/m.exec(output)?.[1] ?? 1);
  const sent = text.split('\n').flatMap((each, index) => (each === '' ? [] : line + index));
  return sent[number - 1] ?? line;
}

function explain(statements: readonly Statement[], output: string, code: number): AgentError {
  const [, line = 0, cause = `exit code ${code}`] = /(?::(\d+): )?\b(?:error|fatal): +(.*)/i.exec(output) ?? [];
  const statement = code === SCRIPT_FAILED ? findStatement(statements, Number(line)) : undefined;
  if (statement !== undefined) return failureAt({ file: statement.file, line: findLine(statement, output) }, cause);
  return new AgentError('failed', `Creating the tables failed: ${cause}. Nothing was released.`);
}

/** Resolves with what was left out. */
export async function applySchema(
  connection: Connection,
  files: readonly SqlText[],
  signal: AbortSignal,
): Promise<string[]> {
  const adapter = new SchemaAdapter(connection.PGDATABASE);
  for (const file of files) await adapter.add(file);
  const { statements, notes } = adapter;
  const script = [BEGINNING, ...statements.map(({ text }) => text), 'COMMIT;\n'].join('\n');

  const env = { ...connection, PGCLIENTENCODING: 'UTF8', PGOPTIONS: '-c client_min_messages=error' };
  let output = '';
  const onLine = (line: string): void => {
    const isOfError = output !== '' || /\b(?:error|fatal):/i.test(line);
    if (isOfError && output.length < 10_000) output += `${line.slice(0, 400)}\n`;
  };
  const stdin = [Buffer.from(script, 'latin1').toString()];
  const late = new AgentError('failed', `The SQL took more than ${MAX_MINUTES} minutes. Nothing was released.`);
  await within({ ms: MAX_MINUTES * MINUTE, late, signal }, (limited) =>
    runInBackground(restrictedPsql(), { stdin, env, signal: limited, onLine }, (_, code) =>
      explain(statements, output, code),
    ),
  );
  return [...notes];
}

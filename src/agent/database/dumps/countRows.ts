/** Counts the rows of a database's tables. */
import * as v from 'valibot';
import { AgentError } from '../../errors';
import { MINUTE } from '../../system/timing';
import { readRows, runSql } from '../sql';
import { tableName } from './names';

interface DatabaseTarget {
  readonly database: string;
  /** The folder with the socket of a scratch server. The default is the node's own server. */
  readonly sockets?: string | undefined;
  readonly signal: AbortSignal;
}

/** `source` names the table and its cheapest column. */
const TABLES = `SELECT nspname AS schema, relname AS table, format('%I.%I ', nspname, relname) || coalesce((
    SELECT format('(%I)', attname) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
    ORDER BY attlen < 0, attnum LIMIT 1), '') AS source
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind = 'r' AND nspname !~ '^pg_' AND nspname <> 'information_schema'
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e')
  ORDER BY 1, 2`;
const Table = v.object({ schema: v.string(), table: v.string(), source: v.string() });
const NO_SUCH_TABLE = '42P01';

/** The tables that store rows themselves: partitions, but not their parents, nor views, nor the tables of extensions. */
export async function listTables(place: DatabaseTarget): Promise<{ name: string; source: string }[]> {
  const tables = await readRows(Table, TABLES, { ...place, timeoutMs: 5 * MINUTE });
  return tables.map(({ schema, table, source }) => ({ name: tableName(schema, table), source }));
}

/**
 * The exact rows of each table, also of the empty ones. Only the superuser sees past row level security, and a SELECT would run the
 * owner's functions with its rights, because the planner evaluates the expressions of indexes. COPY has no plan.
 */
export async function countRows(place: DatabaseTarget): Promise<Map<string, number>> {
  const tables = await listTables(place);
  const script = [
    '\\set ON_ERROR_STOP off\n\\set VERBOSITY sqlstate\nSET lock_timeout = 0; SET transaction_timeout = 0;',
    ...tables.map(({ source }) => `COPY ${source} TO '/dev/null';\n\\echo counted :SQLSTATE :ROW_COUNT`),
  ];
  const lines = await runSql(script.join('\n'), { ...place, timeoutMs: 6 * 60 * MINUTE });
  const results = lines.filter((line) => line.startsWith('counted '));
  const rows = new Map<string, number>();
  for (const [index, { name }] of tables.entries()) {
    const [, state = 'unknown', count] = results[index]?.split(' ') ?? [];
    if (state === '00000') rows.set(name, Number(count));
    // A running app may have dropped the table meanwhile.
    else if (state !== NO_SUCH_TABLE)
      throw new AgentError('failed', `PostgreSQL could not count the rows of ${name} (SQLSTATE ${state}).`);
  }
  return rows;
}

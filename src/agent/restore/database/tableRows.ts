/** The rows of a database's tables, in seconds and without disturbing an app that uses it. */
import * as v from 'valibot';
import type { Contents, RowCount } from '../../../core/model/data/restore';
import { MINUTE, SECOND } from '../../system/timing';
import { listTables } from '../../database/dumps/countRows';
import { runSql, withArguments } from '../../database/sql';
import countScript from './tableRows.sql';

export type TableRows = ReadonlyMap<string, RowCount>;

const LARGE_OBJECTS = { name: '(large objects)', source: 'pg_catalog.pg_largeobject_metadata (oid)' };

const Counts = v.array(
  v.nullable(v.object({ rows: v.number(), accuracy: v.picklist(['exact', 'estimate', 'unknown']) })),
);

/** After `countMs`, the remaining tables get PostgreSQL's estimates. */
export async function readTableRows(database: string, signal: AbortSignal, countMs = 5 * SECOND): Promise<TableRows> {
  const tables = [...(await listTables({ database, signal })), LARGE_OBJECTS];
  const sources = tables.map(({ source }) => source);
  const script = withArguments(countScript, {
    sources: JSON.stringify(sources),
    time_limit: `${Math.ceil(countMs)} ms`,
  });
  const lines = await runSql(script, { database, signal, timeoutMs: MINUTE });
  const counts = v.parse(Counts, JSON.parse(lines.join('')));
  const rows = new Map<string, RowCount>();
  for (const [index, table] of tables.entries()) {
    const count = counts[index] ?? undefined;
    if (count !== undefined && (table !== LARGE_OBJECTS || count.rows > 0)) rows.set(table.name, count);
  }
  return rows;
}

export function sumUp(tables: TableRows): Contents {
  const counts = [...tables.values()];
  const worst = (['unknown', 'estimate'] as const).find((kind) => counts.some(({ accuracy }) => accuracy === kind));
  return { tables: tables.size, rows: counts.reduce((sum, { rows }) => sum + rows, 0), accuracy: worst ?? 'exact' };
}

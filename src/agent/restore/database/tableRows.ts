/** The rows of a database's tables, in seconds and without disturbing an app that uses it. */
import * as v from 'valibot';
import type { Contents, RowCount } from '../../../core/model/restore';
import { MINUTE, SECOND } from '../../system/timing';
import { listTables } from '../../database/dumps/countRows';
import { quoteText, runSql } from '../../database/sql';

export type TableRows = ReadonlyMap<string, RowCount>;

const MAX_COUNTED_BYTES = 2 ** 26;
const LARGE_OBJECTS = { name: '(large objects)', source: 'pg_catalog.pg_largeobject_metadata (oid)' };

const Counts = v.array(
  v.nullable(v.object({ rows: v.number(), accuracy: v.picklist(['exact', 'estimate', 'unknown']) })),
);

/**
 * Counts the smallest tables first, with COPY for the reason that `countRows` gives. Each has a transaction of its own, so that a migration
 * waits for one table at most. A table that was dropped meanwhile gives null.
 */
const countScript = (sources: readonly string[], ms: number): string => `
SET lock_timeout = '50ms'; SET transaction_timeout = 0;
SET deis.sources = ${quoteText(JSON.stringify(sources))};
DO $$ DECLARE
  deadline timestamptz := clock_timestamp() + interval '${Math.ceil(ms)} ms';
  counts jsonb[] := array_fill(NULL::jsonb, ARRAY[${sources.length}]);
  listed record; counted bigint;
BEGIN
  FOR listed IN SELECT place, source, c.oid,
      CASE WHEN reltuples > 0 THEN reltuples::bigint ELSE pg_stat_get_live_tuples(c.oid) END AS estimate
    FROM json_array_elements_text(current_setting('deis.sources')::json) WITH ORDINALITY AS given (source, place),
      parse_ident(source, false) AS parts, pg_class c
    WHERE c.oid = to_regclass(format('%I.%I', parts[1], parts[2])) ORDER BY relpages, estimate
  LOOP
    counts[listed.place] := jsonb_build_object('rows', listed.estimate, 'accuracy', CASE WHEN listed.estimate > 0 THEN 'estimate' ELSE 'unknown' END);
    CONTINUE WHEN clock_timestamp() > deadline;
    BEGIN
      IF pg_table_size(listed.oid) <= ${MAX_COUNTED_BYTES} THEN
        EXECUTE format('COPY %s TO ''/dev/null''', listed.source);
        GET DIAGNOSTICS counted = ROW_COUNT;
        counts[listed.place] := jsonb_build_object('rows', counted, 'accuracy', 'exact');
      END IF;
    -- The table is locked, changed or damaged, so its estimate stays.
    EXCEPTION WHEN OTHERS THEN NULL;
    END;
    COMMIT;
  END LOOP;
  PERFORM set_config('deis.counts', to_jsonb(counts)::text, false);
END $$;
SHOW deis.counts;`;

/** After `countMs`, the remaining tables get PostgreSQL's estimates. */
export async function readTableRows(database: string, signal: AbortSignal, countMs = 5 * SECOND): Promise<TableRows> {
  const tables = [...(await listTables({ database, signal })), LARGE_OBJECTS];
  const sources = tables.map(({ source }) => source);
  const lines = await runSql(countScript(sources, countMs), { database, signal, timeoutMs: MINUTE });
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

/** Counts the rows that a dump holds, as they pass. */
import type { Piece } from '../../../core/deploy/sql/lexer';
import { tableName, FULL_NAME, partsOf, starting } from './names';

const FILLING = starting(`(COPY|INSERT INTO) (${FULL_NAME})`);
/** In other formats, a line is not a row. */
const AS_TEXT = /\sFROM\s+stdin\s*;$/i;
/** A COPY's data starts with the end of the statement's line, and ends with the line "\.". */
const LINES_WITHOUT_ROWS = 2;

export class DumpedRows {
  /** NaN stands for a number that can't be known. */
  private readonly rows = new Map<string, number>();
  private table: string | undefined;

  see({ kind, text }: Piece, lineBreaks: number): void {
    if (kind === 'rows') this.add(lineBreaks);
    else if (kind === 'statement') {
      const [, verb = '', name = ''] = FILLING.exec(text) ?? [];
      const [schema = '', table] = partsOf(name);
      this.table = table === undefined ? undefined : tableName(schema, table);
      this.add(verb.toUpperCase() === 'COPY' && AS_TEXT.test(text) ? -LINES_WITHOUT_ROWS : NaN);
    }
  }

  /** The known numbers for these tables. Rows that were loaded through a partitioned table belong to none of them. */
  of(tables: readonly string[]): Map<string, number> {
    const all = tables.map((table) => [table, this.rows.get(table) ?? NaN] as const);
    return new Map(all.filter(([, rows]) => !Number.isNaN(rows)));
  }

  private add(rows: number): void {
    if (this.table !== undefined) this.rows.set(this.table, (this.rows.get(this.table) ?? 0) + rows);
  }
}

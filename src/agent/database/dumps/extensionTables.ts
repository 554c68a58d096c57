/**
 * pg_dump writes the rows of some tables that an extension creates, such as PostGIS' spatial_ref_sys. If the extension is missing, plain
 * tables take those rows. The empty ones are dropped at the end.
 */
import * as v from 'valibot';
import { joinNames } from '../../../core/model/format';
import { readRows, type SqlOptions } from '../sql';
import { splitList } from './createTable';
import { CREATING_EXTENSION } from './extensions';
import { call, HELPER_SCHEMA } from './helper';
import { bytesOfParts, FULL_NAME, literal, NAME, oneOf, starting } from './names';

/** Supabase's data file has rows in these schemas, also if its schema file does not name their extensions. */
const UNDECLARED = starting(String.raw`${oneOf('net|cron|pgmq|pgsodium|vault')}\.`);
const DEFINING = starting(`CREATE (?:UNLOGGED )?TABLE (?:IF NOT EXISTS )?(${FULL_NAME})`);
const ROWS = starting(String.raw`(?:COPY|INSERT INTO) (${NAME}\.${NAME})( (?:OVERRIDING \w+ VALUE )?VALUES)? \(`);
const SEQUENCE = starting(String.raw`SELECT pg_catalog\.setval\('(${NAME}\.${NAME})'`);

export class ExtensionTables {
  /** Those that exist when their rows come. */
  private readonly tables = new Set<string>();
  private readonly extensions: string[] = [];

  see(text: string): void {
    const table = DEFINING.exec(text)?.[1];
    if (table !== undefined) this.tables.add(table);
    this.extensions.push(...bytesOfParts(CREATING_EXTENSION.exec(text)?.[1] ?? ''));
  }

  /** The SQL that must precede a COPY or INSERT of pg_dump. `hasSchema`: the same run of pg_dump has written the definitions. */
  prepareRows(text: string, hasSchema: boolean): string {
    const [head, table = '', values] = ROWS.exec(text) ?? [];
    const mayLack = this.tables.has(table) ? undefined : this.mayLack(table, hasSchema);
    if (head === undefined || mayLack === undefined) return '';
    this.tables.add(table);
    const { items } = splitList(text, head.length);
    const columns = items.map(({ item }, at) => `${values === undefined ? item : `column${at + 1}`} text`);
    return call('stand_in', mayLack, literal(table), literal(columns.join()));
  }

  /** What to run instead of a setval of pg_dump. */
  replaceSequence(text: string, hasSchema: boolean): string | undefined {
    const name = SEQUENCE.exec(text)?.[1];
    if (name === undefined) return undefined;
    const mayLack = this.mayLack(name, hasSchema);
    return mayLack && call('set_sequence', mayLack, literal(name), literal(text));
  }

  /** SQL that is true if a missing extension may own this object. Any other object that is missing must stop the restore. */
  private mayLack(name: string, hasSchema: boolean): string | undefined {
    if (UNDECLARED.test(name)) return 'true';
    // With --schema, pg_dump names no extension, but still writes the rows of their tables.
    if (this.extensions.length === 0) return hasSchema ? 'true' : undefined;
    return `${HELPER_SCHEMA}.lacks_any(ARRAY[${this.extensions.map(literal).join()}])`;
  }
}

export async function describeStandIns(place: SqlOptions): Promise<string[]> {
  const sql = `SELECT left(name, 200) AS name FROM ${HELPER_SCHEMA}.stand_ins ORDER BY 1 LIMIT 1000`;
  const names = (await readRows(v.object({ name: v.string() }), sql, place)).map(({ name }) => name);
  return names.length === 0
    ? []
    : [
        `The extensions of these tables don't exist here, so their rows were kept as text in plain tables, where they have no effect: ${joinNames(names, 20)}.`,
      ];
}

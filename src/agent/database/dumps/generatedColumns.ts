/**
 * A dump lacks the values of generated columns, so PostgreSQL computes them while the rows load. A function of the app may fail then, or
 * read a table that is still empty. So such a column is NULL at first, and gets its expression when all tables have their rows.
 */
import { blankOut } from '../../../core/deploy/sql/lexer';
import { COLUMN, HEAD, splitList } from './createTable';
import { FULL_NAME, NAME, starting } from './names';

/** For the shape of a column. A type with a schema may be a domain that refuses NULL. */
const GENERATED = /^(\S+ [^.]* GENERATED ALWAYS AS \()(x*)\) STORED(?: CONSTRAINT \S+(?= NOT NULL))?( NOT NULL)?/;
/** pg_dump leaves out the schema only for PostgreSQL's own functions. */
const OWN_FUNCTION = new RegExp(String.raw`\.${NAME}\(`);
/** pg_dump writes these after the rows, and they need the values. */
export const AFTER_ROWS = starting(
  'CREATE (?:UNIQUE )?INDEX ',
  `ALTER TABLE (?:ONLY )?${FULL_NAME} ADD CONSTRAINT `,
  'REFRESH ',
);

interface Deferred {
  readonly table: string;
  readonly line: number;
  readonly statement: string;
}

export class GeneratedColumns {
  private readonly expressions: Deferred[] = [];
  private readonly constraints: Deferred[] = [];

  /** pg_dump's CREATE TABLE without those expressions. */
  defer(text: string, line: number): string {
    const [head, table = ''] = HEAD.exec(text) ?? [];
    if (head === undefined || !text.includes(' GENERATED ALWAYS AS (')) return text;
    const { items, end } = splitList(text, head.length);
    // A partition has a definition of its own in the dump, but an heir does not.
    const only = /^\)\s*PARTITION BY /.test(text.slice(end)) ? 'ONLY ' : '';
    const before = this.expressions.length;
    const columns = items.map(({ item, shape }) => {
      const [found, start = '', hidden = '', notNull = ''] = GENERATED.exec(shape) ?? [];
      const expression = item.slice(start.length, start.length + hidden.length);
      if (found === undefined || !OWN_FUNCTION.test(blankOut(expression))) return item;
      const column = `${table} ALTER COLUMN ${COLUMN.exec(item)?.[0] ?? ''}`;
      this.expressions.push({
        table,
        line,
        statement: `ALTER TABLE ${only}${column} SET EXPRESSION AS (${expression});`,
      });
      if (notNull !== '') this.constraints.push({ table, line, statement: `ALTER TABLE ${column} SET NOT NULL;` });
      return `${item.slice(0, start.length)}NULL) STORED${item.slice(found.length)}`;
    });
    return this.expressions.length === before ? text : head + columns.join(', ') + text.slice(end);
  }

  /** The statements that complete the tables so far. */
  take(): Deferred[] {
    return [...this.expressions.splice(0), ...this.constraints.splice(0)];
  }
}

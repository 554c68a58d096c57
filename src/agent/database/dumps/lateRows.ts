/**
 * A value of the type regclass may name an index, which pg_dump creates after the rows. So the rows of such a table wait as text until the
 * indexes exist, and are loaded before the foreign keys and materialized views that need them.
 */
import { blankOut } from '../../../core/deploy/sql/lexer';
import { splitList } from './createTable';
import { call } from './helper';
import { FULL_NAME, literal, starting } from './names';

const DEFINING = starting(`CREATE (?:UNLOGGED )?(?:TABLE|DOMAIN|TYPE) (?:IF NOT EXISTS )?(${FULL_NAME})`);
const REGCLASS = /(?<!::)\bregclass\b/;
const NAMES = new RegExp(FULL_NAME, 'g');
const COPYING = starting(String.raw`COPY ${FULL_NAME} \(`);
/** What pg_dump writes from the first row to the last index. */
const NEEDS_NO_ROWS = starting(
  '(?:COPY|INSERT|SET|SELECT|BEGIN|COMMIT|COMMENT|GRANT|REVOKE)\\b',
  'CREATE (?:UNIQUE )?INDEX ',
  'ALTER (?!.*\\sFOREIGN KEY \\()',
);

export class LateRows {
  /** The types and tables that hold such values, also through a domain, a composite type or a parent. */
  private readonly holders = new Set<string>();
  private copies = 0;
  private isWaiting = false;

  see(text: string): void {
    const name = DEFINING.exec(text)?.[1];
    if (name === undefined) return;
    const code = blankOut(text);
    if (REGCLASS.test(code) || code.match(NAMES)?.some((each) => this.holders.has(each)) === true)
      this.holders.add(name);
  }

  /** The SQL that must precede a COPY or INSERT of pg_dump, and what replaces it. Undefined if the rows need not wait. */
  defer(text: string, table: string, line: number): [before: string, instead: string] | undefined {
    if (!this.holders.has(table)) return undefined;
    const later = (statement: string): string => call('postpone', line, literal(statement), "'rows'");
    this.isWaiting = true;
    if (/^INSERT/i.test(text)) return ['', later(text)];
    const head = COPYING.exec(text)?.[0];
    if (head === undefined) return undefined;
    const { items, end } = splitList(text, head.length);
    const columns = items.map(({ item }) => item).join();
    const rows = `pg_temp.deis_rows_${++this.copies}`;
    const form = `pg_temp.deis_form_${this.copies}`;
    const texts = items.map((_, index) => `c${index} text`).join();
    const create = `CREATE TABLE ${form} AS SELECT ${columns} FROM ${table} WITH NO DATA; CREATE TABLE ${rows} (${texts});`;
    // The cast of a whole row reads each value as COPY would.
    const insert = `INSERT INTO ${table} (${columns}) OVERRIDING SYSTEM VALUE SELECT (typed).*
      FROM (SELECT waiting::text::${form} AS typed FROM ${rows} waiting OFFSET 0) cast_once; DROP TABLE ${rows}, ${form}`;
    // A name may have a line break, which would shift psql's line numbers.
    return [`DO ${literal(`BEGIN ${create} END`)};${later(insert)}`, `COPY ${rows}${text.slice(end + 1)}`];
  }

  /** The SQL that must precede a statement of pg_dump. Without `text`, the dump has ended. */
  before(text = ''): string {
    if (!this.isWaiting || NEEDS_NO_ROWS.test(text)) return '';
    this.isWaiting = false;
    return call('load_late_rows');
  }
}

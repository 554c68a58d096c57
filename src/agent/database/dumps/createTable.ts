/** Takes pg_dump's CREATE TABLE apart, so that a default or a CHECK that fails here does not cost the table's rows. */
import { blankOut } from '../../../core/deploy/sql/lexer';
import { FULL_NAME, NAME, starting } from './names';

export const HEAD = starting(String.raw`CREATE (?:UNLOGGED )?TABLE (?:IF NOT EXISTS )?(${FULL_NAME}) \(`);
export const COLUMN = starting(NAME);
const CHECK = starting(`CONSTRAINT ${NAME} CHECK\\b`);
/** PostgreSQL 18 writes these forms, which 17 does not know. */
const NOT_NULL_OF_INHERITED = starting(`(?:CONSTRAINT ${NAME} )?NOT NULL (${NAME})`);
const NOT_INHERITED = /(?<= NOT NULL) NO INHERIT\b/;
const VIRTUAL = /(?<= GENERATED ALWAYS AS \(x*\))(?! STORED)/;
const DEFAULT = / DEFAULT (.*?)(?= CONSTRAINT | NOT NULL| COLLATE |$)/s;

export interface Table {
  /** Creates the table with its columns. */
  readonly bare: string;
  /** Each adds one thing. */
  readonly parts: readonly string[];
  readonly hasVirtualColumns: boolean;
}

/** The items of the list that starts at `from`. In `shape`, each character within strings, quoted names and parentheses is hidden. */
export function splitList(text: string, from: number): { items: { item: string; shape: string }[]; end: number } {
  const blanked = blankOut(text, 'x');
  const items: { item: string; shape: string }[] = [];
  let depth = 0;
  let start = from;
  let shape = '';
  for (let at = from; at < text.length; at += 1) {
    const character = blanked.charAt(at);
    if (depth === 0 && ',)'.includes(character)) {
      const lead = shape.length - shape.trimStart().length;
      items.push({ item: text.slice(start + lead, start + shape.trimEnd().length), shape: shape.trim() });
      if (character === ')') return { items, end: at };
      [start, shape] = [at + 1, ''];
      continue;
    }
    if (')]'.includes(character)) depth -= 1;
    shape += depth > 0 ? 'x' : character;
    if ('(['.includes(character)) depth += 1;
  }
  return { items: [], end: from };
}

/** Undefined if there is nothing to take apart. */
export function takeApart(text: string): Table | undefined {
  const [head, table = ''] = HEAD.exec(text) ?? [];
  if (head === undefined) return undefined;
  const { items, end } = splitList(text, head.length);
  const parts: string[] = [];
  const columns = items.flatMap(({ item, shape }) => {
    const required = NOT_NULL_OF_INHERITED.exec(item)?.[1];
    if (required !== undefined) parts.push(`ALTER TABLE ${table} ALTER COLUMN ${required} SET NOT NULL;`);
    else if (CHECK.test(item)) parts.push(`ALTER TABLE ${table} ADD ${item};`);
    if (required !== undefined || CHECK.test(item)) return [];

    let column = item;
    let rest = shape;
    const replace = (pattern: RegExp, by: string): string | undefined => {
      const found = pattern.exec(rest);
      if (found === null) return undefined;
      const start = found.index;
      const stop = found.index + found[0].length;
      const replaced = column.slice(start, stop);
      [column, rest] = [column.slice(0, start) + by + column.slice(stop), rest.slice(0, start) + by + rest.slice(stop)];
      return replaced;
    };
    replace(VIRTUAL, ' STORED');
    replace(NOT_INHERITED, '');
    const value = shape.includes(' BY DEFAULT ') ? undefined : replace(DEFAULT, '');
    if (value !== undefined)
      parts.push(`ALTER TABLE ONLY ${table} ALTER COLUMN ${COLUMN.exec(item)?.[0] ?? ''} SET${value};`);
    return column;
  });
  if (columns.join() === items.map(({ item }) => item).join()) return undefined;
  const hasVirtualColumns = items.some(({ shape }) => VIRTUAL.test(shape));
  return { bare: head + columns.join(', ') + text.slice(end), parts, hasVirtualColumns };
}

/** Names in a dump's SQL, which is read as one character for each byte. */
import { quoteName } from '../sql';

export const NAME = String.raw`(?:(?:"[^"]*")+|[\w$\x80-\xff]+)`;
/** With or without its schema. */
export const FULL_NAME = String.raw`${NAME}(?:\.${NAME})?`;

/** Matches a statement that starts with one of `forms`, in which a space stands for any white space. */
export const starting = (...forms: string[]): RegExp =>
  new RegExp(`^(?:${forms.join('|').replaceAll(' ', '\\s+')})`, 'is');

export const decode = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();

const unquote = (name: string): string =>
  name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name.replaceAll(/[A-Z]+/g, (up) => up.toLowerCase());

/** The parts of a name, or the names of a list, as PostgreSQL stores them. */
export const partsOf = (names: string): string[] =>
  (names.match(new RegExp(NAME, 'g')) ?? []).map((name) => decode(unquote(name)));

export const readable = (name: string): string => (/^[a-z_][a-z\d_]*$/.test(name) ? name : quoteName(name));

/** How a table is shown, such as `notes` or `audit."Log"`. No two tables have the same. */
export const tableName = (schema: string, table: string): string =>
  (schema === 'public' ? [table] : [schema, table]).map(readable).join('.');

/** Names in a dump's SQL, which is read as one character for each byte. */
import { quoteName, quoteText } from '../sql';

export const NAME = String.raw`(?:(?:"[^"]*")+|[\w$\x80-\xff]+)`;
/** With or without its schema. */
export const FULL_NAME = String.raw`${NAME}(?:\.${NAME})?`;

/** Matches a statement that starts with one of `forms`, in which a space stands for any white space. */
export const starting = (...forms: string[]): RegExp =>
  new RegExp(`^(?:${forms.join('|').replaceAll(' ', '\\s+')})`, 'is');

/** A pattern for one of `names`, with or without quotes. */
export const oneOf = (names: string): string => String.raw`"?\b(?:${names})\b"?`;

export const decode = (bytes: string): string => Buffer.from(bytes, 'latin1').toString();

const unquote = (name: string): string =>
  name.startsWith('"') ? name.slice(1, -1).replaceAll('""', '"') : name.replaceAll(/[A-Z]+/g, (up) => up.toLowerCase());

const NAMES = new RegExp(NAME, 'g');

/** The parts of a name, or the names of a list, without quotes. They are still in the dump's encoding. */
export const bytesOfParts = (names: string): string[] => (names.match(NAMES) ?? []).map(unquote);

/** The same as PostgreSQL stores them. */
export const partsOf = (names: string): string[] => bytesOfParts(names).map(decode);

/** It takes one line, so that psql's line numbers stay those of the user's file. */
export const literal = (text: string): string => quoteText(text).replaceAll('\n', '\\n');

const readable = (name: string): string => (/^[a-z_][a-z\d_]*$/.test(name) ? name : quoteName(name));

/** How a table is shown, such as `notes` or `audit."Log"`. No two tables have the same. */
export const tableName = (schema: string, table: string): string =>
  (schema === 'public' ? [table] : [schema, table]).map(readable).join('.');

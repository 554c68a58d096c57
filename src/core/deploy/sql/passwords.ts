/** Which SQL files write a password that their own text shows. Copying one from another column does not count. */
import { PASSWORD, WRITTEN_PASSWORD, type SqlFile } from './sqlFile';
import { listStatements, routineOf, type Statement } from './statements';

const FILLING =
  /\b(?:insert into|merge into|copy) (?:[^ (.]+\.)?([^ (]+)(?: [^;]{1,2000}? then insert(?! into)| as \w+)? ?(?:\((?!select )([^()]*)\))?([^;]*)/g;
const SETTING = /\bupdate [^;]{0,200}?\bset ((?:(?! where )[^;])*)/g;
const ASSIGNMENT = /(\([^()]*\)|(?<![^ ,])[^ ,=]+) ?= ?((?:\([^()]*\)|[^,])*)/g;
const MAY_WRITE = /insert|copy|update|merge|select|call|perform/i;
const TEXT = /'[^' ]/;

/** `accounts` are the tables with a password, because an INSERT need not name its columns. */
function writesPassword({ text, bare }: Statement, accounts: ReadonlySet<string>): boolean {
  const fills = ([, table = '', columns, rest = '']: RegExpExecArray): boolean =>
    (columns === undefined ? accounts.has(table) : PASSWORD.test(columns)) &&
    (TEXT.test(rest) || /\b(?:values|stdin)\b/.test(rest));
  const sets = ([, list = '']: RegExpExecArray): boolean =>
    [...list.matchAll(ASSIGNMENT)].some(([, name = '', value = '']) => PASSWORD.test(name) && TEXT.test(value));
  return (
    !/^(?:create|alter|comment) /.test(bare) &&
    (WRITTEN_PASSWORD.test(text) || [...bare.matchAll(FILLING)].some(fills) || [...bare.matchAll(SETTING)].some(sets))
  );
}

/** `files` are all files of `init`, which tell what the tables and functions are for. */
export function findPasswordWriters(files: readonly SqlFile[]): Set<string> {
  const columns = files.flatMap(({ defines }) => defines).map((name) => name.split('.'));
  const accounts = new Set(columns.flatMap(([table = '', column = '']) => (PASSWORD.test(column) ? table : [])));
  const read = files
    .filter(({ text }) => MAY_WRITE.test(text))
    .map((file) => ({ file, statements: listStatements(file.text) }));
  const setters = new Set(
    read.flatMap(({ statements }) =>
      statements.flatMap((each) => (PASSWORD.test(each.text) ? (routineOf(each) ?? []) : [])),
    ),
  );
  const writers = read.filter(
    ({ file, statements }) =>
      file.calls.some((name) => setters.has(name)) || statements.some((each) => writesPassword(each, accounts)),
  );
  return new Set(writers.map(({ file }) => file.name));
}

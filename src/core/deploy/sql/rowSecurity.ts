/** An app has one role, which owns its tables, and PostgreSQL exempts an owner from their policies unless they are forced. */
import { textsOf, type Tables } from '../../model/deploys/tables';
import { joinNames } from '../../model/format';
import { describeSql, type SqlFile } from './sqlFile';
import { codeOf, outlineOf } from './statements';

/** The statements that create a role, or that only make sense with one. */
const OF_OWN_ROLE =
  /\bcreate (?:role|user) |\bset (?:local )?role |\b(?:grant|create policy) [^;]{1,2000}? to (?!public\b|current_user\b)/;

/** Without a role of its own, row level security has had no effect on the developer's computer either. */
export const namesOwnRole = (sql: string): boolean =>
  /role|user|grant|policy/i.test(sql) && OF_OWN_ROLE.test(outlineOf(sql));

export const haveOwnRole = (sql: readonly SqlFile[]): boolean =>
  sql.some(({ isForSupabase, text }) => !isForSupabase && namesOwnRole(text));

/** The names of the tables are not known if the file computes its statements. */
function listSecured({ name, text, rowSecurity: { enabled } }: SqlFile): readonly string[] {
  const code = enabled.length === 0 && /\bsecurity\b/i.test(text) ? codeOf(text) : '';
  const isComputed = /execute.*enablerowlevelsecurity/i.test(code) && !/forcerowlevelsecurity/i.test(code);
  return isComputed ? [`the tables in ${name}`] : enabled;
}

/** The tables whose row level security has no effect, each with the file that turns it on. */
export function findUnbound(sql: readonly SqlFile[]): Map<string, string> {
  const files = sql.filter(({ kind, isForSupabase }) => kind !== 'unfit' && !isForSupabase);
  const forced = new Set(files.flatMap(({ rowSecurity }) => rowSecurity.forced));
  return new Map(
    files.flatMap((file) => listSecured(file).flatMap((table) => (forced.has(table) ? [] : [[table, file.name]]))),
  );
}

export const describeUnbound = (tables: readonly string[], app = 'the app'): string =>
  `The row level security of ${joinNames(tables)} has no effect, so ${app} sees all rows. The project's database roles are not created, and the app connects as the owner of its tables, which PostgreSQL exempts from their policies. Add "ALTER TABLE … FORCE ROW LEVEL SECURITY" for each table.`;

/** The tables that a role of the project would protect once the files `running` have followed those that are `present`, and not before. */
export function findNewlyUnbound(tables: Tables, present: readonly string[], running: readonly string[]): string[] {
  const texts = textsOf(tables, [...present, ...running]);
  if (running.length === 0 || !texts.some(({ text }) => /\brow\s+level\s+security\b/i.test(text))) return [];
  const all = texts.map(({ file, text }) => describeSql(file, text));
  const before = all.filter(({ name }) => !running.includes(name));
  const bringsRole = haveOwnRole(all.filter(({ name }) => running.includes(name)));
  const hadRole = haveOwnRole(before) || (tables.hasOwnRole === true && !bringsRole);
  const known = findUnbound(hadRole ? before : []);
  return hadRole || bringsRole ? [...findUnbound(all).keys()].filter((table) => !known.has(table)) : [];
}

/** An app has one role, which owns its tables, and PostgreSQL exempts an owner from their policies unless they are forced. */
import { textsOf, type SqlAnswer, type Tables } from '../../model/deploys/tables';
import { joinNames } from '../../model/format';
import { describeSql, type SqlFile } from './sqlFile';
import { outlineOf } from './statements';

/** The statements that create a role, or that only make sense with one. */
const OF_OWN_ROLE =
  /\bcreate (?:role|user) |\bset (?:local )?role |\b(?:grant|create policy) [^;]{1,2000}? to (?!public\b|current_user\b)/;

/**
 * Names the first of the files that `isJudged` whose row level security has no effect. Without `hasOwnRole`, it has had none on the
 * developer's computer either.
 */
export function findUnbound(sql: readonly SqlFile[], isJudged: (name: string) => boolean = () => true) {
  const files = sql.filter(({ kind, isForSupabase }) => kind !== 'unfit' && !isForSupabase);
  const forced = new Set(files.flatMap(({ rowSecurity }) => rowSecurity.forced));
  const openIn = ({ name, rowSecurity }: SqlFile): string[] =>
    isJudged(name) ? rowSecurity.enabled.filter((table) => !forced.has(table)) : [];
  const source = files.find((file) => openIn(file).length > 0)?.name;
  if (source === undefined) return undefined;
  return {
    source,
    text: `The row level security of ${joinNames([...new Set(files.flatMap(openIn))])} has no effect, so the app sees all rows. The project's database roles are not created, and the app connects as the owner of its tables, which PostgreSQL exempts from their policies. Add "ALTER TABLE … FORCE ROW LEVEL SECURITY" for each table.`,
    hasOwnRole: sql.some((file) => !file.isForSupabase && OF_OWN_ROLE.test(outlineOf(file.text))),
  };
}

/** The refusal of later files that are about to run. Undefined: they may. */
export function findUnboundStep(tables: Tables, { apply }: SqlAnswer): string | undefined {
  if (!textsOf(tables, apply).some(({ text }) => /\brow\s+level\s+security\b/i.test(text))) return undefined;
  const all = textsOf(tables, [...tables.sql.map(({ file }) => file), ...apply]);
  const found = findUnbound(
    all.map(({ file, text }) => describeSql(file, text)),
    (name) => apply.includes(name),
  );
  return found?.hasOwnRole === true ? `Nothing was released because of ${found.source}. ${found.text}` : undefined;
}

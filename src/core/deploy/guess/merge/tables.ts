import type { KeptPlan } from '../../../model/keptPlan';
import { type Tables } from '../../../model/tables';
import type { Plan } from '../plan/plan';
import { hashOfSql } from '../../sql/sqlFile';

/**
 * What a deploy sends for the tables of an app. A line runs only if the user has once agreed to a plan that had it. Without one, the
 * migrations are sent only so that new ones can be offered and named.
 */
export function agreedTables(plan: Plan, { parts }: KeptPlan, app: string): Tables | undefined {
  const all = [...plan.lines, ...(plan.largeTables ?? [])]
    .filter((line) => line.kind === 'tables')
    .filter((line) => line.app === app);
  const agreed = all.filter((line) => line.isChosen && parts[line.id] === true);
  const lines = agreed.length > 0 ? agreed : all.filter(({ hasMigrations }) => hasMigrations).slice(0, 1);
  const watched = lines.flatMap((line) => [...line.watched]);
  const sql = agreed.flatMap((line) => line.sql);
  const later = lines
    .flatMap((line) => (line.script === undefined ? [...line.watched] : []))
    .flatMap(([file, text]) => (sql.some((each) => each.file === file) ? [] : { file, firstLine: 1, text }));
  if (lines.length === 0) return undefined;
  const samples = all
    .flatMap((line) => (line.watched.size === 0 && !agreed.includes(line) ? line.sql : []))
    .filter(({ file }) => sql.some(({ includes }) => includes === file) && !later.some((each) => each.file === file))
    .map((each) => ({ ...each, hash: hashOfSql(each.text) }));
  return {
    sql,
    ...(later.length > 0 && { later }),
    samples,
    notes: lines.flatMap(({ notes = [] }) => notes),
    scripts: lines.flatMap(({ script }) => script ?? []),
    hashes: Object.fromEntries(watched.map(([file, text]) => [file, hashOfSql(text)])),
  };
}

import type { KeptPlan } from '../../../model/keptPlan';
import { TABLE_LIMITS, type Tables } from '../../../model/tables';
import { chosenLines, type Plan } from '../plan/plan';
import { hashOf } from '../../../model/hash';

/** What a deploy sends for the tables of an app. A line counts only if the user has once agreed to a plan that had it. */
export function agreedTables(plan: Plan, { parts }: KeptPlan, app: string): Tables | undefined {
  const lines = chosenLines(plan, 'tables').filter((line) => line.app === app && parts[line.id] === true);
  if (lines.length === 0) return undefined;
  const watched = lines.flatMap((line) => [...line.watched]);
  const sql = lines.flatMap((line) => line.sql);
  const later = lines
    .flatMap((line) => (line.script === undefined ? [...line.watched] : []))
    .flatMap(([file, text]) => (sql.some((each) => each.file === file) ? [] : { file, firstLine: 1, text }));
  const fits = Buffer.byteLength(JSON.stringify([sql, later])) <= TABLE_LIMITS.sqlBytes;
  return {
    sql,
    ...(later.length > 0 && fits && { later }),
    scripts: lines.flatMap(({ script }) => script ?? []),
    hashes: Object.fromEntries(watched.map(([file, text]) => [file, hashOf(text.trim())])),
  };
}

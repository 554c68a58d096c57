/** Divides the SQL files that a database lacks into the steps that one click may run, and the files that the user has to pick. */
import { describeEntries, SQL_DOUBTS } from '../../model/deploys/sqlNotes';
import { listSqlFiles, textsOf, type OpenSqlFiles, type SqlOffer, type Tables } from '../../model/deploys/tables';
import { findWaiting } from './leftOut';
import { listEffects, listStatements, losesData } from './statements';
import { stepNumberOf } from './stepNames';

type Reasons = ReadonlyMap<string, string>;

/** Why each of `lacking` is no step. A step has a number, or another step includes it. `held` are left out anyway. */
export function findDoubts(tables: Tables, lacking: readonly string[], held: Reasons = new Map()): Reasons {
  const doubts = new Map(tables.notes?.map(({ file, doubt }) => [file, doubt]));
  const includers = new Map(tables.sql.map(({ file, includes }) => [includes, file]));
  const first = listSqlFiles(tables)[0]?.file;
  const included = new Set<string | undefined>();

  function judge(file: string, text: string): string | undefined {
    const doubt = doubts.get(file);
    if (doubt === 'unlisted' && includers.has(file))
      return `it may be sample data, although ${includers.get(file)} includes it`;
    if (doubt !== undefined) return SQL_DOUBTS[doubt];
    // The first file is meant for an empty database. If it is new, it has replaced those that have made the tables.
    if (file === first && listStatements(text).some(losesData)) return SQL_DOUBTS.mayUndo;
    return stepNumberOf(file) === undefined && !included.has(file)
      ? 'its name does not begin with a number'
      : undefined;
  }
  const reasons = new Map<string, string>();
  for (const { file, text, includes } of textsOf(tables, lacking)) {
    const reason = reasons.get(file) ?? held.get(file) ?? judge(file, text);
    if (reason === undefined) included.add(includes);
    else reasons.set(file, reason);
  }
  return reasons;
}

/** Why each of `lacking` does not run. `undecided` are further files that don't run either. */
function findLeftOut(tables: Tables, lacking: readonly string[], undecided: readonly string[] = []): Reasons {
  const leftOut = new Set([...findDoubts(tables, lacking).keys(), ...undecided]);
  const waiting = findWaiting(textsOf(tables, [...lacking, ...undecided]), (file) => leftOut.has(file));
  const held = [...waiting].map(([file, other]) => [file, `it removes data, and may rely on ${other}`] as const);
  return findDoubts(tables, lacking, new Map(held));
}

/** Only a user decides about the files that were open before, or that may have run. */
function listSteps(tables: Tables, { added, unknown, earlier }: OpenSqlFiles): string[] | undefined {
  if (earlier === undefined) return undefined;
  const old = new Set(earlier);
  const lacking = added.filter((file) => !old.has(file));
  const leftOut = findLeftOut(tables, lacking, [...earlier, ...unknown]);
  return lacking.filter((file) => !leftOut.has(file));
}

/** An empty database gets all of `init` unasked, and nothing without it. */
function withoutInit({ sql }: Tables, open: OpenSqlFiles): OpenSqlFiles {
  const runs = new Set(sql.map(({ file }) => file));
  return { ...open, added: runs.size === 0 ? [] : open.added.filter((file) => !runs.has(file)) };
}

export function offerSql(tables: Tables, found: OpenSqlFiles): SqlOffer {
  const { notes = [] } = tables;
  const open = found.isEmpty === true ? withoutInit(tables, found) : found;
  const { added, unknown, isEmpty } = open;
  const lacking = new Set(added);
  const leftOut = findLeftOut(tables, added);
  return {
    added: added.filter((file) => !leftOut.has(file)),
    steps: listSteps(tables, open),
    unknown,
    isEmpty,
    doubtful: [...leftOut].map(([file, reason]) => ({ file, reason })),
    withoutText: notes.flatMap(({ file, doubt }) => (doubt === 'tooLarge' || doubt === 'missing' ? file : [])),
    ...listEffects(textsOf(tables, [...unknown, ...added])),
    advice: describeEntries(notes.filter(({ file }) => lacking.has(file))),
  };
}

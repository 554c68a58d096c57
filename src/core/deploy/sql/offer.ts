/** Divides the SQL files that a database lacks into the steps that one click may run, and the files that the user has to pick. */
import { describeEntries, SQL_CAVEATS } from '../../model/deploys/sqlNotes';
import {
  listSqlFiles,
  textsOf,
  type OpenSqlFiles,
  type SqlAnswer,
  type SqlOffer,
  type SqlChoice,
  type Tables,
} from '../../model/deploys/tables';
import { findWaiting } from './leftOut';
import { listEffects, listStatements, losesData } from './statements';
import { stepNumberOf } from './stepNames';

type Reasons = ReadonlyMap<string, string>;

/** Why each of `lacking` is no step. A step has a number, or another step includes it. `held` are left out anyway. */
export function findCaveats(tables: Tables, lacking: readonly string[], held: Reasons = new Map()): Reasons {
  const caveats = new Map(tables.notes?.map(({ file, doubt }) => [file, doubt]));
  const includers = new Map(tables.sql.map(({ file, includes }) => [includes, file]));
  const first = listSqlFiles(tables)[0]?.file;
  const included = new Set<string | undefined>();

  function judge(file: string, text: string): string | undefined {
    const doubt = caveats.get(file);
    if (doubt === 'unlisted' && includers.has(file))
      return `it may be sample data, although ${includers.get(file)} includes it`;
    if (doubt !== undefined) return SQL_CAVEATS[doubt];
    // The first file is meant for an empty database. If it is new, it has replaced those that have made the tables.
    if (file === first && listStatements(text).some(losesData)) return SQL_CAVEATS.mayUndo;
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

/** Why a step among `lacking` waits for the user. The later ones wait too, so that steps keep their order. `undecided` files don't run. */
function findHeld(tables: Tables, lacking: readonly string[], undecided: readonly string[] = []): Reasons {
  const leftOut = new Set([...findCaveats(tables, lacking).keys(), ...undecided]);
  const texts = textsOf(tables, [...lacking, ...undecided]);
  const waiting = findWaiting(texts, (file) => leftOut.has(file));
  const held = new Map<string, string>();
  for (const { file } of texts.filter((each) => !leftOut.has(each.file))) {
    const [first] = held.keys();
    const other = waiting.get(file);
    if (other !== undefined) held.set(file, `it removes data, and may rely on ${other}`);
    else if (first !== undefined) held.set(file, `it comes after ${first}`);
  }
  return held;
}

/** Only a user decides about the files that were open before, or that may have run. */
function listSteps(tables: Tables, { added, unknown, earlier }: OpenSqlFiles): Pick<SqlOffer, 'steps' | 'held'> {
  const old = new Set(earlier);
  const lacking = added.filter((file) => !old.has(file));
  const caveats = findCaveats(tables, lacking);
  const [held] = [...findHeld(tables, lacking, [...earlier, ...unknown])].map(([file, reason]) => ({ file, reason }));
  return { steps: lacking.filter((file) => !caveats.has(file)), held };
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
  const leftOut = findCaveats(tables, added, findHeld(tables, added));
  return {
    files: added,
    added: added.filter((file) => !leftOut.has(file)),
    ...listSteps(tables, open),
    unknown,
    isEmpty,
    uncertain: [...leftOut].map(([file, reason]) => ({ file, reason })),
    withoutText: notes.flatMap(({ file, doubt }) => (doubt === 'tooLarge' || doubt === 'missing' ? file : [])),
    ...listEffects(textsOf(tables, [...unknown, ...added])),
    advice: describeEntries(notes.filter(({ file }) => lacking.has(file))),
    without: (dismissed) =>
      offerSql(tables, { ...found, added: found.added.filter((file) => !dismissed.includes(file)) }),
  };
}

/** For a push or an API caller. The gate refuses the release if steps stay open. */
export const answerTo = ({ steps, held }: SqlOffer, choice: SqlChoice | undefined): SqlAnswer => ({
  apply: choice === 'apply' && held === undefined ? steps : [],
  dismiss: [],
  held,
});

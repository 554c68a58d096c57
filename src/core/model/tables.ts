/**
 * What creates the tables of a project that has no migrations. It travels with a deploy, and is stored in neither a release nor the
 * settings. So a rollback, a restore or an older agent has nothing that it could run.
 */

/** A SQL file, or the part of one before or after a file that it includes. */
export interface SqlText {
  readonly file: string;
  readonly firstLine: number;
  readonly text: string;
  /** The file that it includes at its end. If that one runs too, its text follows. */
  readonly includes?: string | undefined;
}

/** Why a file runs only if the user picks it. One that is too large or missing can't run at all. */
export const SQL_DOUBT_NAMES = ['mayUndo', 'mayBeScript', 'otherDialect', 'tooLarge', 'unlisted', 'missing'] as const;
export type SqlDoubt = (typeof SQL_DOUBT_NAMES)[number];

export interface SqlNote {
  readonly file: string;
  readonly doubt?: SqlDoubt | undefined;
  /** What `sql` in deis.jsonc needs in order to cover the file. */
  readonly entry?: string | undefined;
  /** It makes something that an empty database would lack without that entry. */
  readonly isNeeded?: boolean | undefined;
}

export interface Tables {
  /** They are applied first, in one transaction. */
  readonly sql: SqlText[];
  /** These commands run in the new image. */
  readonly scripts: string[];
  /** By file, to tell which have changed. */
  readonly hashes: Record<string, string>;
  /** The migrations that an empty database does not get: `sql` has their changes too, or the user has not chosen to run any. */
  readonly later?: SqlText[] | undefined;
  /** Versions up to 0.8.0 send none, and no file that `init` does not cover. */
  readonly notes?: SqlNote[] | undefined;
  /** The included files that look like sample data. They stay on the user's computer, unless the user picks them. */
  readonly samples?: (SqlText & SqlFileHash)[] | undefined;
  readonly answer?: SqlAnswer | undefined;
}

export interface SqlFileHash {
  readonly file: string;
  readonly hash: string;
}

/** The files that a database with tables has not got, and those of which that is not known. */
export interface OpenSqlFiles {
  readonly added: string[];
  readonly unknown: string[];
  /** The record began with all files of the project, so one that `init` does not cover is really new. */
  readonly knowsUnlisted?: boolean | undefined;
}

export interface SqlEffect {
  readonly file: string;
  readonly statement: string;
}

/** What the window asks about. Here `added` has only the files that one click may run. */
export interface SqlOffer extends OpenSqlFiles {
  /** Each reason follows "because". */
  readonly doubtful: { readonly file: string; readonly reason: string }[];
  /** These can't be picked. */
  readonly withoutText: string[];
  /** The statements that drop or empty something, and those that keep the app from writing. */
  readonly removing: SqlEffect[];
  readonly blocking: SqlEffect[];
  readonly advice: string | undefined;
}

/** What the user has decided about them. A file that is in neither list stays open. */
export interface SqlAnswer {
  readonly apply: string[];
  readonly dismiss: string[];
}

/** It stands for the hash of a first file that must never run. Such a file has no text, and only begins the record. */
export const SKIPPED_HASH = 'skipped';

/** If not, its files are only offered and named. */
export const createsTables = (tables: Tables | undefined): boolean =>
  tables !== undefined && tables.sql.length + tables.scripts.length > 0;

let collator: Intl.Collator | undefined;
/** Flyway runs such a file after all numbered ones. */
const isRepeatable = (name: string): number => Number(/(?:^|\/)R__[^/]*$/.test(name));
/** The order of SQL files. The collator is made at its first use, because every start of the agent loads this module. */
export const byNumbers = (a: string, b: string): number =>
  isRepeatable(a) - isRepeatable(b) || (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b);

/** Matches the start of pg_dump's custom format, and of its tar format. */
export const DUMP_ARCHIVE = /^(?:PGDMP|toc\.dat\0)/;

/** All texts in the order in which they run. Those of `sql` keep theirs, and a later file follows the last one with a lower name. */
function orderTexts({ sql, later = [] }: Tables): SqlText[] {
  const texts = [...sql];
  for (const text of later) {
    const before = texts.findLastIndex(({ file }) => file === texts[0]?.file || byNumbers(file, text.file) <= 0);
    texts.splice(before + 1, 0, text);
  }
  return texts;
}

/** The files that a database with tables may get, in the order in which they run. Sample data has no hash, and is not among them. */
export function listSqlFiles(tables: Tables): SqlFileHash[] {
  return [...new Set(orderTexts(tables).map(({ file }) => file))].flatMap((file) => {
    const hash = tables.hashes[file];
    return hash === undefined ? [] : { file, hash };
  });
}

/** The texts of some of those files, in their order. An included file keeps its place within the file that includes it. */
export const textsOf = (tables: Tables, files: readonly string[]): SqlText[] =>
  orderTexts(tables).filter(({ file }) => files.includes(file));

/** What an agent gets. A later file needs its text only if it is to run, so its size counts only then. */
export function toRequest(given: Tables | undefined, answer?: SqlAnswer): Tables | undefined {
  if (given === undefined) return undefined;
  const { samples = [], ...tables } = given;
  const runs = ({ file }: SqlText): boolean => answer?.apply.includes(file) === true;
  const picked = samples.filter(runs);
  const withPicked = (texts: readonly SqlText[]): SqlText[] =>
    texts.flatMap((text) => [text, ...(runs(text) ? picked.filter(({ file }) => file === text.includes) : [])]);
  const later = withPicked(tables.later ?? []).map((each) => (runs(each) ? each : { ...each, text: '' }));
  return {
    ...tables,
    // An included file runs once, even if several files include it.
    sql: [...new Set(withPicked(tables.sql))],
    later: later.length === 0 ? undefined : [...new Set(later)],
    hashes: { ...tables.hashes, ...Object.fromEntries(picked.map(({ file, hash }) => [file, hash])) },
    answer,
  };
}

/** All SQL of an app has to fit into one request. */
export const TABLE_LIMITS = { sqlBytes: 2 ** 20, files: 1_000 } as const;

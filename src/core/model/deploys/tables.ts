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
export const SQL_CAVEAT_NAMES = ['mayUndo', 'mayBeScript', 'otherDialect', 'tooLarge', 'unlisted', 'missing'] as const;
export type SqlCaveat = (typeof SQL_CAVEAT_NAMES)[number];

export interface SqlNote {
  readonly file: string;
  /** The file's caveat, under the name that the protocol gives it. */
  readonly doubt?: SqlCaveat | undefined;
  /** What `sql` in deis.jsonc needs in order to cover the file. */
  readonly entry?: string | undefined;
}

export interface Tables {
  /** They are applied first, in one transaction. */
  readonly sql: SqlText[];
  /** These commands run in the new image. */
  readonly scripts: string[];
  /** By file, to tell which have changed. */
  readonly hashes: Record<string, string>;
  /** The same without comments, to know a file again after it was renumbered. */
  readonly codeHashes?: Record<string, string> | undefined;
  /** The app's other SQL files. An empty database gets only those that the user picks. */
  readonly later?: SqlText[] | undefined;
  readonly notes?: SqlNote[] | undefined;
  /** One of the app's SQL files, which need not run, has a database role of its own. */
  readonly hasOwnRole?: boolean | undefined;
  /** deis.jsonc or the Procfile has one. The agent learns that only from the build. */
  readonly hasReleaseCommand?: boolean | undefined;
  /** All SQL files of an app without a deis.jsonc, if nothing says which of them to run. The other fields are then empty. */
  readonly unwatched?: SqlFileHash[] | undefined;
  readonly answer?: SqlAnswer | undefined;
}

export interface SqlFileHash {
  readonly file: string;
  readonly hash: string;
  readonly codeHash?: string | undefined;
}

/** The files that a database has not got, and those of which that is not known. */
export interface OpenSqlFiles {
  readonly added: string[];
  readonly unknown: string[];
  /** Those of `added` that a release of version 0.9.0 or before has left open. */
  readonly earlier: string[];
  readonly isEmpty?: boolean | undefined;
}

export interface SqlEffect {
  readonly file: string;
  readonly statement: string;
}

/** What the editor asks about. */
export interface SqlOffer extends Pick<OpenSqlFiles, 'unknown' | 'isEmpty'> {
  /** All files that have not run, in the order in which they would. */
  readonly files: string[];
  /** The files that the first button runs. */
  readonly added: string[];
  /** The files that the option `sql` applies. */
  readonly steps: string[];
  /** The first of those that only a user can run. */
  readonly held: { readonly file: string; readonly reason: string } | undefined;
  /** Each reason follows "because". */
  readonly uncertain: { readonly file: string; readonly reason: string }[];
  /** These can't be picked. */
  readonly withoutText: string[];
  /** The statements that drop, rename or overwrite something, and those that keep the app from writing. */
  readonly risky: SqlEffect[];
  readonly blocking: SqlEffect[];
  readonly advice: string | undefined;
  /** The offer that is left once these files are dismissed. */
  without(dismissed: readonly string[]): SqlOffer;
}

/** What the user has decided about them. A file that is in neither list stays open. */
export interface SqlAnswer {
  readonly apply: string[];
  readonly dismiss: string[];
  /** The open files that she has seen. They don't stop this release. */
  readonly without?: string[] | undefined;
  /** Why a request to apply the steps runs none. */
  readonly held?: SqlOffer['held'];
}

/** What a push or an API caller wants done with new steps. */
export const SQL_CHOICES = ['apply', 'skip'] as const;
export type SqlChoice = (typeof SQL_CHOICES)[number];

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

/**
 * All texts in the order in which they run. Those of `sql` keep theirs. A later file follows the text that includes it, or else the last
 * one with a lower name.
 */
function orderTexts({ sql, later = [] }: Tables): SqlText[] {
  const texts = [...sql];
  const included = new Set([...sql, ...later].map(({ includes }) => includes));
  for (const text of later) {
    const includer = included.has(text.file) ? texts.findIndex(({ includes }) => includes === text.file) : -1;
    const isBefore = ({ file }: SqlText): boolean => file === texts[0]?.file || byNumbers(file, text.file) <= 0;
    texts.splice((includer >= 0 && text.firstLine === 1 ? includer : texts.findLastIndex(isBefore)) + 1, 0, text);
  }
  return texts;
}

/** The files that a database may get, in the order in which they run. */
export function listSqlFiles(tables: Tables): SqlFileHash[] {
  return [...new Set(orderTexts(tables).map(({ file }) => file))].flatMap((file) => {
    const hash = tables.hashes[file];
    return hash === undefined ? [] : { file, hash, codeHash: tables.codeHashes?.[file] };
  });
}

/** The texts of some of those files, in their order. An included file keeps its place within the file that includes it. */
export function textsOf(tables: Tables, files: readonly string[]): SqlText[] {
  const wanted = new Set(files);
  return orderTexts(tables).filter(({ file }) => wanted.has(file));
}

/** What an agent gets. A later file needs its text only if it is to run, so its size counts only then. */
export function toRequest(tables: Tables | undefined, answer = tables?.answer): Tables | undefined {
  const applied = new Set(answer?.apply);
  const later = tables?.later?.map((each) => (applied.has(each.file) ? each : { ...each, text: '' }));
  return tables && { ...tables, later: later?.length === 0 ? undefined : later, answer };
}

/**
 * What creates the tables of a project that has no migrations. It travels with a deploy, and is stored in neither a release nor the
 * settings. So a rollback, a restore or an older agent has nothing that it could run.
 */

/** A SQL file, or the part of one before or after a file that it includes. */
export interface SqlText {
  readonly file: string;
  readonly firstLine: number;
  readonly text: string;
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
/** The order of SQL files. The collator is made at its first use, because every start of the agent loads this module. */
export const byNumbers = (a: string, b: string): number =>
  (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b);

/** Matches the start of pg_dump's custom format, and of its tar format. */
export const DUMP_ARCHIVE = /^(?:PGDMP|toc\.dat\0)/;

/** The files that a database with tables may get, in the order in which they run. Sample data has no hash, and is not among them. */
export function listSqlFiles({ sql, later = [], hashes }: Tables): SqlFileHash[] {
  const [first, ...others] = new Set([...sql, ...later].map(({ file }) => file));
  if (first === undefined) return [];
  return [first, ...(later.length === 0 ? others : others.sort(byNumbers))].flatMap((file) => {
    const hash = hashes[file];
    return hash === undefined ? [] : { file, hash };
  });
}

/** The texts of some of those files, in their order. An included file keeps its place within the file that includes it. */
export function textsOf({ sql, later = [] }: Tables, files: readonly string[]): SqlText[] {
  const texts = [...sql, ...later].filter(({ file }) => files.includes(file));
  return later.length === 0 ? texts : texts.sort((a, b) => files.indexOf(a.file) - files.indexOf(b.file));
}

/** All SQL of an app has to fit into one request. */
export const TABLE_LIMITS = { sqlBytes: 2 ** 20, files: 1_000 } as const;

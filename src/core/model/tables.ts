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
}

/** All SQL of an app has to fit into one request. */
export const TABLE_LIMITS = { sqlBytes: 2 ** 20, files: 1_000 } as const;

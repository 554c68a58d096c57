/** What a restore keeps and shows. The extension and the agent share these rules. Times are in milliseconds since the epoch. */
import { formatAge, formatSize, joinNames } from '../format';
import type { Refusal } from '../gate';

/** A table that is large or locked is not counted. `unknown` means that PostgreSQL has no estimate either: there are at least `rows`. */
export interface RowCount {
  readonly rows: number;
  readonly accuracy: 'exact' | 'estimate' | 'unknown';
}

export interface Contents extends RowCount {
  readonly tables: number;
}

/** A database beside the app's own: data that a restore has `replaced`, or has `loaded` without switching to it yet. */
export interface KeptData {
  /** Its name in PostgreSQL. */
  readonly id: string;
  readonly app: string;
  readonly kind: 'replaced' | 'loaded';
  readonly keptAt: number;
  readonly bytes: number;
  /** What was loaded, in the words of the dialog. */
  readonly title?: string | undefined;
  /** Absent if it was not read. */
  readonly contents?: Contents | undefined;
}

export const KEPT_ID = /^deis_(replaced|loaded)_(\d{1,15})$/;
export const MAX_TITLE_CHARACTERS = 500;

/** In the order in which they are shown. `uncertain`: one side has no number. */
export const TABLE_CHANGES = ['gone', 'fewer', 'uncertain', 'new', 'more', 'same'] as const;

export interface TableChange {
  readonly name: string;
  readonly change: (typeof TABLE_CHANGES)[number];
  readonly before?: RowCount | undefined;
  readonly after?: RowCount | undefined;
}

/** What the switch to kept data would change. */
export interface RestoreReview {
  /** Absent if the current data can't be read. */
  readonly before?: Contents | undefined;
  readonly after: Contents;
  /** The largest losses come first. */
  readonly tables: readonly TableChange[];
  /** How many tables have each kind of change, including those that did not fit into `tables`. */
  readonly changes: Readonly<Partial<Record<TableChange['change'], number>>>;
  readonly missing: readonly string[];
  readonly notes: readonly string[];
  /** Those of the notes that the user must see before the switch. Absent at an old agent. */
  readonly wontWork?: readonly string[] | undefined;
  /** The SQL files of the running release that the data has not got. */
  readonly lackingSql?: readonly string[] | undefined;
  /** What the user must agree to before the switch. Absent at an old agent. */
  readonly refusals?: readonly Refusal[] | undefined;
  /** Changes with the app's release and with each switch, after which the review is out of date. */
  readonly basis: string;
}

/** The disks have room only if some of `kept` is deleted. */
export interface Shortage {
  readonly lackingBytes: number;
  readonly kept: readonly KeptData[];
}

export function describeRows({ rows, accuracy }: RowCount): string {
  if (accuracy === 'unknown' && rows === 0) return 'rows not counted';
  const prefix = { exact: '', estimate: 'about ', unknown: 'at least ' }[accuracy];
  return `${prefix}${rows.toLocaleString('en-US')} ${rows === 1 ? 'row' : 'rows'}`;
}

/** One note, or none. */
export const describeLackingSql = (files: readonly string[] = []): string[] =>
  files.length === 0
    ? []
    : [
        `The restored data lacks the changes of ${joinNames(files)}, which the running code may need. Deploy the app again to apply them.`,
      ];

export const describeKept = ({ app, kind, keptAt, bytes }: KeptData, now: number): string =>
  `${app}, ${kind} ${formatAge(now - keptAt)} ago, ${formatSize(bytes)}`;

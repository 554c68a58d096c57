/** What a release records of the deis.jsonc that it was deployed with. The next deploy compares the file with it. */

export const APP_FILE = 'deis.jsonc';

/**
 * A field is one thing that the file can set. Its id is `KIND/NAME`, such as `value/API_URL` or `count/web`. The name is empty for a
 * kind that an app has only once. The ids and their texts are stored, so they never change.
 */
export const FIELD_KINDS = [
  'public',
  'path',
  'database',
  'vector',
  'redis',
  'uploads',
  'init',
  'command',
  'count',
  'stop',
  'health',
  'sticky',
  'internalName',
  'value',
  'secret',
  'buildValue',
] as const;
export type FieldKind = (typeof FIELD_KINDS)[number];

/** The text of each field, by its id. */
export type Fields = Readonly<Record<string, string>>;

export const fieldId = (kind: FieldKind, name = ''): string => `${kind}/${name}`;

/** The names and texts of the fields of one kind. */
export const fieldsOfKind = (fields: Fields | undefined, kind: FieldKind): [name: string, text: string][] =>
  Object.entries(fields ?? {}).flatMap(([id, text]) =>
    id.startsWith(fieldId(kind)) ? [[id.slice(fieldId(kind).length), text]] : [],
  );

export interface FileRecord {
  /** The name of the file's first app. The other apps are named after it. */
  readonly site: string;
  /** The key of this app in the file. */
  readonly key: string;
  readonly fields: Fields;
  /**
   * The hash of each value that the file has set, as it was filled in, also if its line is gone. Any other value is an override.
   * A secret that the app has had gets a mark, and no hash.
   * Version 0.8.0 writes neither this nor `former`, and its agents drop both.
   */
  readonly filled?: Fields | undefined;
  /** What the file had last set for each other line that is gone, and for a value with an address. An empty text means that it has removed that setting. */
  readonly former?: Fields | undefined;
  /** The fields in which the app has kept its own against the file, and about which no user has been asked yet. */
  readonly undecided: string[];
  /** The commands and the health check that the app had before its first file. A rollback to that time restores them. */
  readonly before: Fields;
}

/**
 * It stands in `undecided`. As the id of a command, it leaves with the next file, and returns with a rollback.
 */
export const DRAFT_MARK = fieldId('command', '(draft)');

/** The file was a draft that was never saved. So no message names it, and its texts may come from files that git ignores. */
export const isOfDraft = (record: FileRecord | undefined): boolean => record?.undecided.includes(DRAFT_MARK) === true;

export const ifSaved = (record: FileRecord | undefined): FileRecord | undefined =>
  isOfDraft(record) ? undefined : record;

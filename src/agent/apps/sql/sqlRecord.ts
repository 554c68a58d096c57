/**
 * Which of a project's SQL files its database has got. The record is in the database itself, so it is written in the transaction of the
 * files, and follows the data through every backup, restore and deletion. It is the comment of an empty schema, because a table would
 * make the database count as not empty, and would show in the app's own tools.
 */
import * as v from 'valibot';
import { stepTitleOf } from '../../../core/deploy/sql/stepNames';
import { SKIPPED_HASH, type OpenSqlFiles, type SqlFileHash } from '../../../core/model/deploys/tables';
import { askDatabase, type Connection } from './emptyDatabase';

export const RECORD_SCHEMA = 'deis_sql_files';
const COMMENT = `coalesce(pg_catalog.obj_description(pg_catalog.to_regnamespace('${RECORD_SCHEMA}'), 'pg_namespace'), '')`;
export const RECORD_CHECKSUM = `pg_catalog.encode(pg_catalog.sha256(pg_catalog.convert_to(${COMMENT}, 'UTF8')), 'hex')`;
/** Enough for 20,000 files. The app could make the comment any size. */
const MAX_CHARACTERS = 2_000_000;

/**
 * - `skipped`: it has not run, and is not offered.
 * - `unknown`: it may have run by hand, or under another name.
 * - `open`: version 0.9.0 or an earlier one has released the app without it.
 */
const Entry = v.object({
  state: v.picklist(['ran', 'skipped', 'unknown', 'open']),
  file: v.string(),
  hash: v.string(),
  codeHash: v.optional(v.string()),
});
export type Entry = v.InferOutput<typeof Entry>;
const Line = v.pipe(v.string(), v.parseJson(), Entry);

export interface SqlRecord {
  readonly checksum: string;
  /** Lines are only added, and the last one of a file counts. */
  readonly lines: readonly string[];
}

/** It prints the checksum, and then the lines. */
export const READ_RECORD = `SELECT ${RECORD_CHECKSUM} || E'\\n' || left(${COMMENT}, ${MAX_CHARACTERS})`;

export async function readSqlRecord(connection: Connection): Promise<SqlRecord> {
  const [checksum = '', ...lines] = await askDatabase(connection, READ_RECORD);
  return { checksum, lines: lines.filter((line) => line !== '') };
}

export const toLine = ({ state, file, hash, codeHash }: Entry): string =>
  JSON.stringify({ state, file, hash, codeHash });

/** It has no file, and says that the record names all files that are `open`. */
export const KNOWS_OPEN: Entry = { state: 'skipped', file: '', hash: 'open' };

export function entriesOf(lines: readonly string[]): Map<string, Entry> {
  const parsed = lines.map((line) => v.safeParse(Line, line));
  return new Map(parsed.flatMap(({ success, output }) => (success ? [[output.file, output] as const] : [])));
}

/** A file, as it was then, that differs from the database and stops no release. Earlier agents pass over such a line. */
const Accepted = v.object({ ...Entry.entries, state: v.literal('accepted') });
const AcceptedLine = v.pipe(v.string(), v.parseJson(), Accepted);

export const toAcceptedLine = ({ file, hash, codeHash }: SqlFileHash): string =>
  JSON.stringify({ state: 'accepted', file, hash, codeHash });

export const acceptedOf = (lines: readonly string[]): SqlFileHash[] =>
  lines.map((line) => v.safeParse(AcceptedLine, line)).flatMap(({ success, output }) => (success ? output : []));

/** The hashes of the files with which the app was last released. */
type Released = Readonly<Record<string, string>> | undefined;

/** Finds the state of a file that the record has under another name. If only its title is the same, it may have run. */
function matchVanished(recorded: ReadonlyMap<string, Entry>, files: readonly SqlFileHash[], released: Released) {
  const hashes = new Map(files.map(({ file, hash }) => [file, hash]));
  const vanished = [...recorded.values()].filter(({ file, hash }) => hashes.get(file) !== hash);
  const states = new Map<string | undefined, Entry['state']>();
  const titles = new Set<string>();
  for (const { file, hash, codeHash, state } of vanished) {
    states.set(hash, state).set(codeHash ?? hash, state);
    const title = hashes.has(file) || state === 'open' ? undefined : stepTitleOf(file);
    // A file that was deleted long ago may share its title by chance, so it counts only if it can't be compared.
    const counts = released?.[file] !== undefined || (codeHash === undefined && title !== '');
    if (title !== undefined && counts) titles.add(title);
  }
  return ({ file, hash, codeHash }: SqlFileHash): Entry['state'] | undefined => {
    const title = stepTitleOf(file);
    return (
      states.get(hash) ?? states.get(codeHash) ?? (title !== undefined && titles.has(title) ? 'unknown' : undefined)
    );
  };
}

/** What the record must learn of the project's files, whether or not one of them runs. */
export function findNewEntries(
  recorded: ReadonlyMap<string, Entry>,
  files: readonly SqlFileHash[],
  released: Released,
): Entry[] {
  const formerStateOf = matchVanished(recorded, files, released);
  const knowsOpen = recorded.get(KNOWS_OPEN.file)?.hash === KNOWS_OPEN.hash;
  // If the record has none of the project's files, these tables were made in another way.
  const isForeign = !files.some((each) => recorded.has(each.file) || (formerStateOf(each) ?? 'unknown') !== 'unknown');

  function stateOf(each: SqlFileHash): Entry['state'] | undefined {
    const own = recorded.get(each.file);
    if (own !== undefined)
      return own.hash === each.hash && own.codeHash === undefined && each.codeHash ? own.state : undefined;
    if (each.hash === SKIPPED_HASH) return 'skipped';
    const wasOpen = !knowsOpen && released?.[each.file] !== undefined;
    return formerStateOf(each) ?? (isForeign ? 'unknown' : wasOpen ? 'open' : undefined);
  }
  const entries = files.flatMap((each) => {
    const state = stateOf(each);
    return state === undefined ? [] : { ...each, state };
  });
  return knowsOpen ? entries : [...entries, KNOWS_OPEN];
}

/** A project's only file can't be meant for tables that exist. */
export function findOpenFiles(
  lines: readonly string[],
  files: readonly SqlFileHash[],
  released: Released,
): OpenSqlFiles {
  const entries = entriesOf(lines);
  for (const entry of findNewEntries(entries, files, released)) entries.set(entry.file, entry);
  const names = files.length > 1 ? files.map(({ file }) => file) : [];
  const withState = (...states: (Entry['state'] | undefined)[]): string[] =>
    names.filter((file) => states.includes(entries.get(file)?.state));
  return { added: withState(undefined, 'open'), unknown: withState('unknown'), earlier: withState('open') };
}

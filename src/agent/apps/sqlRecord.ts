/**
 * Which of a project's SQL files its database has got. The record is in the database itself, so it is written in the transaction of the
 * files, and follows the data through every backup, restore and deletion. It is the comment of an empty schema, because a table would
 * make the database count as not empty, and would show in the app's own tools.
 */
import * as v from 'valibot';
import { SKIPPED_HASH, type OpenSqlFiles, type SqlFileHash } from '../../core/model/tables';
import { askDatabase, type Connection } from './emptyDatabase';

export const RECORD_SCHEMA = 'deis_sql_files';
const COMMENT = `coalesce(pg_catalog.obj_description(pg_catalog.to_regnamespace('${RECORD_SCHEMA}'), 'pg_namespace'), '')`;
export const RECORD_CHECKSUM = `pg_catalog.encode(pg_catalog.sha256(pg_catalog.convert_to(${COMMENT}, 'UTF8')), 'hex')`;
/** Enough for 20,000 files. The app could make the comment any size. */
const MAX_CHARACTERS = 2_000_000;

/** `skipped`: it has not run, and is not offered. `unknown`: the project had it when the record began, so it may have run by hand. */
const Entry = v.object({ state: v.picklist(['ran', 'skipped', 'unknown']), file: v.string(), hash: v.string() });
export type Entry = v.InferOutput<typeof Entry>;
const Line = v.pipe(v.string(), v.parseJson(), Entry);

export interface SqlRecord {
  readonly checksum: string;
  /** Lines are only added, and the last one of a file counts. */
  readonly lines: readonly string[];
}

export async function readSqlRecord(connection: Connection): Promise<SqlRecord> {
  const query = `SELECT ${RECORD_CHECKSUM} || E'\\n' || left(${COMMENT}, ${MAX_CHARACTERS})`;
  const [checksum = '', ...lines] = await askDatabase(connection, query);
  return { checksum, lines: lines.filter((line) => line !== '') };
}

export const toLine = ({ state, file, hash }: Entry): string => JSON.stringify({ state, file, hash });

/** It has no file, and says that the record began with all SQL files of the project, also those that `init` does not cover. */
export const KNOWS_UNLISTED: Entry = { state: 'skipped', file: '', hash: 'unlisted' };

export function entriesOf(lines: readonly string[]): Map<string, Entry> {
  const parsed = lines.map((line) => v.safeParse(Line, line));
  return new Map(parsed.flatMap(({ success, output }) => (success ? [[output.file, output] as const] : [])));
}

/** What the record must learn of the project's files, whether or not one of them runs. */
export function findNewEntries(recorded: ReadonlyMap<string, Entry>, files: readonly SqlFileHash[]): Entry[] {
  const names = new Set(files.map(({ file }) => file));
  const gone = new Map([...recorded.values()].flatMap((entry) => (names.has(entry.file) ? [] : [[entry.hash, entry]])));
  const unrecorded = files.filter(({ file }) => !recorded.has(file));
  // If the record has none of the project's files, these tables were made in another way.
  const isForeign = !files.some(({ file, hash }) => recorded.has(file) || gone.has(hash));
  return unrecorded.flatMap((each) => {
    if (each.hash === SKIPPED_HASH) return { ...each, state: 'skipped' as const };
    // A file that was only renamed or moved keeps its state.
    const state = gone.get(each.hash)?.state ?? (isForeign ? 'unknown' : undefined);
    return state === undefined ? [] : { ...each, state };
  });
}

/** A project's only file can't be meant for tables that exist. */
export function findOpenFiles(lines: readonly string[], files: readonly SqlFileHash[]): OpenSqlFiles {
  const entries = entriesOf(lines);
  for (const entry of findNewEntries(entries, files)) entries.set(entry.file, entry);
  const names = files.length > 1 ? files.map(({ file }) => file) : [];
  return {
    added: names.filter((file) => !entries.has(file)),
    unknown: names.filter((file) => entries.get(file)?.state === 'unknown'),
    knowsUnlisted: entries.has(KNOWS_UNLISTED.file),
  };
}

/** Finds the SQL files that would change an app's tables, but that `init` does not cover. They never run in an empty database. */
import path from 'node:path';
import type { ClusterError } from '../../model/errors';
import { byNumbers, TABLE_LIMITS, type SqlDoubt, type SqlNote } from '../../model/tables';
import type { FolderReader } from '../../ports/programs';
import { walk } from '../source/walk';
import { isSampleData } from '../sql/includes';
import { hasMigrationName, isSqlName, listMigrations, migrationFolderOf, SQL_SEARCH } from '../sql/migrations';
import { describeSql, isInIgnored, type SqlFile } from '../sql/sqlFile';
import { listStatements } from '../sql/statements';
import { findUndoing } from '../sql/undoing';
import type { AppFile, DeclaredApp } from './appFile';

/** The files beyond it are only named. */
const MAX_CHARACTERS = 8_000_000;

export interface SqlProject {
  readonly folders: FolderReader;
  readonly top: string;
  /** The files and folders that git ignores. */
  readonly ignored: readonly string[];
  /** Why they are not known. */
  readonly failure?: ClusterError;
}

/** For a file that may not run at all. Undefined: it is missing, too large or can't be read. */
export const peek = async ({ folders, top }: SqlProject, file: string): Promise<string | undefined> =>
  await folders.readText(top, file).catch(() => undefined);

/** With a slash at its end, or empty for the top. */
const placeOf = (given = '.'): string => path.posix.join(given, '/').replace(/^\.\/$/, '');

const writes = ({ text }: SqlFile): boolean =>
  listStatements(text).some(({ bare }) => /^(?:alter|drop|truncate|delete|update|merge|do|call)\b/.test(bare));

/** The SQL of the project, without that in another app's folder or `init`. */
async function readOwnSql(project: SqlProject, app: DeclaredApp, others: readonly DeclaredApp[]): Promise<SqlFile[]> {
  const own = placeOf(app.folder);
  const foreign = [
    ...others.map(({ folder }) => placeOf(folder)).filter((place) => !own.startsWith(place)),
    ...others.flatMap(({ init }) => init?.sql?.map((entry) => placeOf(entry)) ?? []),
  ];
  const list = (name: string) => project.folders.list(project.top, name).catch(() => []);
  const names = (await walk({ list }, SQL_SEARCH)).names
    .filter((name) => isSqlName(name) && !isInIgnored(name, project.ignored))
    .filter((name) => !foreign.some((place) => `${name}/`.startsWith(place)))
    .slice(0, TABLE_LIMITS.files)
    .sort(byNumbers);
  const files: SqlFile[] = [];
  let characters = 0;
  for (const name of names) {
    const text = characters > MAX_CHARACTERS ? undefined : await peek(project, name);
    characters += text?.length ?? 0;
    files.push(describeSql(name, text, names));
  }
  return files;
}

/** `listed` are the files of `init`, and `covered` also has the names of those that it skips or includes. */
export async function findUnlistedSql(
  project: SqlProject,
  { apps }: AppFile,
  app: DeclaredApp,
  { listed, covered }: { readonly listed: readonly SqlFile[]; readonly covered: ReadonlySet<string> },
): Promise<{ file: SqlFile; note: SqlNote }[]> {
  const others = apps.filter(({ key }) => key !== app.key);
  const all = await readOwnSql(project, app, others);
  const undoing = findUndoing(all);
  const migrations = new Map(listMigrations(all, undoing).map(({ file, doubt }) => [file, doubt]));
  const known = new Set(listed.flatMap(({ defines }) => defines));
  const places = listed.map(({ name }) => placeOf(path.posix.dirname(name)));
  /** A dump, or another version of the schema: it creates the same tables again, or stands alone in another folder. */
  const isOtherSchema = ({ name, tables, needs }: SqlFile): boolean =>
    tables.some((table) => known.has(table)) ||
    (needs.length === 0 && places.length > 0 && !places.some((place) => name.startsWith(place)));
  function isAddition(file: SqlFile): boolean {
    const { name, kind, flaw, isDownward } = file;
    if (kind === 'changes') return true;
    if (kind === 'tables') return !isOtherSchema(file);
    const isBeside = places.includes(placeOf(path.posix.dirname(name)));
    if (flaw === 'otherDialect') return isBeside && !isDownward && !isOtherSchema(file);
    if (!isBeside && !hasMigrationName(file)) return false;
    return kind === 'rows' ? !isSampleData(file) : kind === 'other' && writes(file);
  }
  const withDatabase = others.filter(({ database }) => database !== undefined && database !== false);
  const own = placeOf(app.folder);
  const isOnlyForApp = ({ name }: SqlFile): boolean =>
    withDatabase.every(({ folder }) => name.startsWith(own) && !placeOf(folder).startsWith(own));

  function doubtOf(file: SqlFile): SqlDoubt | undefined {
    if (file.flaw === 'otherDialect') return 'otherDialect';
    // A release command may apply the file itself.
    const isSure = migrations.has(file) && app.release === undefined && isOnlyForApp(file);
    return migrations.get(file) ?? (undoing.has(file.name) ? 'mayUndo' : isSure ? undefined : 'unlisted');
  }
  return all
    .filter((file) => !covered.has(file.name) && (migrations.has(file) || isAddition(file)))
    .map((file) => {
      const doubt = doubtOf(file);
      const isNews = file.defines.some((name) => !known.has(name));
      const isWanted = doubt === undefined || doubt === 'unlisted' || (doubt === 'mayUndo' && isNews);
      const mayBeWanted = doubt === 'otherDialect' || (doubt === 'mayBeScript' && !isSampleData(file));
      const entry = isWanted || mayBeWanted ? (migrationFolderOf(file.name) ?? file.name) : undefined;
      const isNeeded = isWanted && isNews && migrations.has(file);
      return { file, note: { file: file.name, doubt, entry, ...(isNeeded && { isNeeded }) } };
    });
}

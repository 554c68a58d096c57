/** Finds the SQL files of an app that `init` does not cover. They run only if the user picks them. */
import path from 'node:path';
import { TABLE_LIMITS } from '../../defaults/deploy';
import type { ClusterError } from '../../model/errors';
import { byNumbers, type SqlNote } from '../../model/deploys/tables';
import type { FolderReader } from '../../ports/programs';
import { walk } from '../source/walk';
import { isSampleData } from '../sql/includes';
import { hasMigrationName, isSqlName, migrationFolderOf, SQL_SEARCH } from '../sql/migrations';
import { describeSql, isInIgnored, type SqlFile } from '../sql/sqlFile';
import { listStatements, onlyReads } from '../sql/statements';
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

const NAMED_PARAMETER = /(?:[=<>(,]|\b(?:like|limit|offset)) ?(?:\$\d|[:@][a-z_]|\?)/;

/** The app runs these itself. */
function hasOnlyQueries({ name, kind, flaw, text }: SqlFile): boolean {
  if (kind === 'tables' || kind === 'changes' || kind === 'unread') return false;
  if (kind === 'unfit' && flaw === undefined) return true;
  const statements = listStatements(text);
  const queries = statements.filter(({ bare }) => /^(?:select|with|insert|update|delete)\b/.test(bare));
  return (
    statements.every(onlyReads) ||
    (queries.length === statements.length && /(?:^|[/.])quer(?:y|ies)[/.]/i.test(name)) ||
    queries.some(({ bare }) => NAMED_PARAMETER.test(bare))
  );
}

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

/** `covered` has the names of the files that `init` lists, skips or includes. */
export async function findUnlistedSql(
  project: SqlProject,
  { apps }: AppFile,
  app: DeclaredApp,
  covered: ReadonlySet<string>,
): Promise<{ file: SqlFile; note: SqlNote }[]> {
  const others = apps.filter(({ key }) => key !== app.key);
  const all = await readOwnSql(project, app, others);
  const undoing = findUndoing(all);

  function noteOn(file: SqlFile): SqlNote {
    const { name, kind, flaw, hasPasswords } = file;
    const doubt = kind === 'unread' ? 'tooLarge' : flaw === 'otherDialect' ? flaw : 'unlisted';
    // Without `init`, any file may be the schema.
    const isSchema = kind === 'tables' && covered.size === 0;
    const isChange = (hasMigrationName(file) || kind === 'changes') && !undoing.has(name) && !isSampleData(file);
    const mayBelong = doubt === 'unlisted' && !hasPasswords && (isSchema || isChange);
    const entry = mayBelong ? (migrationFolderOf(name) ?? name) : undefined;
    return { file: name, doubt, entry };
  }
  return all
    .filter((file) => !covered.has(file.name) && !file.isDownward && !hasOnlyQueries(file))
    .map((file) => ({ file, note: noteOn(file) }));
}

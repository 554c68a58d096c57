/** Reads the SQL files that `init` names. */
import path from 'node:path';
import { messageOf } from '../../model/errors';
import { byNumbers, SKIPPED_HASH, TABLE_LIMITS, type Tables } from '../../model/tables';
import type { FolderReader } from '../../ports/programs';
import { describeSql, hashOfSql, isInIgnored, undoesMigration, type SqlFile } from '../sql/sqlFile';
import { expandIncludes } from '../sql/includes';
import { mistakeAt, type AppFile, type DeclaredApp } from './appFile';
import { initCommandsOf } from './fields';

const SQL = /\.(?:p|pg)?sql$/i;
const INCLUDED = /^[ \t]*\\(?:ir?|include(?:_relative)?)[ \t]+['"]?([^\s'";]+)/gm;

/** For a file that may not run at all. Undefined: it is missing, too large or can't be read. */
const peek = (folders: FolderReader, top: string, file: string): Promise<string | undefined> =>
  folders.readText(top, file).catch(() => undefined);

/** From the listing, because Windows and macOS open a file by any spelling. */
const isFile = async (folders: FolderReader, top: string, name: string): Promise<boolean> =>
  (await folders.list(top, path.posix.dirname(name))).includes(path.posix.basename(name)) &&
  (await folders.list(top, name)).length === 0;

/**
 * The texts of the SQL files in a folder and in the folders in it, by name, with numbers in their order. It leaves out those that undo a
 * migration, and those that git ignores, which may be a dump of real data, and which a push would lack.
 */
export async function readSqlFolder(folders: FolderReader, top: string, folder: string) {
  const found: string[] = [];
  for (const name of await folders.list(top, folder)) {
    const below = SQL.test(name) ? [''] : await folders.list(top, path.posix.join(folder, name));
    found.push(...below.map((each) => path.posix.join(folder, name, each)));
  }
  const { names: ignored } = await folders.translateGitignore(top, { withExcludes: true });
  const files = found.filter((file) => SQL.test(file) && !/(?:^|\/)\.[^/]*$/.test(file) && !isInIgnored(file, ignored));
  const forward = new Map<string, string | undefined>();
  for (const file of files.toSorted(byNumbers)) {
    const text = await peek(folders, top, file);
    if (!undoesMigration(file, text ?? '', files)) forward.set(file, text);
  }
  return forward;
}

/** Undefined if the app has no `init`. @throws DeployFailure invalidInput */
export async function readTables(
  folders: FolderReader,
  top: string,
  file: AppFile,
  app: DeclaredApp,
): Promise<Tables | undefined> {
  const read = new Map<string, SqlFile>();
  let bytes = 0;
  async function readFile(name: string, peeked?: string): Promise<SqlFile | undefined> {
    const text = read.has(name) ? undefined : (peeked ?? (await folders.readText(top, name)));
    if (text === undefined) return read.get(name);
    bytes += Buffer.byteLength(text);
    if (bytes > TABLE_LIMITS.sqlBytes || read.size === TABLE_LIMITS.files)
      throw new Error(
        `The SQL may have at most 1 MB in ${TABLE_LIMITS.files} files. Load a larger dump with Restore Database.`,
      );
    const found = describeSql(name, text.replace(/^\uFEFF/, ''));
    if (found.flaw === 'archive')
      throw new Error(`${name} is an archive of pg_dump, and not SQL text. Load it with Restore Database.`);
    read.set(name, found);
    for (const [, included = ''] of text.matchAll(INCLUDED))
      for (const from of [path.posix.dirname(name), '.'])
        if (!included.includes('..') && !included.startsWith('/')) await readFile(path.posix.join(from, included));
    return found;
  }

  const skipped = app.init?.skip?.map((name) => path.posix.normalize(name)) ?? [];
  for (const [index, name] of skipped.entries())
    if (!(await isFile(folders, top, name).catch(() => false)))
      throw mistakeAt(
        file,
        ['apps', app.key, 'init', 'skip', index],
        `There is no file ${name} to skip. Its path begins at the folder of this file.`,
      );
  const listed: SqlFile[] = [];
  /** The first file that creates tables, if it is skipped. The others build on it, so they must not run on an empty database. */
  let base: string | undefined;
  for (const [index, given] of (app.init?.sql ?? []).entries())
    try {
      const name = path.posix.normalize(given);
      const isFolder = (await folders.list(top, name)).length > 0;
      const texts = isFolder
        ? await readSqlFolder(folders, top, name)
        : new Map([[name, await peek(folders, top, name)]]);
      for (const [each, text] of texts) {
        if (skipped.includes(each)) {
          const isFirst = base === undefined && !listed.some(({ kind }) => kind === 'tables');
          if (isFirst && describeSql(each, text ?? '').kind === 'tables') base = each;
          continue;
        }
        const found = await readFile(each, text);
        if (found === undefined)
          throw new Error(`There is no file or folder ${each}. Its path begins at the folder of this file.`);
        listed.push(found);
      }
    } catch (error) {
      throw mistakeAt(file, ['apps', app.key, 'init', 'sql', index], messageOf(error));
    }
  const scripts = initCommandsOf(app);
  if (listed.length + scripts.length === 0 && base === undefined) return undefined;
  const sql = expandIncludes(listed, [...read.values()], skipped);
  const used = [...read.values()].filter(({ name }) => sql.some((each) => each.file === name));
  const hashes = Object.fromEntries(used.map(({ name, text }) => [name, hashOfSql(text)]));
  if (base === undefined) return { sql, scripts, hashes };
  const later = [{ file: base, firstLine: 1, text: '' }, ...sql];
  return { sql: [], scripts, later, hashes: { ...hashes, [base]: SKIPPED_HASH } };
}

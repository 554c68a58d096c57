/** Reads the SQL files that `init` names. */
import path from 'node:path';
import { TABLE_LIMITS } from '../../defaults/deploy';
import { ClusterError, messageOf } from '../../model/errors';
import { byNumbers, SKIPPED_HASH, type SqlNote, type Tables } from '../../model/deploys/tables';
import { parseProcfile } from '../../parse/procfile';
import type { FolderReader } from '../../ports/programs';
import { expandIncludes, wholeText } from '../sql/includes';
import { isSqlName, withTablesFirst } from '../sql/migrations';
import { findPasswordWriters } from '../sql/passwords';
import { haveOwnRole } from '../sql/rowSecurity';
import { describeSql, hashOfCode, hashOfSql, isInIgnored, type SqlFile } from '../sql/sqlFile';
import { findUndoing } from '../sql/undoing';
import { mistakeAt, type AppFile, type DeclaredApp } from './appFile';
import { initCommandsOf } from './fields';
import { findUnlistedSql, peek, type SqlProject } from './unlistedSql';

const INCLUDED = /^[ \t]*\\(?:ir?|include(?:_relative)?)[ \t]+['"]?([^\s'";]+)/gm;

/** From the listing, because Windows and macOS open a file by any spelling. */
const isFile = async ({ folders, top }: SqlProject, name: string): Promise<boolean> =>
  (await folders.list(top, path.posix.dirname(name))).includes(path.posix.basename(name)) &&
  (await folders.list(top, name)).length === 0;

/** `named` are paths that count as ignored even if they don't exist, as in a clone. */
export async function openSqlProject(folders: FolderReader, top: string, named: string[] = []): Promise<SqlProject> {
  try {
    return { folders, top, ignored: (await folders.translateGitignore(top, { withExcludes: true, named })).names };
  } catch (error) {
    // A project that names each of its files can do without.
    if (ClusterError.is(error)) return { folders, top, ignored: [], failure: error };
    throw error;
  }
}

/**
 * The SQL files in a folder and in the folders in it, in the order in which they run. It leaves out those that git ignores, which may be a
 * dump of real data, and which a push would lack.
 */
async function readSqlFolder(project: SqlProject, folder: string): Promise<SqlFile[]> {
  const { folders, top, ignored, failure } = project;
  if (failure !== undefined) throw failure;
  const found: string[] = [];
  for (const name of await folders.list(top, folder)) {
    const below = isSqlName(name) ? [''] : await folders.list(top, path.posix.join(folder, name));
    found.push(...below.map((each) => path.posix.join(folder, name, each)));
  }
  const names = found.filter((file) => isSqlName(file) && !isInIgnored(file, ignored)).sort(byNumbers);
  const files: SqlFile[] = [];
  for (const name of names) files.push(describeSql(name, await peek(project, name), names));
  return withTablesFirst(files);
}

/** The files that may run, with those that they include. */
class SqlReader {
  readonly files = new Map<string, SqlFile>();
  #bytes = 0;

  constructor(private readonly project: SqlProject) {}

  /** Undefined if there is no such file. */
  async read(name: string, peeked?: SqlFile): Promise<SqlFile | undefined> {
    if (this.files.has(name)) return this.files.get(name);
    const found = peeked === undefined || peeked.kind === 'unread' ? await this.#describe(name) : peeked;
    if (found === undefined) return undefined;
    this.#bytes += Buffer.byteLength(found.text);
    if (this.#bytes > TABLE_LIMITS.sqlBytes || this.files.size === TABLE_LIMITS.files)
      throw new Error(
        `The SQL may have at most 1 MB in ${TABLE_LIMITS.files} files. Load a larger dump with Restore Database.`,
      );
    if (found.flaw === 'archive')
      throw new Error(`${name} is an archive of pg_dump, and not SQL text. Load it with Restore Database.`);
    this.files.set(name, found);
    for (const [, included = ''] of found.text.matchAll(INCLUDED))
      for (const place of [path.posix.dirname(name), '.'].map((from) => path.posix.join(from, included)))
        if (!place.startsWith('..') && !included.startsWith('/')) await this.read(place);
    return found;
  }

  async #describe(name: string): Promise<SqlFile | undefined> {
    const text = await this.project.folders.readText(this.project.top, name);
    return text === undefined ? undefined : describeSql(name, text);
  }
}

/** What the entries of `sql` stand for. */
class Listing {
  readonly reader: SqlReader;
  readonly listed = new Set<SqlFile>();
  /** Also those that never run. */
  readonly seen = new Map<string, SqlFile>();
  /** The files that git ignores, and that this clone lacks. */
  readonly missing: string[] = [];
  /** The first file that creates tables, if it is skipped or missing. The others build on it, so they must not run on an empty database. */
  base: string | undefined;

  constructor(
    private readonly project: SqlProject,
    private readonly skipped: readonly string[],
  ) {
    this.reader = new SqlReader(project);
  }

  async addEntry(name: string): Promise<void> {
    const { project } = this;
    if ((await project.folders.list(project.top, name)).length === 0) await this.#addFile(name);
    else
      for (const file of await readSqlFolder(project, name)) {
        this.seen.set(file.name, file);
        if (!file.isDownward) await this.#addFile(file.name, file);
      }
  }

  async #addFile(name: string, peeked?: SqlFile): Promise<void> {
    if (this.skipped.includes(name)) {
      if ((peeked ?? describeSql(name, await peek(this.project, name))).kind === 'tables') this.#leaveOutTables(name);
      return;
    }
    const found = await this.reader.read(name, peeked);
    if (found !== undefined) {
      this.listed.add(found);
      this.seen.set(name, found);
    } else if (isInIgnored(name, this.project.ignored)) {
      this.missing.push(name);
      this.#leaveOutTables(name);
    } else throw new Error(`There is no file or folder ${name}. Its path begins at the folder of this file.`);
  }

  #leaveOutTables(name: string): void {
    if (![...this.listed].some(({ kind }) => kind === 'tables')) this.base ??= name;
  }
}

const pathsOf = (given: readonly string[] = []): string[] => given.map((name) => path.posix.normalize(name));

async function listInit(project: SqlProject, file: AppFile, { key, init }: DeclaredApp): Promise<Listing> {
  const skipped = pathsOf(init?.skip);
  // A clone lacks the files that git ignores.
  for (const [index, name] of skipped.entries())
    if (!isInIgnored(name, project.ignored) && !(await isFile(project, name).catch(() => false)))
      throw mistakeAt(
        file,
        ['apps', key, 'init', 'skip', index],
        `There is no file ${name} to skip. Its path begins at the folder of this file.`,
      );
  const listing = new Listing(project, skipped);
  for (const [index, name] of pathsOf(init?.sql).entries())
    await listing.addEntry(name).catch((error: unknown) => {
      throw mistakeAt(file, ['apps', key, 'init', 'sql', index], messageOf(error));
    });
  return listing;
}

/** A folder is advised only if it brings nothing else that would then run, such as sample data. `settled` are listed or skipped. */
async function narrowEntries(project: SqlProject, notes: SqlNote[], settled: readonly string[]): Promise<SqlNote[]> {
  const harmless = new Set([...settled, ...notes.flatMap(({ file, entry }) => (entry === undefined ? [] : file))]);
  const brought = new Map<string | undefined, SqlFile[]>();
  for (const { entry } of notes)
    if (entry?.endsWith('/') === true && project.failure === undefined && !brought.has(entry))
      brought.set(entry, await readSqlFolder(project, entry));
  return notes.map((note) => {
    const files = brought.get(note.entry) ?? [];
    const isExact =
      files.some(({ name }) => name === note.file) &&
      files.every(({ name, isDownward }) => isDownward || name === note.file || harmless.has(name));
    return isExact || note.entry === undefined ? note : { ...note, entry: note.file };
  });
}

/** Undefined if the app has no `init`, and no SQL that it could lack. @throws DeployFailure invalidInput */
export async function readTables(
  folders: FolderReader,
  top: string,
  file: AppFile,
  app: DeclaredApp,
): Promise<Tables | undefined> {
  const entries = pathsOf(app.init?.sql);
  const skipped = pathsOf(app.init?.skip);
  const scripts = initCommandsOf(app);
  const mayLackSql = (app.database ?? false) !== false && app.release === undefined && scripts.length === 0;
  if (entries.length + skipped.length === 0 && !mayLackSql)
    return scripts.length === 0 ? undefined : { sql: [], scripts, hashes: {} };
  const project = await openSqlProject(folders, top, [...entries, ...skipped]);
  const { reader, seen, missing, base, ...listing } = await listInit(project, file, app);
  const listed = [...listing.listed];
  const read = [...reader.files.values()];
  const covered = new Set([...seen.keys(), ...reader.files.keys(), ...skipped]);
  const unlisted = await findUnlistedSql(project, file, app, covered);
  const settled = [...seen.keys(), ...skipped];
  // The app may apply its SQL itself, so it is only named if the database stays empty. Rows may be why the user has left it out.
  if (entries.length === 0) {
    const needed = unlisted.flatMap(({ file: { name, kind, hasRows }, note: { entry } }) =>
      kind === 'tables' && !hasRows && entry !== undefined ? { file: name, entry } : [],
    );
    const notes = await narrowEntries(project, needed, settled);
    return scripts.length + notes.length === 0 ? undefined : { sql: [], scripts, hashes: {}, notes };
  }

  const undoing = findUndoing([...new Map([...seen, ...reader.files]).values()]);
  const held = listed.filter(({ name }) => undoing.get(name) === 'undoes' && !entries.includes(name));
  const forward = listed.filter((each) => !held.includes(each));
  const sql = expandIncludes(forward, read, skipped);
  const runs = new Set(sql.map((each) => each.file));
  const included = new Set(sql.map(({ includes }) => includes));
  const samples = read.filter(({ name }) => !runs.has(name) && included.has(name));
  const others = [
    ...new Set([...held.filter(({ name }) => !runs.has(name)), ...samples, ...unlisted.map((each) => each.file)]),
  ];
  const later = others.map(wholeText);
  const used = [...read.filter(({ name }) => runs.has(name)), ...others];
  const hashes = Object.fromEntries(used.map(({ name, text }) => [name, hashOfSql(text)]));
  const codeHashes = Object.fromEntries(used.map(({ name, text }) => [name, hashOfCode(text)]));
  const withPasswords = findPasswordWriters(read);
  function noteOn(each: SqlFile): SqlNote[] {
    if (samples.includes(each)) return [{ file: each.name, doubt: 'unlisted' }];
    if (undoing.has(each.name)) return [{ file: each.name, doubt: 'mayUndo' }];
    return withPasswords.has(each.name) ? [{ file: each.name, doubt: 'mayBeScript' }] : [];
  }
  const notes: SqlNote[] = [
    ...read.flatMap(noteOn),
    ...missing.map((name) => ({ file: name, doubt: 'missing' }) as const),
    ...(await narrowEntries(
      project,
      unlisted.map(({ note }) => note),
      settled,
    )),
  ];
  const procfile = await peek(project, path.posix.join(app.folder ?? '', 'Procfile'));
  const hasReleaseCommand = app.release !== undefined || parseProcfile(procfile ?? '').has('release');
  const hasOwnRole = haveOwnRole([...new Set([...seen.values(), ...used])]);
  const tables = { sql, scripts, hashes, codeHashes, later, notes, hasOwnRole, hasReleaseCommand };
  if (base === undefined) return tables;
  const first = wholeText({ name: base, text: '' });
  return { ...tables, sql: [], later: [first, ...sql, ...later], hashes: { ...hashes, [base]: SKIPPED_HASH } };
}

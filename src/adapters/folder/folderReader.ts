import { readdir, readFile, readlink, realpath, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { APP_FILE } from '../../core/model/apps/appFile';
import { ClusterError, invalidInput } from '../../core/model/errors';
import { decodeText } from '../../core/parse/text';
import type { FolderReader, PackedFolder } from '../../core/ports/programs';
import { createArchive, type ArchiveEntry } from './archive';
import { findDatabases } from './databases';
import { parseDockerignore, type Verdict } from './dockerignore';
import { checkLimits } from './folderLimits';
import { placeInRepository, translateGitignore } from './gitignore';
import { isOutside, listEntries, resolveInside, type FolderEntry } from './links';

const MB = 1024 * 1024;

const DOCKERFILE = 'Dockerfile';
const PROCFILE = 'Procfile';

interface TextFile {
  /** As the folder spells it. */
  readonly name: string;
  readonly text: string;
}

/** Like Docker, it takes `dockerfile` for a missing `Dockerfile`. Undefined if the folder has no such file. */
async function readTextFile(folder: string, wanted: string, maxMb = 1): Promise<TextFile | undefined> {
  for (const name of wanted === DOCKERFILE ? await listDockerfiles(folder) : [wanted]) {
    const content = await read(folder, name, maxMb);
    if (content !== undefined) return { name, text: decodeText(content) };
  }
  return undefined;
}

/** From the listing, because Windows and macOS open a file by any spelling. */
async function listDockerfiles(folder: string): Promise<string[]> {
  return (await listNames(folder))
    .filter((name) => name.toLowerCase() === 'dockerfile')
    .sort((a, b) => Number(b === DOCKERFILE) - Number(a === DOCKERFILE));
}

const readFolderNames = async (real: string): Promise<string[]> =>
  (await listEntries(real)).flatMap(({ name, type }) => (type.isDirectory() ? name : []));

async function listNames(
  folder: string,
  name = '.',
  readNames: (real: string) => Promise<string[]> = readdir,
): Promise<string[]> {
  const names = await resolveInside(folder, name)
    .then(readNames)
    .catch((error: unknown) => {
      if (isMissing(error)) return [];
      throw unreadable(path.join(folder, name), error);
    });
  return names.sort();
}

async function read(folder: string, name: string, maxMb: number): Promise<Buffer | undefined> {
  const file = path.join(folder, name);
  try {
    const real = await resolveInside(folder, name);
    const found = await stat(real);
    if (!found.isFile()) return undefined;
    if (found.size > maxMb * MB) throw invalidInput(`${file} is larger than ${maxMb} MB.`);
    return await readFile(real);
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw unreadable(file, error);
  }
}

const DOCKERIGNORE = '.dockerignore';
/** The listing goes on beyond the limit of files to find the folder that has the most, but not without end. */
const MAX_ENTRIES = 200_000;

const isSent = (rules: Verdict, name: string): boolean =>
  !name.split('/').reduce((verdict, part) => verdict.of(part), rules).isIgnored;

function createReader(dockerfile = DOCKERFILE): FolderReader {
  const nameOf = (name: string): string => (name === DOCKERFILE ? dockerfile : name);
  return {
    readText: (folder, name, maxMb) => readText(folder, nameOf(name), maxMb),
    locate: (folder, name) => locate(folder, nameOf(name)),
    pack: (folder, signal) => pack(folder, dockerfile, signal),
    list: listNames,
    listFolders: (folder, name) => listNames(folder, name, readFolderNames),
    convertLineEnds,
    translateGitignore: (folder, { withExcludes, named } = {}) =>
      translateGitignore(folder, readText, withExcludes, named),
    placeInRepository: (folder) => placeInRepository(folder, readText).catch(() => undefined),
    async selectSent(folder, names) {
      const { rules } = await readIgnoreFile(folder, dockerfile);
      return names.filter((name) => isSent(rules, name));
    },
    withDockerfile: createReader,
  };
}

export const folderReader = createReader();

async function readText(folder: string, name: string, maxMb?: number): Promise<string | undefined> {
  return (await readTextFile(folder, name, maxMb))?.text;
}

async function convertLineEnds(folder: string, name: string): Promise<void> {
  try {
    const file = await resolveInside(folder, name);
    // latin1 keeps all other bytes as they are.
    await writeFile(file, (await readFile(file, 'latin1')).replaceAll('\r\n', '\n'), 'latin1');
  } catch (error) {
    if (ClusterError.is(error)) throw error;
    throw invalidInput(`Can't change ${name} (${codeOf(error)}). Check that it exists, and its permissions.`);
  }
}

async function locate(folder: string, name: string): Promise<string | undefined> {
  const found = await readTextFile(folder, name);
  if (found === undefined) return undefined;
  // The path keeps the folder's name as VS Code knows it, even if the folder itself is a link.
  const [realFolder, realFile] = await Promise.all([realpath(folder), realpath(path.join(folder, found.name))]);
  const inside = path.relative(realFolder, realFile);
  return isOutside(inside) ? realFile : path.join(folder, inside);
}

/** As in Docker, the Dockerfile's own list comes first. */
async function readIgnoreFile(
  folder: string,
  dockerfile: string,
): Promise<{ file: TextFile | undefined; rules: Verdict }> {
  const file =
    (await readTextFile(folder, `${dockerfile}${DOCKERIGNORE}`)) ?? (await readTextFile(folder, DOCKERIGNORE));
  return { file, rules: parseDockerignore(file?.text ?? '', file?.name ?? DOCKERIGNORE) };
}

async function pack(folder: string, wanted: string, signal: AbortSignal): Promise<PackedFolder> {
  const dockerfile = await readTextFile(folder, wanted);
  const { file: ignoreFile, rules } = await readIgnoreFile(folder, dockerfile?.name ?? DOCKERFILE);
  const ignoreName = ignoreFile?.name ?? DOCKERIGNORE;
  // The Dockerfile's own list is sent under its usual name too, where the node looks for it.
  const ownList = `${DOCKERFILE}${DOCKERIGNORE}`;
  const sentName = ignoreName === DOCKERIGNORE ? DOCKERIGNORE : ownList;
  const skipped = new Set(['.git', DOCKERFILE, ownList, dockerfile?.name, ignoreFile?.name]);
  // docker recognizes an archive by its first entry, which must have a short name.
  const entries: ArchiveEntry[] = [];
  if (dockerfile !== undefined) entries.push({ ...entryOf(dockerfile), name: DOCKERFILE });
  if (ignoreFile !== undefined) entries.push({ ...entryOf(ignoreFile), name: sentName });
  // The node reads the Procfile at the top. In a monorepo, each Procfile belongs to the Dockerfile beside it.
  if (wanted.includes('/')) {
    const procfile = await readTextFile(folder, `${path.posix.dirname(wanted)}/${PROCFILE}`);
    if (procfile !== undefined || (await listDockerfiles(folder)).length > 0) skipped.add(PROCFILE);
    if (procfile !== undefined && isSent(rules, procfile.name)) entries.push({ ...entryOf(procfile), name: PROCFILE });
  }

  function entryOf({ name, text }: TextFile): ArchiveEntry {
    return { name, type: 'file', file: path.join(folder, name), content: Buffer.from(text) };
  }

  async function add(parent: string, parentVerdict: Verdict): Promise<void> {
    signal.throwIfAborted();
    for (const found of await list(path.join(folder, parent))) {
      if (entries.length > MAX_ENTRIES) return;
      const name = parent === '' ? found.name : `${parent}/${found.name}`;
      // A static site would serve the file, and each edit of it would spoil the build's cache. Windows and macOS read it in any spelling.
      if (skipped.has(name) || found.name.toLowerCase() === APP_FILE) continue;
      const verdict = parentVerdict.of(found.name);
      const file = path.join(folder, name);
      if (!verdict.isIgnored) {
        // Sockets and pipes have no content to send.
        if (found.type.isDirectory()) entries.push({ name, type: 'directory', file });
        else if (found.type.isFile()) entries.push({ name, type: 'file', file });
        else if (found.type.isSymbolicLink())
          entries.push({ name, type: 'symlink', file, target: await readTarget(folder, name) });
      }
      if (found.type.isDirectory() && verdict.maySendBelow()) await add(name, verdict);
    }
  }

  await add('', rules);
  // A Dockerfile is sent under its usual name.
  const ignored = [
    ...(rules.of(dockerfile?.name ?? DOCKERFILE).isIgnored ? [DOCKERFILE] : []),
    ...(rules.of(ignoreName).isIgnored ? [sentName] : []),
  ];
  const lines = (ignoreFile?.text ?? '').split(/[\r\n]/).map((line) => line.trim());
  const last = lines.slice(lines.findLastIndex((line) => /^[^!#]/.test(line)) + 1);
  const broughtBack = last.flatMap((line) => (line.startsWith('!') ? line.slice(1) : []));
  return await describePacked({ folder, ignoreName, ignored, broughtBack }, entries);
}

/** A name without a text is left out. */
const withTexts = (entries: readonly ArchiveEntry[], texts: ReadonlyMap<string, string | undefined>): ArchiveEntry[] =>
  entries.flatMap((entry): ArchiveEntry[] => {
    const text = texts.get(entry.name);
    if (text !== undefined) return [{ ...entry, type: 'file', content: Buffer.from(text) }];
    return texts.has(entry.name) ? [] : [entry];
  });

async function describePacked(
  facts: { readonly folder: string; readonly ignoreName: string } & Pick<PackedFolder, 'ignored' | 'broughtBack'>,
  entries: readonly ArchiveEntry[],
): Promise<PackedFolder> {
  const { folder, ignoreName, ignored, broughtBack } = facts;
  const files = new Set(entries.filter(({ type }) => type !== 'directory').map(({ name }) => name));
  const bytes = await checkLimits(folder, [...files], ignoreName);
  if (entries.length > MAX_ENTRIES) {
    throw invalidInput(
      `The folder has more than ${MAX_ENTRIES} files and folders. List the files that the app does not need in ${ignoreName}.`,
    );
  }
  return {
    files: files.size,
    bytes,
    names: entries.map(({ name }) => name),
    ignored,
    broughtBack,
    isFolder: (name) => !files.has(name),
    replacing: (texts) => describePacked(facts, withTexts(entries, texts)),
    findDatabases: () => findDatabases(entries),
    open: (text) => createArchive(text === undefined ? entries : withTexts(entries, new Map([[DOCKERFILE, text]]))),
  };
}

async function list(folder: string): Promise<FolderEntry[]> {
  try {
    return (await listEntries(folder)).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch (error) {
    throw unreadable(folder, error);
  }
}

/** @throws ClusterError invalidInput if the link leaves the folder: on the node, its target would be another file or none */
async function readTarget(folder: string, name: string): Promise<string> {
  const target = await readlink(path.join(folder, name)).catch((error: unknown) => {
    throw unreadable(path.join(folder, name), error);
  });
  const parent = path.resolve(folder, path.dirname(name));
  const linked = path.resolve(parent, target);
  if (isOutside(path.relative(folder, linked))) {
    throw invalidInput(
      `The link ${name} leads out of the folder, to ${target}. Replace it with the file itself, or add it to .dockerignore.`,
    );
  }
  // On Windows, a link to a folder always has its whole path.
  const relative = path.isAbsolute(target) ? path.relative(parent, linked) || '.' : target;
  return relative.replaceAll(path.sep, '/');
}

const codeOf = (error: unknown): string => (error instanceof Error && 'code' in error ? String(error.code) : '');
const isMissing = (error: unknown): boolean => ['ENOENT', 'ENOTDIR'].includes(codeOf(error));

const unreadable = (file: string, error: unknown): ClusterError =>
  ClusterError.is(error)
    ? error
    : invalidInput(
        `Can't read ${file} (${codeOf(error) || 'unknown error'}). Check its permissions, or add it to .dockerignore.`,
      );

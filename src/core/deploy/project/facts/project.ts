import type { FolderReader } from '../../../ports/programs';

/** The files of a folder, by their paths with slashes. */
export interface Project {
  /** The names at its top. */
  readonly names: ReadonlySet<string>;
  /** Empty if there is no such folder. */
  list(folder: string): Promise<readonly string[]>;
  /** Empty if the file is missing, too large or can't be read. */
  read(file: string): Promise<string>;
  /** The files that `read` has found too large or could not read. */
  readonly unreadable: ReadonlySet<string>;
}

export const LOCK_FILE = /[.-]lock(?:\.json|\.yaml)?$/;
const MAX_LOCK_MB = 16;

export async function openProject(folders: FolderReader, folder: string): Promise<Project> {
  const unreadable = new Set<string>();
  async function read(name: string): Promise<string> {
    try {
      return (await folders.readText(folder, name, LOCK_FILE.test(name) ? MAX_LOCK_MB : undefined)) ?? '';
    } catch {
      unreadable.add(name);
      return '';
    }
  }
  return {
    names: new Set(await folders.list(folder, '.')),
    list: (name) => folders.list(folder, name).catch(() => []),
    read,
    unreadable,
  };
}

/** Only such names from the folder get into a Dockerfile or a command: they need no quotes. */
export const isPlain = (name: string): boolean => /^\w[\w./-]*$/.test(name) && !name.includes('..');

/** The same for a path in a workspace, which may lead to a sibling, as `../../packages/@shop/db` does. */
export const isPlainPath = (name: string): boolean => isPlain(name.replace(/^(?:\.\.\/)+/, '').replaceAll('@', ''));

/** The texts of those files that exist and have a plain name, in the given order. */
export async function readAll(project: Project, files: Iterable<string>): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  for (const file of new Set(files)) {
    const text = isPlain(file) ? await project.read(file) : '';
    if (text !== '') texts.set(file, text);
  }
  return texts;
}

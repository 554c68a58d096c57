import type { FolderReader } from '../../../ports/programs';

/** `known` keeps the result, so that a later call with this key gets the same. */
export function once<T>(known: Map<string, T>, key: readonly unknown[], make: () => T): T {
  const id = key.join('\0');
  if (!known.has(id)) known.set(id, make());
  return known.get(id) as T;
}

const RESULTS = new WeakMap<FolderReader, Map<string, unknown>>();

/** What is made from the files of a reader of `readingOnce` is made only once too. */
export const onceFor = <T>(folders: FolderReader, key: readonly unknown[], make: () => T): T =>
  once(RESULTS.get(folders) ?? new Map<string, unknown>(), key, make) as T;

export const searchedWith = (folders: FolderReader): Map<string, unknown> =>
  onceFor(folders, ['searched'], () => new Map<string, unknown>());

/** A reader for one plan. The apps of a workspace share their packages, whose files it reads only once. */
export function readingOnce(folders: FolderReader): FolderReader {
  const lists = new Map<string, ReturnType<FolderReader['list']>>();
  const texts = new Map<string, ReturnType<FolderReader['readText']>>();
  const ignored = new Map<string, ReturnType<FolderReader['translateGitignore']>>();
  const reader: FolderReader = {
    ...folders,
    list: async (folder, name) => [
      ...(await once(lists, [folder, name.replace(/\/$/, '')], () => folders.list(folder, name))),
    ],
    readText: (folder, name, maxMb) => once(texts, [folder, name, maxMb], () => folders.readText(folder, name, maxMb)),
    translateGitignore: (folder, options) =>
      once(ignored, [folder, options?.withExcludes], () => folders.translateGitignore(folder, options)),
  };
  RESULTS.set(reader, new Map());
  return reader;
}

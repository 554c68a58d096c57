import type { FolderReader } from '../../../../ports/programs';

/** `known` keeps the result, so that a later call with this key gets the same. */
export function once<T>(known: Map<string, T>, key: readonly unknown[], make: () => T): T {
  const id = key.join('\0');
  if (!known.has(id)) known.set(id, make());
  return known.get(id) as T;
}

/** A reader for one plan. The apps of a workspace share their packages, whose files it reads only once. */
export function readingOnce(folders: FolderReader): FolderReader {
  const lists = new Map<string, ReturnType<FolderReader['list']>>();
  const texts = new Map<string, ReturnType<FolderReader['readText']>>();
  const ignored = new Map<string, ReturnType<FolderReader['translateGitignore']>>();
  return {
    ...folders,
    list: async (folder, name) => [...(await once(lists, [folder, name], () => folders.list(folder, name)))],
    readText: (folder, name, maxMb) => once(texts, [folder, name, maxMb], () => folders.readText(folder, name, maxMb)),
    translateGitignore: (folder, options) =>
      once(ignored, [folder, options?.withExcludes], () => folders.translateGitignore(folder, options)),
  };
}

/** The written file is committed, so it may have only what a fresh clone of the repository shows. */
import path from 'node:path';
import type { FolderReader } from '../../../../ports/programs';

/** A reader of `top` to which `.env` and the files that git ignores do not exist. */
export async function readerOfClone(folders: FolderReader, top: string): Promise<FolderReader> {
  const ignored = new Set((await folders.translateGitignore(top, { withExcludes: true })).names);
  function isHidden(folder: string, name: string): boolean {
    const parts = path.relative(top, path.resolve(folder, name)).split(path.sep);
    return parts.at(-1) === '.env' || parts.some((_, index) => ignored.has(parts.slice(0, index + 1).join('/')));
  }
  const wrap = (reader: FolderReader): FolderReader => ({
    ...reader,
    readText: async (folder, name, maxMb) =>
      isHidden(folder, name) ? undefined : await reader.readText(folder, name, maxMb),
    list: async (folder, name) =>
      (await reader.list(folder, name)).filter((each) => !isHidden(folder, path.join(name, each))),
    withDockerfile: (name) => wrap(reader.withDockerfile(name)),
  });
  return wrap(folders);
}

/** A folder may come from a stranger, so its links must not make us read the user's other files. */
import { existsSync, type Dirent } from 'node:fs';
import { lstat, readdir, realpath } from 'node:fs/promises';
import path from 'node:path';
import { invalidInput } from '../../core/model/errors';

/** The kinds of files that the apps of a monorepo share through links. */
const SHARED_NAMES = [/^(?:docker|container)file(?:$|[.-])|\.dockerfile$/i, /\.(?:docker|git)ignore$/];

export const isOutside = (relative: string): boolean =>
  path.isAbsolute(relative) || relative.split(path.sep)[0] === '..';

/** The top folder of the git repository. Undefined if the folder is in none. */
export function findRepository(folder: string): string | undefined {
  for (let top = folder; top !== path.dirname(top); top = path.dirname(top))
    if (existsSync(path.join(top, '.git'))) return top;
  return undefined;
}

/** `.git` does not count, because its configuration may hold a token. */
function contains(folder: string, file: string): boolean {
  const relative = path.relative(folder, file);
  return !isOutside(relative) && !relative.toLowerCase().split(path.sep).includes('.git');
}

/** Both ends of the link must have such a name, and the target must be in the repository or, without one, in the parent folder. */
function isShared(folder: string, name: string, file: string): boolean {
  if (!SHARED_NAMES.some((kind) => kind.test(path.basename(name)) && kind.test(path.basename(file)))) return false;
  const repository = findRepository(folder);
  return repository === undefined ? path.dirname(file) === path.dirname(folder) : contains(repository, file);
}

/**
 * The real path of `name`. Everything that is read from a folder by name passes this check.
 * @throws ClusterError invalidInput if a link anywhere in the path leads out of the folder
 */
export async function resolveInside(folder: string, name: string): Promise<string> {
  const [realFolder, file] = await Promise.all([realpath(folder), realpath(path.join(folder, name))]);
  if (contains(realFolder, file) || isShared(realFolder, name, file)) return file;
  const where = isOutside(path.relative(realFolder, file)) ? 'out of the folder' : 'into .git';
  throw invalidInput(`The link ${name} leads ${where}, to ${file}. Remove it, or replace it with a regular file.`);
}

export interface FolderEntry {
  readonly name: string;
  readonly type: Pick<Dirent, 'isDirectory' | 'isFile' | 'isSymbolicLink'>;
}

/** On Windows, a listing reports everything that OneDrive has synced as a link. Only `lstat` gives the real type. */
export async function listEntries(folder: string): Promise<FolderEntry[]> {
  const listed = await readdir(folder, { withFileTypes: true });
  return await Promise.all(
    listed.map(async (entry) => ({
      name: entry.name,
      // An entry that can't be read is reported only if it is sent.
      type: entry.isSymbolicLink() ? await lstat(path.join(folder, entry.name)).catch(() => entry) : entry,
    })),
  );
}

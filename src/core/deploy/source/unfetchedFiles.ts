/** Finds what git has left as a placeholder in a folder. An app without these files could start and still be broken. */
import { joinNames } from '../../model/format';
import type { FolderReader } from '../../ports/programs';

export const LFS_POINTER = 'version https://git-lfs.github.com/spec/';
/** A clone without Git LFS has only pointers, so a few files tell. */
const MAX_READ = 20;
const MAX_LISTED = 100;

const listedIn = (text: string, line: RegExp): string[] =>
  [...text.matchAll(line)].slice(0, MAX_LISTED).map(([, value = '']) => value.trim());

/** Whether a file has the beginning and the end of a pattern such as `*.png` or `media/**`. */
function mayMatch(pattern: string, name: string): boolean {
  const parts = pattern.replace(/^\//, '').split(/[*?[\]]/);
  const path = pattern.includes('/') ? name : name.slice(name.lastIndexOf('/') + 1);
  return path.startsWith(parts[0] ?? '') && path.endsWith(parts.at(-1) ?? '');
}

/** Resolves with warnings. `names` are the files and folders that are sent. */
export async function findUnfetchedFiles(
  folders: FolderReader,
  folder: string,
  names: readonly string[],
): Promise<string[]> {
  const read = async (name: string): Promise<string> => (await folders.readText(folder, name).catch(() => '')) ?? '';
  const empty = [];
  for (const path of listedIn(await read('.gitmodules'), /^[ \t]*path[ \t]*=(.+)/gm))
    if (names.includes(path) && (await folders.list(folder, path).catch(() => [])).length === 0) empty.push(path);
  const patterns = listedIn(await read('.gitattributes'), /^([^\s#]\S*)[ \t].*\bfilter=lfs\b/gm);
  const pointers = [];
  for (const name of names.filter((one) => patterns.some((pattern) => mayMatch(pattern, one))).slice(0, MAX_READ))
    if ((await read(name)).startsWith(LFS_POINTER)) pointers.push(name);
  const about = (found: readonly string[], start: string, command: string): string[] =>
    found.length === 0 ? [] : [`${start}: ${joinNames(found, 3)}. Run "${command}", then deploy again.`];
  return [
    ...about(empty, 'These submodules are sent as empty folders', 'git submodule update --init --recursive'),
    ...about(pointers, 'Git LFS pointers are sent in place of these files', 'git lfs pull'),
  ];
}

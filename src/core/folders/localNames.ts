/** A shared folder has the names of Linux, which this computer's disk may not be able to store. */
import { lstat } from 'node:fs/promises';

const NOT_ON_WINDOWS = /[<>:"\\|?*\p{Cc}]|[. ]$|^(?:CON|PRN|AUX|NUL|COM\d|LPT\d)(?:\.|$)/iu;

export const isStorable = (name: string): boolean => process.platform !== 'win32' || !NOT_ON_WINDOWS.test(name);

async function readFileId(file: string): Promise<bigint | undefined> {
  return (await lstat(file, { bigint: true }).catch(() => undefined))?.ino;
}

/** The paths that one copy writes. Most disks of Windows and macOS ignore case, and the latter also how an accent is encoded. */
export class WrittenPaths {
  readonly #byFoldedPath = new Map<string, string[]>();

  /** False if the disk takes the path for one that was claimed and written before. */
  async claim(file: string): Promise<boolean> {
    const folded = file.normalize('NFD').toUpperCase();
    const similar = this.#byFoldedPath.get(folded) ?? [];
    const id = similar.length === 0 ? undefined : await readFileId(file);
    if (id !== undefined && (await Promise.all(similar.map(readFileId))).includes(id)) return false;
    this.#byFoldedPath.set(folded, [...similar, file]);
    return true;
  }
}

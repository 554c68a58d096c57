/**
 * Reads the files of containers from the node's side. An app can put a link or a device in the place of a file at any moment, so each
 * name is opened relative to its folder's descriptor, and never followed.
 */
import { closeSync, constants, fstatSync, opendirSync, openSync, readSync, type Dirent } from 'node:fs';
import { setImmediate as breathe } from 'node:timers/promises';
import { reportIfUnexpected } from '../system/unexpected';

/** Linux's flag for a descriptor that only names a file. Opening a device or a pipe with it has no effect. */
const O_PATH = 0o10000000;

/** A folder of the node, which the container has at `mountedAt`. That is empty for its root. */
export interface Area {
  readonly root: string;
  readonly mountedAt: string;
}

const pathOf = (descriptor: number): string => `/proc/self/fd/${descriptor}`;

/** Undefined if a part of the path is missing, or is a link that would have to be followed. */
function locate({ root, mountedAt }: Area, path: string): number | undefined {
  let descriptor: number | undefined;
  for (const name of path.slice(mountedAt.length).split('/')) {
    const parent = descriptor;
    try {
      descriptor = openSync(parent === undefined ? root : `${pathOf(parent)}/${name}`, O_PATH | constants.O_NOFOLLOW);
    } catch (error) {
      reportIfUnexpected(error);
      return undefined;
    } finally {
      if (parent !== undefined) closeSync(parent);
    }
  }
  return descriptor;
}

export interface OpenFile {
  readonly size: number;
  readonly changedAt: number;
  /** When it last got new content, a name or an owner. Unlike `changedAt`, no program can set it. */
  readonly touchedAt: number;
  /** Gives fewer bytes at the file's end. */
  read(position: number, length: number): Buffer;
}

/** Undefined unless `path` is a regular file. The file is open until `use` has ended. */
export async function withFile<T>(
  area: Area,
  path: string,
  use: (file: OpenFile) => T | Promise<T>,
): Promise<T | undefined> {
  const located = locate(area, path);
  if (located === undefined) return undefined;
  let opened: number | undefined;
  const read = (position: number, length: number): Buffer => {
    const bytes = Buffer.allocUnsafe(length);
    opened ??= openSync(pathOf(located), 'r');
    return bytes.subarray(0, readSync(opened, bytes, 0, length, position));
  };
  try {
    const found = fstatSync(located);
    const { size, mtimeMs: changedAt, ctimeMs: touchedAt } = found;
    return found.isFile() ? await use({ size, changedAt, touchedAt, read }) : undefined;
  } finally {
    if (opened !== undefined) closeSync(opened);
    closeSync(located);
  }
}

/** Several walks may share one. They reduce `entries`, and set `isExceeded` when they leave something out. */
export interface Budget {
  entries: number;
  readonly ofFolder: number;
  isExceeded?: boolean;
}

function list(area: Area, path: string, budget: Budget): Dirent[] {
  const located = locate(area, path);
  if (located === undefined) return [];
  const entries: Dirent[] = [];
  try {
    if (!fstatSync(located).isDirectory()) return [];
    const folder = opendirSync(pathOf(located));
    try {
      for (let entry = folder.readSync(); entry !== null; entry = folder.readSync()) {
        if (entries.length >= Math.min(budget.ofFolder, budget.entries)) {
          budget.isExceeded = true;
          break;
        }
        entries.push(entry);
      }
    } finally {
      folder.closeSync();
    }
  } finally {
    closeSync(located);
  }
  budget.entries -= entries.length;
  return entries;
}

/** The agent's other work gets a turn after so many files. */
const BATCH = 100;

/** The paths of the regular files, as the container sees them. Folders with few siblings come first, so a wide tree can't hide the rest. */
export async function* walk(area: Area, budget: Budget, skips: (folder: string) => boolean): AsyncGenerator<string> {
  const waiting = skips(area.mountedAt) ? [] : [{ path: area.mountedAt, share: 1 }];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (budget.entries <= 0) {
      budget.isExceeded = true;
      return;
    }
    const { path, share } = next;
    const entries = list(area, path, budget);
    const folders = entries.flatMap((entry) => (entry.isDirectory() ? `${path}/${entry.name}` : []));
    for (const folder of folders)
      if (!skips(folder)) waiting.push({ path: folder, share: share / (folders.length + 1) });
    if (folders.length > 0) waiting.sort((a, b) => a.share - b.share);
    for (const [index, entry] of entries.entries()) {
      if (index % BATCH === 0) await breathe();
      if (entry.isFile()) yield `${path}/${entry.name}`;
    }
  }
}

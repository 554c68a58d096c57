import { open, stat } from 'node:fs/promises';
import pLimit from 'p-limit';
import type { ArchiveEntry } from './archive';

const HEADER = Buffer.from('SQLite format 3\0');
const SMALLEST_PAGE = 512;

/** The names of the SQLite files. A file that can't be read is reported when it is sent. */
export async function findDatabases(entries: readonly ArchiveEntry[]): Promise<string[]> {
  const files = entries.filter(({ type }) => type === 'file');
  const found = await pLimit(16).map(files, ({ file }) => isDatabase(file).catch(() => false));
  return files.filter((_, index) => found[index]).map(({ name }) => name);
}

async function isDatabase(file: string): Promise<boolean> {
  // A database without tables is an empty file, and an encrypted one has no header.
  if (/(?<!Dockerfile|\.env)\.(?:sqlite3?|db3)$/i.test(file)) return true;
  const { size } = await stat(file);
  if (size === 0) return file.endsWith('.db');
  if (size % SMALLEST_PAGE !== 0 && !file.endsWith('.db')) return false;
  const handle = await open(file);
  try {
    return (await handle.read(Buffer.alloc(HEADER.length))).buffer.equals(HEADER);
  } finally {
    await handle.close();
  }
}

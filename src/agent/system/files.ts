import { readdirSync, readFileSync, statfsSync } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';

export const STATE_FOLDER = '/var/lib/deis';
export const RUN_FOLDER = '/run/deis';

/** For the small reads that loops repeat. Node's thread pool would take several times as much processor time as the read itself. */
const withoutThreads = <T>(read: () => T): Promise<T> => Promise.resolve().then(read);

function ignoreMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
}

export const readIfPresent = (file: string): Promise<string | undefined> =>
  withoutThreads(() => readFileSync(file, 'utf8')).catch(ignoreMissing);

/** Empty if the folder does not exist. */
export const listFolder = async (folder: string): Promise<string[]> =>
  (await withoutThreads(() => readdirSync(folder)).catch(ignoreMissing)) ?? [];

/** A loss of power leaves the old text or the new one. */
export async function replaceFile(file: string, text: string | Buffer, mode = 0o644): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(`${file}.next`, text, { mode, flush: true });
  await rename(`${file}.next`, file);
}

/** Without `folder`, the disk that holds the images. */
export async function readDisk(folder = '/var/lib/docker'): Promise<{ freeBytes: number; totalBytes: number }> {
  const { bavail, blocks, bsize } = await withoutThreads(() => statfsSync(folder));
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
}

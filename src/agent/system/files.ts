import { mkdir, readFile, rename, statfs, writeFile } from 'node:fs/promises';
import path from 'node:path';

export const STATE_FOLDER = '/var/lib/deis';
export const RUN_FOLDER = '/run/deis';

export const readIfPresent = (file: string): Promise<string | undefined> =>
  readFile(file, 'utf8').catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  });

/** A loss of power leaves the old text or the new one. */
export async function replaceFile(file: string, text: string | Buffer, mode = 0o644): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(`${file}.next`, text, { mode, flush: true });
  await rename(`${file}.next`, file);
}

/** Without `folder`, the disk that holds the images. */
export async function readDisk(folder = '/var/lib/docker'): Promise<{ freeBytes: number; totalBytes: number }> {
  const { bavail, blocks, bsize } = await statfs(folder);
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
}

export const megabytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MB`;

import { randomBytes } from 'node:crypto';
import { open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { hasCode } from '../model/errors';

/**
 * Writes a file so that a crash leaves either the old text or the new one: the text goes to a temporary file, which is renamed.
 * With `isDurable` that is also true for a power failure. The file is synced then, and the folder too, because otherwise the
 * rename may be lost (fsync(2)).
 */
export async function writeFileAtomically(
  file: string,
  text: string,
  { isDurable = true }: { readonly isDurable?: boolean } = {},
): Promise<void> {
  const temporary = `${file}.${randomBytes(4).toString('hex')}.tmp`;
  try {
    const handle = await open(temporary, 'wx', 0o600);
    try {
      await handle.writeFile(text);
      if (isDurable) await handle.sync();
    } finally {
      await handle.close();
    }
    await onOpenFile(() => rename(temporary, file));
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  if (isDurable) await syncFolder(path.dirname(file));
}

/** Windows refuses to replace or read a file while another window or a virus scanner has it open. */
const MAX_OPEN_MS = 10_000;
const PAUSE_MS = 50;

/** Repeats work on a file that another program has open for a moment. */
export async function onOpenFile<T>(work: () => Promise<T>, platform = process.platform): Promise<T> {
  const end = performance.now() + MAX_OPEN_MS;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      const isOpen = hasCode(error, 'EPERM', 'EACCES', 'EBUSY');
      if (platform !== 'win32' || !isOpen || performance.now() > end) throw error;
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
    }
  }
}

/** Does nothing if the file is missing. */
export const removeFile = (file: string): Promise<void> => onOpenFile(() => rm(file, { force: true }));

/** Makes a rename or a removal in the folder durable. Windows can't sync folders. */
export async function syncFolder(folder: string): Promise<void> {
  if (process.platform === 'win32') {
    return;
  }
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

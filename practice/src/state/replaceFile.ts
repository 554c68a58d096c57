import { rmSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

/** Windows refuses to replace or remove a file while another program, such as a virus scanner, has it open. */
const MAX_HELD_MS = 10_000;
const PAUSE_MS = 20;

const isHeld = (error: unknown): boolean =>
  process.platform === 'win32' &&
  error instanceof Error &&
  'code' in error &&
  ['EPERM', 'EACCES', 'EBUSY'].includes(String(error.code));

/** Writes a file so that a crash leaves either the old text or the new one. `isSynced`: a power failure too. */
export async function replaceFile(file: string, text: string, { isSynced = false } = {}): Promise<void> {
  const temporary = `${file}.new`;
  const handle = await open(temporary, 'w', 0o600);
  try {
    await handle.writeFile(text);
    if (isSynced) await handle.sync();
  } finally {
    await handle.close();
  }
  const end = performance.now() + MAX_HELD_MS;
  for (;;) {
    try {
      await rename(temporary, file);
      return;
    } catch (error) {
      if (!isHeld(error) || performance.now() > end) throw error;
      await sleep(PAUSE_MS);
    }
  }
}

/** For a file that may stay, because the next start of the practice cloud knows it for a leftover. */
export function removeUnlessHeld(file: string): void {
  try {
    rmSync(file, { force: true });
  } catch (error) {
    if (!isHeld(error)) throw error;
  }
}

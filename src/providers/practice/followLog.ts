import { createReadStream, unwatchFile, watchFile, type Stats } from 'node:fs';
import { text } from 'node:stream/consumers';
import type { Disposable, Log } from '../../core/ports/host';

const POLL_MS = 1_000;
const MAX_BYTES = 65_536;

/** Copies what the practice cloud adds to its log into the window's log, which is where the user looks. */
export function followLog(file: string, log: Log): Disposable {
  function copy(now: Stats, before: Stats): void {
    // Each start of the practice cloud empties the file.
    const start = now.size < before.size ? 0 : before.size;
    if (start === now.size) return;
    text(createReadStream(file, { start, end: Math.min(now.size, start + MAX_BYTES) - 1 })).then(
      (added) => log.warn(added.trimEnd()),
      (error: unknown) => log.error(`Could not read ${file}`, error),
    );
  }
  watchFile(file, { persistent: false, interval: POLL_MS }, copy);
  return { dispose: () => unwatchFile(file, copy) };
}

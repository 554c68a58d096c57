import { appendFile, mkdir, open, readdir } from 'node:fs/promises';
import path from 'node:path';
import { hasCode } from '../model/errors';
import { removeFile, writeFileAtomically } from '../steps/atomicFile';
import { parseLine, toLine, type Sample } from './sample';
import { thin } from './thin';

/** The oldest samples are dropped when the file would be larger. With five nodes it has less than 1 MB. */
export const MAX_FILE_BYTES = 3 * 1024 * 1024;
/** Enough for the last sample of nine nodes and many apps. */
const TAIL_BYTES = 64 * 1024;
const SUFFIX = '.history';
/** Clocks are often corrected by a few seconds. */
const TOLERANCE_MS = 60_000;

/** The samples of each cluster in `<folder>/<id>.history`, one JSON array a line, oldest first. */
export class HistoryFiles {
  constructor(readonly folder: string) {}

  fileOf(clusterId: string): string {
    return path.join(this.folder, `${clusterId}${SUFFIX}`);
  }

  /**
   * Lines that are incomplete or damaged are skipped, and so are samples later than `now`: the clock was set back. They stay in the file,
   * because the clock may be wrong now.
   */
  async read(clusterId: string, now: number): Promise<Sample[]> {
    return (await this.#readEnd(clusterId, MAX_FILE_BYTES)).filter(isPast(now));
  }

  async last(clusterId: string, now: number): Promise<Sample | undefined> {
    return (await this.#readEnd(clusterId, TAIL_BYTES)).findLast(isPast(now));
  }

  /** The line begins with a line feed, so that it is complete after one that was cut off. */
  async append(clusterId: string, sample: Sample): Promise<void> {
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    await appendFile(this.fileOf(clusterId), `\n${toLine(sample)}`, { mode: 0o600 });
  }

  async compact(clusterId: string, now: number): Promise<void> {
    const lines = thin(await this.#readEnd(clusterId, MAX_FILE_BYTES), now).map((sample) => `\n${toLine(sample)}`);
    let bytes = lines.reduce((sum, line) => sum + Buffer.byteLength(line), 0);
    let dropped = 0;
    while (bytes > MAX_FILE_BYTES * 0.9) bytes -= Buffer.byteLength(lines[dropped++] ?? '');
    await writeFileAtomically(this.fileOf(clusterId), lines.slice(dropped).join(''));
  }

  /** Deletes the files of clusters that no longer exist. */
  async removeOthers(existingIds: readonly string[]): Promise<void> {
    const names = await readdir(this.folder).catch((error: unknown) => {
      if (hasCode(error, 'ENOENT')) return [];
      throw error;
    });
    const kept = new Set(existingIds);
    const gone = names.filter((name) => name.includes(SUFFIX) && !kept.has(name.slice(0, name.indexOf(SUFFIX))));
    await Promise.all(gone.map((name) => removeFile(path.join(this.folder, name))));
  }

  async #readEnd(clusterId: string, maxBytes: number): Promise<Sample[]> {
    let text: string;
    try {
      text = await readEnd(this.fileOf(clusterId), maxBytes);
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return [];
      throw error;
    }
    const samples = text.split('\n').flatMap((line) => parseLine(line) ?? []);
    // A clock that was set back would otherwise mix the order.
    return samples.sort((a, b) => a.at - b.at);
  }
}

const isPast =
  (now: number) =>
  ({ at }: Sample): boolean =>
    at <= now + TOLERANCE_MS;

/** The end of a file, at most `maxBytes`. */
async function readEnd(file: string, maxBytes: number): Promise<string> {
  const handle = await open(file, 'r');
  try {
    const { size } = await handle.stat();
    const start = Math.max(0, size - maxBytes);
    const buffer = Buffer.alloc(size - start);
    const { bytesRead } = await handle.read(buffer, 0, buffer.length, start);
    return buffer.toString('utf8', 0, bytesRead);
  } finally {
    await handle.close();
  }
}

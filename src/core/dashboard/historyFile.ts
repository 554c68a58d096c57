import { appendFile, mkdir, open, readdir } from 'node:fs/promises';
import path from 'node:path';
import { hasCode } from '../model/errors';
import { MINUTE, HOUR, DAY } from '../model/measures';
import { removeFile, writeFileAtomically } from '../steps/atomicFile';
import { parseLine, toLine, mapValues, type Sample, type NodeSample } from './sample';

const MAX_AGE_MS = 30 * DAY;
/** Samples of at least this age are merged to one in each interval. */
const LEVELS = [
  { ageMs: 2 * DAY, intervalMs: 30 * MINUTE },
  { ageMs: 3 * HOUR, intervalMs: 5 * MINUTE },
] as const;

/**
 * Drops samples older than 30 days and merges old ones. A merged sample has the highest values. Samples with different `up` or
 * `down` are never merged, so that every outage keeps its beginning and its end.
 */
export function thin(samples: readonly Sample[], now: number): Sample[] {
  const kept: Sample[] = [];
  for (const sample of samples) {
    if (now - sample.at > MAX_AGE_MS) continue;
    const last = kept.at(-1);
    if (last !== undefined && isSameInterval(last, sample, now) && isContinuation(last, sample)) {
      kept[kept.length - 1] = merge(last, sample);
    } else {
      kept.push(sample);
    }
  }
  return kept;
}

function isSameInterval(a: Sample, b: Sample, now: number): boolean {
  const level = LEVELS.find(({ ageMs }) => now - b.at >= ageMs);
  return level !== undefined && Math.floor(a.at / level.intervalMs) === Math.floor(b.at / level.intervalMs);
}

/** Whether nothing is missing between two samples and the same routers and apps answered. */
const isContinuation = (a: Sample, b: Sample): boolean =>
  follows(a, b) && isSameList(a.up, b.up) && isSameList(a.down, b.down);

/** Whether `b` covers the time since `a`. */
const follows = (a: Sample, b: Sample): boolean => b.coversMs > 0 && b.at - b.coversMs <= a.at;

const isSameList = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((name, i) => name === b[i]);

function merge(a: Sample, b: Sample): Sample {
  const nodes = { ...a.nodes, ...mapValues(b.nodes, (node, name) => highest(a.nodes[name], node)) };
  return { ...b, coversMs: b.at - a.at + a.coversMs, nodes };
}

function highest(a: NodeSample | undefined, b: NodeSample): NodeSample {
  if (a === undefined) return b;
  const loads = [a.load, b.load].filter((load) => load !== undefined);
  return {
    ...b,
    memoryUsedMb: Math.max(a.memoryUsedMb, b.memoryUsedMb),
    swapUsedMb: Math.max(a.swapUsedMb, b.swapUsedMb),
    diskUsedMb: Math.max(a.diskUsedMb, b.diskUsedMb),
    ...(loads.length === 0 ? {} : { load: Math.max(...loads) }),
  };
}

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

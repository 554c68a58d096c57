/**
 * The kept log of an app on this node: text files that are named by the hour of their lines. The journal is no place for it, because it has
 * one size limit for all apps and the server's owner, and can't delete the lines of one app.
 */

import { appendFileSync, mkdirSync, readdirSync, rmSync, statfsSync, statSync } from 'node:fs';
import { LIMITS } from '../../protocol/rules';
import { HOUR, MB } from '../../core/model/measures';
import type { AppLogLine } from '../../core/model/apps/traffic';
import { STDERR_MARK } from '../../core/parse/searchLog';
import type { LogGaps } from './logGaps';

const FILE_BYTES = MB;
const FULL_DISK_NOTE = "[deis] A node's disk was nearly full, so lines may be missing here.";

export const hourOf = (timeOrFile: string): string => timeOrFile.slice(0, 13);
export const newestFirst = (names: readonly string[]): string[] =>
  names
    .filter((name) => name.endsWith('.log'))
    .sort()
    .reverse();

export const storedLine = ({ time, process, version, text, isStderr }: AppLogLine): string =>
  `${isStderr === true ? STDERR_MARK : ''}${time} ${process} v${version}: ${text.replaceAll(/[\0\n]/g, ' ')}\n`;

/** Deletes the oldest files that don't fit. */
export function trimLog(folder: string, maxBytes: number, gaps: LogGaps): void {
  let bytes = 0;
  for (const name of newestFirst(readdirSync(folder))) {
    const { size, mtimeMs } = statSync(`${folder}/${name}`);
    bytes += size;
    if (bytes <= maxBytes) continue;
    const since = Date.parse(`${hourOf(name)}:00Z`);
    if (since > 0) gaps.add({ cause: 'trimmed', since, until: Math.min(mtimeMs, since + HOUR) });
    rmSync(`${folder}/${name}`);
  }
}

/** It never continues a file from before a restart or a failure, whose last line may be incomplete. */
export class LogWriter {
  /** The current file of each hour. Processes are read at different speeds, so their hours can alternate. */
  readonly #files = new Map<string, { name: string; bytes: number }>();
  /** The time of the first line that a full disk has kept out. */
  #refusedAt: string | undefined;

  constructor(
    private readonly folder: string,
    private readonly maxBytes: () => number,
    private readonly gaps: LogGaps,
  ) {}

  append(lines: readonly AppLogLine[]): void {
    const [first] = lines;
    if (first === undefined) return;
    mkdirSync(this.folder, { recursive: true });
    const { bavail, bsize } = statfsSync(this.folder);
    if (bavail * bsize < LIMITS.diskReserveBytes) {
      this.#refusedAt ??= first.time;
      this.gaps.add({ cause: 'fullDisk', since: Date.parse(this.#refusedAt), until: Date.now() });
      throw new Error('The disk is nearly full, so no logs are kept.');
    }
    const notes = this.#refusedAt === undefined ? [] : [{ ...first, time: this.#refusedAt, text: FULL_DISK_NOTE }];
    this.#refusedAt = undefined;

    const texts = new Map<string, string>();
    for (const line of [...notes, ...lines])
      texts.set(hourOf(line.time), (texts.get(hourOf(line.time)) ?? '') + storedLine(line));
    for (const [hour, text] of texts) this.#write(hour, Buffer.from(text));
  }

  #write(hour: string, data: Buffer): void {
    const file = this.#files.get(hour) ?? { name: `${hour}.${Date.now()}.log`, bytes: 0 };
    this.#files.delete(hour);
    appendFileSync(`${this.folder}/${file.name}`, data);
    file.bytes += data.length;
    if (file.bytes < FILE_BYTES) this.#files.set(hour, file);
    else trimLog(this.folder, this.maxBytes() - FILE_BYTES, this.gaps);
    for (const unused of [...this.#files.keys()].slice(0, -10)) this.#files.delete(unused);
  }
}

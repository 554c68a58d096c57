/**
 * The kept log of an app on this node: text files that are named by the hour of their lines. The journal is no place for it, because it has
 * one size limit for all apps and the server's owner, and can't delete the lines of one app.
 */

import { appendFileSync, mkdirSync, readdirSync, rmSync, statfsSync, statSync } from 'node:fs';
import { LIMITS } from '../../protocol/rules';
import { listFolder } from '../system/files';
import { mustRun, type RunOptions } from '../system/program';
import { MB } from '../../core/model/measures';
import SEARCH_SCRIPT from './searchLog.sh';
import type { LogFilter, AppLogLine } from '../../core/model/traffic';
import { logTime } from '../../core/parse/appLog';

const FILE_BYTES = MB;
const FULL_DISK_NOTE = "[deis] A node's disk was nearly full, so lines may be missing here.";

const hourOf = (timeOrFile: string): string => timeOrFile.slice(0, 13);
const newestFirst = (names: readonly string[]): string[] =>
  names
    .filter((name) => name.endsWith('.log'))
    .sort()
    .reverse();

/** Deletes the oldest files that don't fit. */
export function trimLog(folder: string, maxBytes: number): void {
  let bytes = 0;
  for (const name of newestFirst(readdirSync(folder))) {
    bytes += statSync(`${folder}/${name}`).size;
    if (bytes > maxBytes) rmSync(`${folder}/${name}`);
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
  ) {}

  append(lines: readonly AppLogLine[]): void {
    const [first] = lines;
    if (first === undefined) return;
    mkdirSync(this.folder, { recursive: true });
    const { bavail, bsize } = statfsSync(this.folder);
    if (bavail * bsize < LIMITS.diskReserveBytes) {
      this.#refusedAt ??= first.time;
      throw new Error('The disk is nearly full, so no logs are kept.');
    }
    const notes = this.#refusedAt === undefined ? [] : [{ ...first, time: this.#refusedAt, text: FULL_DISK_NOTE }];
    this.#refusedAt = undefined;

    const texts = new Map<string, string>();
    for (const { time, process, version, text } of [...notes, ...lines]) {
      const line = `${time} ${process} v${version}: ${text.replaceAll(/[\0\n]/g, ' ')}\n`;
      texts.set(hourOf(time), (texts.get(hourOf(time)) ?? '') + line);
    }
    for (const [hour, text] of texts) this.#write(hour, Buffer.from(text));
  }

  #write(hour: string, data: Buffer): void {
    const file = this.#files.get(hour) ?? { name: `${hour}.${Date.now()}.log`, bytes: 0 };
    this.#files.delete(hour);
    appendFileSync(`${this.folder}/${file.name}`, data);
    file.bytes += data.length;
    if (file.bytes < FILE_BYTES) this.#files.set(hour, file);
    else trimLog(this.folder, this.maxBytes() - FILE_BYTES);
    for (const unused of [...this.#files.keys()].slice(0, -10)) this.#files.delete(unused);
  }
}

/** Passes on the matching lines, newest first. One more than was asked for shows that there are more. */
export async function searchLogFiles(
  folder: string,
  filter: LogFilter,
  options: Pick<RunOptions, 'signal' | 'onData'>,
): Promise<void> {
  const since = logTime(filter.since);
  const until = logTime(filter.until);
  const names = newestFirst(await listFolder(folder)).filter(
    (name) => hourOf(name) >= hourOf(since) && hourOf(name) <= hourOf(until),
  );
  const env = {
    TEXT: filter.text,
    SINCE: since,
    UNTIL: until,
    MAX_LINES: `${filter.lines + 1}`,
    // grep is several times as fast without Unicode's cases.
    LC_ALL: /^[ -~]*$/.test(filter.text) ? 'C' : 'C.UTF-8',
  };
  await mustRun(['nice', 'sh', '-c', SEARCH_SCRIPT], {
    ...options,
    env,
    stdin: names.map((name) => `${folder}/${name}\0`),
  });
}

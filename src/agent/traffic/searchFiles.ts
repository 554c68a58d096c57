/** Searches the kept log of an app on this node, and says how the result travels to the node that has asked. */

import { setImmediate } from 'node:timers/promises';
import * as v from 'valibot';
import { countMatches, type FoundLine, type LogFilter, type LogGap } from '../../core/model/apps/traffic';
import { logTime, parseLogLine } from '../../core/parse/appLog';
import { searchLog } from '../../core/parse/searchLog';
import { Gaps } from '../../protocol/traffic';
import { listFolder, readIfPresent } from '../system/files';
import { hourOf, newestFirst, storedLine } from './logFiles';
import type { LogGaps } from './logGaps';

/** So much of the neighbouring files is read with a file, because a stack trace may continue there. */
const EDGE = 64_000;
/** An agent of version 5 skips the lines that begin with these. */
const MARK = { gaps: '#', brought: '+' } as const;

/** The matches of the period, newest first, each with the lines that it brings. Only three files are in memory at a time. */
async function* findInFiles(folder: string, filter: LogFilter, signal: AbortSignal): AsyncGenerator<FoundLine[]> {
  const since = logTime(filter.since);
  const until = logTime(filter.until);
  const isInPeriod = (timeOrLine: string): boolean => timeOrLine >= since && timeOrLine < until;
  const names = newestFirst(await listFolder(folder)).filter(
    (name) => hourOf(name) >= hourOf(since) && hourOf(name) <= hourOf(until),
  );
  const read = async (name?: string) => (name && (await readIfPresent(`${folder}/${name}`))) ?? '';
  let after = '';
  let log = await read(names[0]);
  for (const index of names.keys()) {
    // The agent's other work goes on between two files.
    await setImmediate(undefined, { signal });
    const older = await read(names[index + 1]);
    const before = older.length > EDGE ? older.slice(older.indexOf('\n', older.length - EDGE)) : older;
    for (const found of searchLog({ before, log, after }, filter.text, isInPeriod))
      yield found.filter(({ time }) => isInPeriod(time));
    after = log.slice(0, log.lastIndexOf('\n', EDGE) + 1);
    log = older;
  }
}

const encode = (line: FoundLine): string =>
  (line.broughtBy === undefined ? '' : `${MARK.brought}${line.broughtBy} `) + storedLine(line);

/** The text of the reply, newest line first. One match more than was asked for shows that there are more. */
export async function* answerSearch(
  { folder, gaps }: { readonly folder: string; readonly gaps: LogGaps },
  filter: LogFilter,
  signal: AbortSignal,
): AsyncGenerator<string> {
  yield `${MARK.gaps}${JSON.stringify(gaps.within(filter))}\n`;
  let matches = 0;
  for await (const found of findInFiles(folder, filter, signal)) {
    signal.throwIfAborted();
    yield found.map(encode).reverse().join('');
    matches += countMatches(found);
    if (matches > filter.lines) return;
  }
}

/** Reads one line of such a reply. */
export function parseAnswer(text: string): { gaps?: LogGap[]; line?: FoundLine | undefined } {
  if (text.startsWith(MARK.gaps)) return { gaps: v.parse(Gaps, JSON.parse(text.slice(1))) };
  if (!text.startsWith(MARK.brought)) return { line: parseLogLine(text) };
  const space = text.indexOf(' ');
  const line = parseLogLine(text.slice(space + 1));
  return { line: line && { ...line, broughtBy: text.slice(1, space) } };
}

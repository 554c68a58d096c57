/** Finds a text in a log as its document shows it: without colours, and with times in whole seconds. */
import { SECOND } from '../model/measures';
import type { AppLogLine, FoundLine } from '../model/apps/traffic';
import { formatLogLine, parseLogLine } from './appLog';
import { withoutControls } from './printable';
import { continues, isFrame } from './stackTrace';

/** A trace ends so many lines from its match, and at a longer pause. */
const TRACE = { lines: 200, pauseMs: 2 * SECOND } as const;
/** How many lines of other processes or streams may lie between two of its lines. */
const MAX_BETWEEN = 1_000;

/** Begins a kept line from stderr. Lines that agents before version 7 have stored lack it, and so do the results of a search. */
export const STDERR_MARK = '!';
const isStderr = (line = ''): boolean => line.startsWith(STDERR_MARK);
const withoutMark = (line = ''): string => (isStderr(line) ? line.slice(STDERR_MARK.length) : line);

/** The lower case of a sigma depends on its place in the word. */
const foldCase = (text: string): string => text.toLowerCase().replaceAll('ς', 'σ');

export const isMatch = (line: AppLogLine, text: string): boolean =>
  foldCase(withoutControls(formatLogLine(line))).includes(foldCase(text));

interface Place {
  readonly index: number;
  readonly line: AppLogLine;
  readonly shown: string;
}

function placeAt(lines: readonly string[], index: number): Place | undefined {
  const line = parseLogLine(withoutMark(lines[index]));
  return line && { index, line, shown: withoutControls(line.text) };
}

/** The nearest line of the same process and stream that is not empty. */
function neighbourOf(lines: readonly string[], { index, line }: Place, step: 1 | -1): Place | undefined {
  const source = ` ${line.process} v${line.version}: `;
  for (let at = index + step; at >= 0 && at < lines.length && Math.abs(at - index) <= MAX_BETWEEN; at += step) {
    const text = lines[at] ?? '';
    if (isStderr(text) !== isStderr(lines[index])) continue;
    const other = text.startsWith(source, text.indexOf(' ')) ? placeAt(lines, at) : undefined;
    if (other === undefined || other.shown.trim() === '') continue;
    return Math.abs(Date.parse(other.line.time) - Date.parse(line.time)) <= TRACE.pauseMs ? other : undefined;
  }
  return undefined;
}

/** The lines before or after `start` that belong to it, nearest first. */
function follow(lines: readonly string[], start: Place, step: 1 | -1): Place[] {
  const found: Place[] = [];
  for (let place = start; found.length < TRACE.lines;) {
    const next = neighbourOf(lines, place, step);
    if (next === undefined) break;
    if (!(step === 1 ? continues(place.shown, next.shown) : continues(next.shown, place.shown))) break;
    found.push(next);
    place = next;
  }
  return found;
}

/** A match brings its whole stack trace. Other indented lines come only with the line that they follow. */
function selectLines(entry: readonly Place[], text: string): FoundLine[] {
  const matches = entry.filter(({ line }) => isMatch(line, text));
  const isWhole = matches[0] === entry[0] || entry.some(({ shown }) => isFrame(shown));
  const broughtBy = matches.at(-1)?.line.time;
  return (isWhole ? entry : matches).map((each) => (matches.includes(each) ? each.line : { ...each.line, broughtBy }));
}

/** Lines in the form of `parseLogLine`. A trace may reach into `before` and `after`, which are not searched. */
interface LogPart {
  readonly log: string;
  readonly before?: string;
  readonly after?: string;
}

/** Gives each match with the lines that it brings. The newest match comes first, but its own lines are in the order of the log. */
export function* searchLog(
  { log, before = '', after = '' }: LogPart,
  text: string,
  isInPeriod: (line: string) => boolean = () => true,
): Generator<FoundLine[]> {
  // Parsing takes most of the time, so this test comes first. A stored time has decimals before its Z.
  const pieces = foldCase(text).split(/(?<=\d)(?=z)/);
  const mayMatch = (folded: string): boolean => pieces.every((piece) => folded.includes(piece));
  const folded = foldCase(withoutControls(log));
  if (!mayMatch(folded)) return;

  const foldedLines = folded.split('\n');
  const earlier = before.split('\n');
  const lines = earlier.concat(log.split('\n'), after.split('\n'));
  const seen = new Set<number>();
  for (let own = foldedLines.length - 1; own >= 0; own--) {
    const index = earlier.length + own;
    if (!mayMatch(foldedLines[own] ?? '') || seen.has(index) || !isInPeriod(withoutMark(lines[index]))) continue;
    const place = placeAt(lines, index);
    if (place === undefined || !isMatch(place.line, text)) continue;
    const whole = text === '' ? [place] : [...follow(lines, place, -1).reverse(), place, ...follow(lines, place, 1)];
    const entry = whole.filter((each) => !seen.has(each.index));
    for (const each of entry) seen.add(each.index);
    yield selectLines(entry, text);
  }
}

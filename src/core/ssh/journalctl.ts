import { Redactor } from '../hiding/redact';
import { splitLines } from '../parse/lines';
import { excerpt } from '../parse/reply';
import type { NodeConnection } from '../ports/nodeConnection';

/** The arguments that print the last lines of a unit's log: with time and source (`short`), or the messages alone (`cat`). */
const journalctl = (unit: string, lines: number, format: 'short' | 'cat' = 'short'): string[] => [
  'journalctl',
  '-u',
  unit,
  '-n',
  String(lines),
  '-o',
  format,
  '--all',
  '--no-pager',
];

export const followJournal = (...args: Parameters<typeof journalctl>): string[] => [...journalctl(...args), '-f'];

/** `Jun 10 12:00:00 deis-1 sh[123]: message`, the default format of journalctl: 16 characters of time, then the host. */
const TIME = /^\w{3} [ \d]\d \d\d:\d\d:\d\d /;

function parseLine(line: string): { source: string; text: string } {
  const [, source = '', text] = TIME.test(line) ? (/^\S+ ([^:[]+)[^:]*: ?(.*)$/.exec(line.slice(16)) ?? []) : [];
  return { source, text: text ?? line };
}

/**
 * The last lines that a unit itself wrote to its journal, without duplicates. systemd's own lines, such as "Failed to start",
 * do not name the cause, so they are used only if there are no others.
 */
export function lastLogLines(journal: string, count: number): string[] {
  const lines = splitLines(journal)
    .filter((line) => !line.startsWith('-- '))
    .map(parseLine)
    .filter(({ text }) => text !== '');
  const own = lines.filter(({ source }) => source !== 'systemd');
  const texts = (own.length > 0 ? own : lines).map(({ text }) => text);
  return texts.filter((text, i) => texts.lastIndexOf(text) === i).slice(-count);
}

/** Enough to include the reason of the failure when systemd has restarted the unit many times. */
const MAX_LINES = 60;

/** A unit may log a discovery URL or a key: neither may reach the journal or the screen. */
const redactor = new Redactor();

/** The end of an error message: ` Last log lines: …`, or nothing. */
export const describeLog = (lines: readonly string[]): string =>
  lines.length === 0 ? '' : ` Last log lines: ${lines.join(' | ')}.`;

/** The last log lines of a unit, for an error message. Empty when they can't be read. */
export async function lastJournalLines(node: NodeConnection, unit: string, count = 3): Promise<string[]> {
  try {
    const { stdout } = await node.exec(journalctl(unit, MAX_LINES), { timeoutMs: 10_000 });
    return lastLogLines(stdout, count).map((line) => excerpt(redactor.redact(line), 200));
  } catch {
    return []; // The log is optional detail of another error.
  }
}

/** The form in which a platform can hand an app's log to core, so that core knows the process and the release of each line. */
import type { AppLogLine } from '../model/apps/traffic';
import { SECOND } from '../model/measures';

const FAILED_ATTEMPT = '(failed attempt) ';

export const formatLogLine = ({ time, process, version, text, isOfFailedAttempt }: AppLogLine): string =>
  `${time.slice(0, 19)}Z ${process} v${version}: ${isOfFailedAttempt === true ? FAILED_ATTEMPT : ''}${text}`;

/** A change that has failed had the same number as the next release. The clocks of two nodes may differ a little. */
export const markFailedAttempt = <Line extends AppLogLine>(
  line: Line,
  releases: readonly { readonly version: number; readonly createdAt: number }[] = [],
): Line =>
  releases.some(({ version, createdAt }) => version === line.version && Date.parse(line.time) + SECOND < createdAt)
    ? { ...line, isOfFailedAttempt: true }
    : line;

/** Undefined for a line in any other form. The time may have decimals. */
export function parseLogLine(line: string): AppLogLine | undefined {
  const [, time, process = '', version, text = ''] = /^([\d:T-]{19}[.\d]*Z) (\S+) v(\d+): (.*)$/s.exec(line) ?? [];
  if (time === undefined) return undefined;
  const source = { time, process, version: Number(version) };
  return text.startsWith(FAILED_ATTEMPT)
    ? { ...source, text: text.slice(FAILED_ATTEMPT.length), isOfFailedAttempt: true }
    : { ...source, text };
}

export const parseLog = (log: string): AppLogLine[] => log.split('\n').flatMap((line) => parseLogLine(line) ?? []);

/** The last `count` lines by time. Lines of the same time keep their order. */
export const lastByTime = (lines: AppLogLine[], count: number): AppLogLine[] =>
  lines.sort((a, b) => Number(a.time > b.time) - Number(a.time < b.time)).slice(Math.max(0, lines.length - count));

/** With nine decimals, as Docker writes it. */
export const logTime = (at: number): string => new Date(at).toISOString().replace('Z', '000000Z');

/** The next nanosecond. Lines keep their order by it, and equal lines of the same time would be taken for one. */
export function justAfter(time: string): string {
  const nanoseconds = Number(time.slice(23, 29)) + 1;
  return nanoseconds < 1e6
    ? `${time.slice(0, 23)}${`${nanoseconds}`.padStart(6, '0')}Z`
    : logTime(Date.parse(time) + 1);
}

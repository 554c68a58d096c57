/** The form in which a platform can hand an app's log to core, so that core knows the process and the release of each line. */
import type { AppLogLine } from '../model/apps/traffic';

export const formatLogLine = ({ time, process, version, text }: AppLogLine): string =>
  `${time.slice(0, 19)}Z ${process} v${version}: ${text}`;

/** Undefined for a line in any other form. The time may have decimals. */
export function parseLogLine(line: string): AppLogLine | undefined {
  const [, time, process = '', version, text = ''] = /^([\d:T-]{19}[.\d]*Z) (\S+) v(\d+): (.*)$/s.exec(line) ?? [];
  return time === undefined ? undefined : { time, process, version: Number(version), text };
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

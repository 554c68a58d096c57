/** The form in which a platform can hand an app's log to core, so that core knows the process and the release of each line. */

export interface AppLogLine {
  /** `2026-01-02T03:04:05Z` */
  readonly time: string;
  readonly process: string;
  /** The release that has printed it. */
  readonly version: number;
  readonly text: string;
}

export const formatLogLine = ({ time, process, version, text }: AppLogLine): string =>
  `${time.slice(0, 19)}Z ${process} v${version}: ${text}`;

/** Lines in any other form are left out. */
export const parseLog = (log: string): AppLogLine[] =>
  log.split('\n').flatMap((line) => {
    const [, time, process = '', version, text = ''] = /^([\d:T-]{19}Z) (\S+) v(\d+): (.*)$/s.exec(line) ?? [];
    return time === undefined ? [] : { time, process, version: Number(version), text };
  });

/** Merges the lines that the nodes have found. This computer does that, because it has more memory than a node. */
import { DAY } from '../../../core/model/measures';
import {
  TRAFFIC_KEPT_MS,
  type FoundLine,
  type FoundLines,
  type LogFilter,
  type LogGap,
} from '../../../core/model/apps/traffic';
import { lastByTime } from '../../../core/parse/appLog';
import type { Run } from '../../../core/ports/step';
import type { Result } from '../../../protocol';
import { streamCluster } from '../client';

/** The nodes delete whole days. */
const expiredGap = (): LogGap => ({
  cause: 'expired',
  since: 0,
  until: Math.floor((Date.now() - TRAFFIC_KEPT_MS) / DAY) * DAY,
});

/** `sent` has each node's newest line first. */
export function mergeFound(
  sent: readonly FoundLine[],
  { missingNodes, truncatedAt = '', gaps = [] }: Result<'searchLogs'>,
  filter: LogFilter,
): FoundLines {
  // An agent that restarts stores its last lines again, with the same nanosecond.
  const found = [
    ...new Map(sent.map((line) => [`${line.time} ${line.process} ${line.text}`, line])).values(),
  ].reverse();
  const complete = found.filter(({ time, broughtBy }) => broughtBy === undefined && time >= truncatedAt);
  const isTruncated = truncatedAt !== '' || complete.length > filter.lines;
  const matches = new Set(lastByTime(complete, filter.lines));
  const times = new Set<string | undefined>([...matches].map(({ time }) => time));
  return {
    lines: lastByTime(
      found.filter((line) => matches.has(line) || times.has(line.broughtBy)),
      Infinity,
    ),
    isTruncated,
    missingNodes,
    gaps: [expiredGap(), ...gaps]
      .map(({ cause, since, until }) => ({
        cause,
        since: Math.max(since, filter.since),
        until: Math.min(until, filter.until),
      }))
      .filter(({ since, until }) => since < until),
  };
}

export async function searchLogs(run: Run, app: string, filter: LogFilter): Promise<FoundLines> {
  const sent: FoundLine[] = [];
  const result = await streamCluster(
    run,
    'searchLogs',
    { app, ...filter },
    {
      onEvent(event) {
        if (event.event === 'log') sent.push(event);
      },
    },
  );
  return mergeFound(sent, result, filter);
}

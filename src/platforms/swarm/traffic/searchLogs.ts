/** Merges the lines that the nodes have found. This computer does that, because it has more memory than a node. */
import type { LogFilter, FoundLines, AppLogLine } from '../../../core/model/traffic';
import { lastByTime } from '../../../core/parse/appLog';
import type { Run } from '../../../core/ports/step';
import { streamCluster } from '../client';

export async function searchLogs(run: Run, app: string, filter: LogFilter): Promise<FoundLines> {
  // An agent that restarts stores its last lines again, with the same nanosecond.
  const found = new Map<string, AppLogLine>();
  const { missingNodes, truncatedAt = '' } = await streamCluster(
    run,
    'searchLogs',
    { app, ...filter },
    {
      onEvent(event) {
        if (event.event === 'log') found.set(`${event.time} ${event.process} ${event.text}`, event);
      },
    },
  );
  // Each node has sent its newest line first.
  const complete = [...found.values()].reverse().filter(({ time }) => time >= truncatedAt);
  const isTruncated = truncatedAt !== '' || complete.length > filter.lines;
  return { lines: lastByTime(complete, filter.lines), isTruncated, missingNodes };
}

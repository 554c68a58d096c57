/** What API callers and coding agents may ask about the last days of an app. */

import { MINUTE } from '../../core/model/measures';
import type { FoundApp } from '../calls/findApp';
import { refuse } from '../../core/model/apps/appRules';
import { invalidInput } from '../../core/model/errors';
import type { OperationContext } from '../../core/model/cluster/requests';
import { type LogFilter, TRAFFIC_KEPT_MS, searchTextProblem, type LogPeriod } from '../../core/model/apps/traffic';
import { parseLogTime } from '../../core/parse/logTime';
import type { Arguments } from '../arguments';

export const FILTER_ARGUMENTS = ['since', 'until', 'text'];

/** It ends a little later than now, because a node's clock may be ahead. */
export const lastPeriod = (ms: number) => ({ since: Date.now() - ms, until: Date.now() + 5 * MINUTE });

export function readLogFilter(args: Arguments, lines: number): LogFilter {
  const readTime = (name: 'since' | 'until'): number => {
    const time = args.has(name) ? parseLogTime(args.string(name)) : lastPeriod(TRAFFIC_KEPT_MS)[name];
    if (time === undefined) throw invalidInput(`"${name}" must be a time such as 2026-03-14T02:10:00Z.`);
    return time;
  };
  const filter = {
    since: readTime('since'),
    until: readTime('until'),
    text: args.has('text') ? args.string('text') : '',
    lines,
  };
  refuse(searchTextProblem(filter.text));
  if (filter.since >= filter.until)
    throw invalidInput('"since" must be before "until". Without them, the period is the last 7 days.');
  return filter;
}

/** The minutes of the period in which the app has had requests. */
export async function readMinutes({ core, cluster, app }: FoundApp, period: LogPeriod, context: OperationContext) {
  const kept = lastPeriod(TRAFFIC_KEPT_MS);
  const from = Math.floor(Math.max(period.since, kept.since) / MINUTE) * MINUTE;
  const count = Math.ceil((Math.min(period.until, kept.until) - from) / MINUTE);
  if (count < 1) return [];
  const { apps } = await core.ask(cluster.id, 'traffic', 'traffic', { app, from, stepMinutes: 1, count }, context);
  return apps
    .flatMap(({ requests, failed, totalMs }) =>
      requests.map((all, step) => ({
        time: new Date(from + step * MINUTE).toISOString(),
        requests: all,
        failed: failed[step] ?? 0,
        meanMs: Math.round((totalMs[step] ?? 0) / all),
      })),
    )
    .filter(({ requests }) => requests > 0);
}

import type { Incident } from './index';

const RECENT_MS = 5 * 60_000;

/** The times at which processes of a type have crashed or failed their health check in the last five minutes. */
export const recentEnds = (incidents: readonly Incident[], app: string, type: string, time: number): number[] =>
  incidents
    .filter(
      (each) =>
        each.app === app &&
        each.type === type &&
        !['processor', 'lostFolder'].includes(each.kind) &&
        time - each.at < RECENT_MS,
    )
    .map(({ at }) => at);

import type { Clock } from '../ports/clock';
import type { UserTime } from './pollInterval';

/** Gives a node `ms` real milliseconds to answer. Time in which its provider could not run does not count. */
export const waitForAnswer = (clock: Clock, time: UserTime, ms: number, signal: AbortSignal): Promise<void> =>
  clock.waitForAnswer?.(ms, signal) ?? time.sleep(ms, signal);

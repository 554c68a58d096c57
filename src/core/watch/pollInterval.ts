import type { Clock } from '../ports/host';

/** This computer's time, which controls how often clusters are checked. The provider's clock may run faster. */
export interface UserTime {
  now(): number;
  /** Resolves early, without an error, when aborted. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
}

export const realTime: UserTime = {
  now: () => Date.now(),
  sleep: (ms, signal) =>
    new Promise((resolve) => {
      if (signal.aborted) {
        resolve();
        return;
      }
      const finish = (): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', finish);
        resolve();
      };
      const timer = setTimeout(finish, ms);
      signal.addEventListener('abort', finish, { once: true });
    }),
};

/** Gives a node `ms` real milliseconds to answer. Time in which its provider could not run does not count. */
export const waitForAnswer = (clock: Clock, time: UserTime, ms: number, signal: AbortSignal): Promise<void> =>
  clock.waitForAnswer?.(ms, signal) ?? time.sleep(ms, signal);

const MIN_INTERVAL_MS = 1_000;
const MAX_INTERVAL_MS = 15_000;
const GROWTH = 1.5;
/** Slow nodes are busy: checks take at most a third of the time. */
const PAUSE_FACTOR = 2;

const MAX_JITTER_MS = 10_000;

/** A check every 15 s could always miss a unit that crashes every 30 s. So every third pause is shortened by an irregular amount. */
const jitterOf = (check: number): number =>
  check % 3 === 0 ? Math.round(((check ** 2 * Math.SQRT2) % 1) * MAX_JITTER_MS) : 0;

export interface CheckResult {
  readonly hasChanged: boolean;
  /** A node is being created or is booting, so a change is expected soon. */
  readonly isExpecting: boolean;
  /** How long the slowest node took to answer. */
  readonly tookMs: number;
}

/** Polls often while the cluster changes and less and less often while it does not. */
export function createPollInterval(): { next(result: CheckResult): number } {
  let interval = MIN_INTERVAL_MS;
  let quietChecks = 0;
  return {
    next({ hasChanged, isExpecting, tookMs }) {
      interval = hasChanged || isExpecting ? MIN_INTERVAL_MS : Math.min(MAX_INTERVAL_MS, interval * GROWTH);
      const jitterMs = interval === MAX_INTERVAL_MS ? jitterOf(++quietChecks) : 0;
      return Math.min(MAX_INTERVAL_MS, Math.max(interval - jitterMs, tookMs * PAUSE_FACTOR));
    },
  };
}

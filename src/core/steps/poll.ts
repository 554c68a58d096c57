import { ClusterError, type StepRemedy } from '../model/errors';
import { timeLimit } from '../model/timeLimit';
import type { Clock } from '../ports/host';
import type { Run } from '../ports/step';
import { isTransient } from './retry';
import { Stopwatch } from './stopwatch';

export interface PollOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Provider milliseconds. */
  readonly timeoutMs: number;
  readonly firstWaitMs?: number;
  readonly maxWaitMs?: number;
  /** How long the pauses stay at or below `maxWaitMs`. The default is one minute. */
  readonly frequentForMs?: number;
  /** Rejects with the last transient error when there was no answer for this long. Absent: waits until the time is up. */
  readonly maxSilenceMs?: number;
  /**
   * The error when time is up: what failed and what to do. Undefined: the condition has been met meanwhile, so
   * continue.
   */
  readonly onTimeout: (lastError: unknown) => TimedOut | Promise<TimedOut>;
}

type TimedOut = { readonly message: string; readonly remedy?: StepRemedy } | undefined;

/** A scheduler may not answer for more than a minute after quorum returns; a reboot takes two. */
export const SILENCE_MS = 5 * 60_000;
/** After this time, longer pauses save requests of the API's rate limit. */
const FREQUENT_MS = 60_000;
const LONG_WAIT_MS = 5_000;

/** For the minutes in which machines boot and a user watches: changes are seen within a second. */
export const WHILE_BOOTING = { firstWaitMs: 500, maxWaitMs: 1_000, frequentForMs: 4 * 60_000 };

/**
 * Calls `probe` with growing pauses until it returns a value. Transient errors, such as a node that does not answer
 * yet, are ignored until the time is up. Other errors reject at once.
 */
export async function waitUntil<T>(probe: () => Promise<T | undefined>, options: PollOptions): Promise<T> {
  const { clock, signal, timeoutMs, firstWaitMs = 200, maxWaitMs = 2_000, frequentForMs = FREQUENT_MS } = options;
  const stopwatch = new Stopwatch(clock);
  const silence = new Stopwatch(clock);
  let waitMs = firstWaitMs;
  let lastError: unknown;
  for (;;) {
    signal.throwIfAborted();
    try {
      const answer = await probe();
      if (answer !== undefined) {
        return answer;
      }
      lastError = undefined;
      silence.reset();
    } catch (error) {
      signal.throwIfAborted();
      if (!isTransient(error) || silence.elapsedMs > (options.maxSilenceMs ?? Infinity)) {
        throw error;
      }
      lastError = error;
    }
    const { elapsedMs } = stopwatch;
    if (elapsedMs >= timeoutMs) {
      const failure = await options.onTimeout(lastError);
      if (failure !== undefined) {
        const { message, remedy = 'tryAgain' } = failure;
        throw new ClusterError(message, { code: 'timedOut', remedy, cause: lastError });
      }
    }
    await clock.sleep(waitMs, signal);
    waitMs = elapsedMs > frequentForMs ? LONG_WAIT_MS : Math.min(maxWaitMs, waitMs * 1.5);
  }
}

interface Wait extends Omit<PollOptions, 'clock' | 'signal' | 'onTimeout'> {
  /** When time is up: what failed and what to do. */
  readonly message: string | ((lastError: unknown) => string | Promise<string>);
  readonly remedy?: StepRemedy;
}

/** `waitUntil` for a step that waits for a value. */
export function waitForValue<T>(run: Run, probe: () => Promise<T | undefined>, wait: Wait): Promise<T> {
  const { message, remedy = 'tryAgain', ...limits } = wait;
  const onTimeout = async (error: unknown) => ({
    message: typeof message === 'string' ? message : await message(error),
    remedy,
  });
  return waitUntil(probe, { clock: run.provider.clock, signal: run.signal, onTimeout, ...limits });
}

/** The same for a condition. */
export async function waitFor(run: Run, holds: () => Promise<boolean>, wait: Wait): Promise<void> {
  await waitForValue(run, async () => (await holds()) || undefined, wait);
}

interface NoneOptions<T> extends Omit<PollOptions, 'clock' | 'signal' | 'onTimeout'> {
  /** `left` is the last answer of `find`. It is empty if there has been none. */
  onTimeout(left: readonly T[], lastError: unknown): ReturnType<PollOptions['onTimeout']>;
}

/** Waits until `find` finds nothing, such as nodes that are not ready yet. */
export async function waitForNone<T>(
  run: Run,
  find: () => Promise<readonly T[]>,
  options: NoneOptions<T>,
): Promise<void> {
  let left: readonly T[] = [];
  await waitUntil(async () => ((left = await find()).length === 0 ? true : undefined), {
    ...options,
    clock: run.provider.clock,
    signal: run.signal,
    onTimeout: (error) => options.onTimeout(left, error),
  });
}

/** Aborts after `ms` real milliseconds. Time in which the computer was too busy for a simulated provider does not count. */
export const answerTimeout = (clock: Clock, ms: number): AbortSignal => clock.timeout?.(ms) ?? timeLimit(ms);

/** The provider's time, asked for again where the clock can only estimate it. */
export async function readExactTime(clock: Clock, signal: AbortSignal): Promise<number> {
  await clock.resync?.(signal);
  return clock.now();
}

import type { Clock, Deadline } from '../../core/ports/host';
import { abortReason, allowManyListeners } from './abort';

/** setTimeout fires at once for longer times. */
const MAX_TIMER_MS = 2_147_483_647;

export interface Timer {
  cancel(): void;
}

/** What differs between clocks. `ms` is time of the clock. */
export interface Timers {
  now(): number;
  startSleep(ms: number, run: () => void): Timer;
  startDeadline(ms: number, run: () => void): Timer;
}

/**
 * Real time. Waits and deadlines use the monotonic clock, so changing the computer's time does not affect them. `now()`
 * follows the computer's time.
 */
export function createClock(): Clock {
  return clockOf({ now: () => Date.now(), startSleep: startTimer, startDeadline: startTimer });
}

export function clockOf(timers: Timers): Clock {
  return {
    now: () => timers.now(),
    sleep: async (ms, signal) => await sleep(timers, ms, signal),
    deadline: (ms, signal) => startDeadline(timers, ms, signal),
  };
}

function sleep(timers: Timers, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const timer = timers.startSleep(ms, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    const onAbort = (): void => {
      timer.cancel();
      reject(abortReason(signal));
    };
    allowManyListeners(signal);
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

function startDeadline(timers: Timers, ms: number, signal?: AbortSignal): Deadline {
  const controller = new AbortController();
  let hasPassed = false;
  const timer = timers.startDeadline(ms, () => {
    hasPassed = true;
    controller.abort(new DOMException('The deadline has passed.', 'TimeoutError'));
  });
  const onAbort = (): void => {
    timer.cancel();
    controller.abort(signal?.reason);
  };
  if (signal?.aborted === true) {
    onAbort();
  }
  allowManyListeners(signal);
  signal?.addEventListener('abort', onAbort, { once: true });
  return {
    signal: controller.signal,
    get hasPassed() {
      return hasPassed;
    },
    dispose() {
      timer.cancel();
      signal?.removeEventListener('abort', onAbort);
    },
  };
}

/** Supports more than the 24.8 days of a single timer. `Infinity` never ends. */
function startTimer(ms: number, run: () => void): Timer {
  if (ms === Infinity) {
    return { cancel: () => undefined };
  }
  let timer: NodeJS.Timeout;
  const arm = (left: number): void => {
    const step = Math.min(left, MAX_TIMER_MS);
    timer = setTimeout(() => (left > step ? arm(left - step) : run()), step);
  };
  arm(Math.max(0, ms));
  return { cancel: () => clearTimeout(timer) };
}

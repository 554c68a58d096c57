import type { PracticeTime } from '../../../practice/src/protocol';
import type { Clock } from '../../core/ports/host';
import type { Speed } from '../../core/ports/provider';
import { clockOf, type Timer } from '../../adapters/net/clock';
import { TimeEstimate } from './timeEstimate';

/**
 * Minimum deadline of a network call, in real milliseconds, however fast the provider's time runs. Only time in which the
 * provider could answer counts.
 */
const MIN_DEADLINE_MS = 4_000;
/** At speed `max` the provider's time jumps to the next event, so waits are only this long. */
const WAIT_AT_MAX_SPEED_MS = 20;
/** The provider's time may run slower or faster than estimated, so timers are checked again after this time. */
const CHECK_MS = 1_000;

/** The time of a provider that runs faster than real time, such as a practice cloud. */
export interface ScaledClock extends Clock {
  readonly speed: Speed;
  waitForAnswer(ms: number, signal: AbortSignal): Promise<void>;
  timeout(ms: number): AbortSignal;
  isHung(): boolean;
  /** For how many real milliseconds after a beat the provider may keep its speed. */
  readonly leadMs: number;
  /** Sets speed and time. The time may be an earlier one: it stands still while the provider's process is stopped. */
  sync(announced: PracticeTime): void;
  /** Applies what a running provider announces. `now()` never goes back. Undefined: it has ended. */
  follow(announced: PracticeTime | undefined): void;
}

export function createScaledClock(monotonicMs: () => number = () => performance.now()): ScaledClock {
  const estimate = new TimeEstimate(monotonicMs);
  const running = new Set<() => void>();
  let pulse: NodeJS.Timeout | undefined;
  const noteAwake = (): void => {
    estimate.noteAwake();
    pulse = setTimeout(noteAwake, CHECK_MS).unref();
  };

  /** Runs when no real milliseconds are left. How many there are is asked again after each announcement. */
  const start = (msLeft: () => number, run: () => void, keepsAlive = true): Timer => {
    let timer: NodeJS.Timeout | undefined;
    const wait = (): void => {
      clearTimeout(timer);
      timer = setTimeout(check, Math.ceil(Math.min(msLeft(), CHECK_MS)));
      if (!keepsAlive) timer.unref();
    };
    const cancel = (): void => {
      clearTimeout(timer);
      running.delete(wait);
    };
    const check = (): void => {
      if (msLeft() > 0) {
        wait();
        return;
      }
      cancel();
      run();
    };
    running.add(wait);
    wait();
    return { cancel };
  };
  const startSleep = (ms: number, run: () => void): Timer => {
    const end = monotonicMs() + Math.min(ms, WAIT_AT_MAX_SPEED_MS);
    const until = estimate.after(ms);
    return start(() => (estimate.speed === 'max' ? end - monotonicMs() : until()), run);
  };
  const startDeadline = (ms: number, run: () => void): Timer => {
    if (ms === Infinity) return { cancel: () => undefined };
    const earliest = estimate.afterAnswerTime(MIN_DEADLINE_MS);
    const until = estimate.after(ms);
    return start(() => Math.max(earliest(), estimate.speed === 'max' ? 0 : until()), run);
  };
  const timers = { now: () => estimate.now(), startSleep, startDeadline };
  const answerTime = clockOf({ ...timers, startSleep: (ms, run) => start(estimate.afterAnswerTime(ms), run) });

  return {
    ...clockOf(timers),
    waitForAnswer: (ms, signal) => answerTime.sleep(ms, signal).catch(() => undefined),
    timeout(ms) {
      const end = new AbortController();
      start(
        estimate.afterAnswerTime(ms),
        () => end.abort(new DOMException('The request timed out.', 'TimeoutError')),
        false,
      );
      return end.signal;
    },
    isHung: () => estimate.isHung,
    followClosely() {
      estimate.measurements += 1;
      return { dispose: () => void (estimate.measurements -= 1) };
    },
    get leadMs() {
      return estimate.leadMs;
    },
    get speed() {
      return estimate.speed;
    },
    sync(announced) {
      estimate.set(announced);
      running.forEach((wait) => wait());
    },
    follow(announced) {
      if (announced === undefined) estimate.release();
      else estimate.correct(announced);
      clearTimeout(pulse);
      if (announced !== undefined) noteAwake();
      running.forEach((wait) => wait());
    },
  };
}

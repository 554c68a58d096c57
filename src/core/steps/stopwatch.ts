import type { Clock } from '../ports/host';

/** Longer gaps between two readings count only this much: the computer was asleep, or its clock was set. */
const MAX_STEP_MS = 60_000;

/**
 * Measures waiting time by the provider's clock, without the time in which the computer was asleep or changes of the
 * clock. Read it at least once a minute, or it measures too little.
 */
export class Stopwatch {
  #elapsed = 0;
  #last: number;

  constructor(readonly clock: Clock) {
    this.#last = clock.now();
  }

  get elapsedMs(): number {
    const now = this.clock.now();
    this.#elapsed += Math.min(Math.max(0, now - this.#last), MAX_STEP_MS);
    this.#last = now;
    return this.#elapsed;
  }

  reset(): void {
    this.#elapsed = 0;
    this.#last = this.clock.now();
  }
}

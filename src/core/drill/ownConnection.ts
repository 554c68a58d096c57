import { isOnline } from '../history/measure';
import type { Provider } from '../ports/provider';
import { realTime, type UserTime } from '../watch/pollInterval';

/** After a longer time between two turns of the probe, this computer was asleep. */
const MAX_TURN_MS = 30_000;
/** An answer of the provider's API counts this long, so that an outage does not use up the rate limit. */
const CHECK_AGE_MS = 5_000;

/** Tells failures of the platform from those of this computer, which may be asleep or offline. All times are real. */
export class OwnConnection {
  #turnAt: number;
  /** When this computer was last known to be asleep or offline. */
  #lostAt = -Infinity;
  #checkedAt = -Infinity;
  #check: Promise<boolean> = Promise.resolve(true);

  constructor(
    private readonly provider: Provider,
    readonly time: UserTime = realTime,
  ) {
    this.#turnAt = time.now();
  }

  /** Called when the probe sends its next requests. Returns whether this computer was asleep since the last ones. */
  noteTurn(): boolean {
    const wasAsleep = this.#noteSleep();
    this.#turnAt = this.time.now();
    return wasAsleep;
  }

  /** Whether a request that was sent at `sentAt` got no answer because of this computer. */
  async isCauseOfFailure(sentAt: number, signal: AbortSignal): Promise<boolean> {
    this.#noteSleep();
    if (sentAt <= this.#lostAt) return true;
    const now = this.time.now();
    if (now - this.#checkedAt >= CHECK_AGE_MS) {
      this.#checkedAt = now;
      this.#check = isOnline(this.provider, signal);
    }
    if (!(await this.#check)) this.#lostAt = this.time.now();
    return sentAt <= this.#lostAt;
  }

  #noteSleep(): boolean {
    const now = this.time.now();
    if (now - this.#turnAt <= MAX_TURN_MS) return false;
    this.#lostAt = now;
    return true;
  }
}

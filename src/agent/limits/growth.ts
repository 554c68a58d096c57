import { SECOND } from '../system/timing';
import { MB } from './budget';

const SETTLE_MS = 3 * SECOND;

/**
 * Tells a leak from an app that is merely large. Memory is followed in steps of 5 %. A process still grows while its steps keep
 * coming at their own pace, whether that is seconds or days. When they stop, its size counts as settled.
 */
export class Growth {
  used: number;
  settled: number;
  #step: { bytes: number; at: number };
  #paceMs = 0;
  /** The time between the last two steps. */
  #gapMs = 0;

  constructor(bytes: number, time: number) {
    this.used = this.settled = bytes;
    this.#step = { bytes, at: time };
  }

  /** The process with the most blame is killed first. Size decides only if none has grown much. */
  get blame(): number {
    return this.used - this.settled + this.used / 50;
  }

  update(bytes: number, time: number): void {
    const step = Math.max(2 * MB, this.#step.bytes / 20);
    if (bytes >= this.#step.bytes + step) {
      // One jump after a long rest is not a slow leak, but a series of small ones is.
      const rise = bytes - this.used;
      const gapMs = time - this.#step.at;
      this.#paceMs = rise >= step ? Math.min(gapMs, this.#gapMs) * Math.min(1, (4 * step) / rise) : gapMs;
      this.#gapMs = gapMs;
      this.#step = { bytes, at: time };
    } else if (time - this.#step.at > Math.max(SETTLE_MS, 3 * this.#paceMs)) {
      this.settled = this.#step.bytes;
    }
    // The ups and downs of a garbage collector don't count as steps, but a peak that has passed must not hide a later leak.
    this.#step.bytes = Math.min(this.#step.bytes, 1.25 * bytes);
    this.settled = Math.min(this.settled, bytes);
    this.used = bytes;
  }
}

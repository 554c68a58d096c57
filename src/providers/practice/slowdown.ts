import type { PracticeTime } from '../../../practice/src/protocol';

/** Announcements come each second. After this silence, time stands still. */
const SILENCE_MS = 3_000;
/** The speed is measured over this many real milliseconds, so that a short delay does not count. */
const MEASURED_MS = 5_000;
const MIN_SHARE = 0.8;

/** Measures whether a practice cloud keeps its speed. */
export class Slowdown {
  #reached: number | undefined;
  #start: (PracticeTime & { readonly at: number }) | undefined;
  #silence: NodeJS.Timeout | undefined;

  constructor(
    private readonly onSilence: () => void,
    private readonly monotonicMs: () => number = () => performance.now(),
  ) {}

  /** With one significant digit, so that it seldom changes. Undefined: the speed is kept. */
  get reached(): number | undefined {
    return this.#reached;
  }

  hear(time: PracticeTime): void {
    const [start, at] = [this.#start, this.monotonicMs()];
    clearTimeout(this.#silence);
    this.#silence = setTimeout(() => {
      this.#reached = 0;
      this.onSilence();
    }, SILENCE_MS).unref();
    if (start?.speed !== time.speed || time.speed === 'max') {
      this.#reached = undefined;
    } else if (at - start.at >= MEASURED_MS || this.#reached === 0) {
      const rate = (time.now - start.now) / (at - start.at);
      this.#reached = rate < time.speed * MIN_SHARE ? Number(rate.toPrecision(1)) : undefined;
    } else {
      return;
    }
    this.#start = { ...time, at };
  }

  /** The practice cloud has ended. */
  reset(): void {
    clearTimeout(this.#silence);
    this.#reached = undefined;
    this.#start = undefined;
  }
}

import type { PracticeTime } from '../../../practice/src/protocol';

/** At speed `max`, the practice cloud's time runs this many times faster than real time while it is idle. */
const IDLE_SPEED_AT_MAX = 60;
/** Announcements come each second. While one is late, the computer is busy, and the provider's time is taken to stand still. */
const LATE_MS = 1_500;
/** After this long without an answer, the provider counts as hung. Its clock then runs again, so that timeouts can expire. */
const HUNG_MS = 30_000;
/** Shorter intervals don't show how fast the provider's time really runs. */
const MIN_MEASURED_MS = 500;
/** A provider that is slower than its speed gets more time to answer, up to four times as much. */
const MIN_PACE = 0.25;
/** Calls that were made while the provider hung have had their time. They may fail for this long after it is back. */
const AFTER_HANG_MS = 5_000;

const rateAt = (speed: PracticeTime['speed']): number => (speed === 'max' ? IDLE_SPEED_AT_MAX : speed);

/** Estimates the provider's time between its announcements. */
export class TimeEstimate {
  #speed: PracticeTime['speed'] = 1;
  /** Provider milliseconds in a real one: the speed, or less if the computer is too busy for it. */
  #rate = 1;
  #isAnnounced = false;
  /** The last announcement, and when it came. */
  #provider = Date.now();
  #real: number;
  /** By how much the time was moved without any passing. Waits don't notice that. */
  #moved = 0;
  /** The latest time that `now` has returned. */
  #shown = -Infinity;
  /** Real time in which the provider could answer, until the last announcement. */
  #answerMs = 0;
  #backAt = -Infinity;

  constructor(private readonly monotonicMs: () => number) {
    this.#real = monotonicMs();
  }

  get speed(): PracticeTime['speed'] {
    return this.#speed;
  }

  now(): number {
    this.#shown = Math.max(this.#shown, Math.round(this.#estimate()));
    return this.#shown;
  }

  /** Returns how many real milliseconds are left until `ms` of provider time have passed. */
  after(ms: number): () => number {
    const end = this.#estimate() - this.#moved + ms;
    return () => {
      const left = end - (this.#estimate() - this.#moved);
      if (left <= 0) return 0;
      return this.#isLate ? Infinity : left / this.#rate;
    };
  }

  /** Returns how many real milliseconds are left, at least, until the provider has had `ms` real ones to answer. */
  afterAnswerTime(ms: number): () => number {
    const end = this.#answerTime() + ms;
    return () => {
      const left = end - this.#answerTime();
      if (left <= 0) return 0;
      return this.#isLate ? Infinity : left / this.#pace;
    };
  }

  get isHung(): boolean {
    return this.#hungMs > 0 || this.monotonicMs() - this.#backAt < AFTER_HANG_MS;
  }

  set({ speed, now }: PracticeTime): void {
    this.#moved += now - this.#estimate();
    this.#shown = -Infinity;
    this.#begin(speed, now, rateAt(speed));
  }

  correct({ speed, now }: PracticeTime): void {
    // Announcements come by more than one connection. A later one was faster.
    if (now < this.#provider) return;
    if (this.#hungMs > 0) {
      this.set({ speed, now }); // Its time has stood still, unlike the estimate.
      return;
    }
    const passed = this.#silentMs;
    const measured = passed < MIN_MEASURED_MS ? this.#rate : (now - this.#provider) / passed;
    const rate = speed === this.#speed ? Math.min(rateAt(speed), measured) : rateAt(speed);
    // At full speed the provider's time jumps ahead. Waits don't end by that: a busy computer may not have got to what they wait for.
    const jump = this.#speed === 'max' ? Math.max(0, now - this.#estimate()) : 0;
    if (speed !== 'max') this.#moved += jump;
    this.#begin(speed, speed === 'max' ? now - jump : now, rate);
    this.#isAnnounced = true;
  }

  /** No more announcements will come. */
  release(): void {
    this.#begin(this.#speed, this.#estimate(), rateAt(this.#speed));
    this.#isAnnounced = false;
  }

  #begin(speed: PracticeTime['speed'], now: number, rate: number): void {
    this.#answerMs = this.#answerTime();
    if (this.#hungMs > 0) this.#backAt = this.monotonicMs();
    this.#speed = speed;
    this.#provider = now;
    this.#real = this.monotonicMs();
    this.#rate = rate;
  }

  get #silentMs(): number {
    return this.monotonicMs() - this.#real;
  }

  get #isLate(): boolean {
    return this.#isAnnounced && this.#silentMs >= LATE_MS && this.#silentMs < HUNG_MS;
  }

  /** The part of the silence in which the provider is taken to have run. */
  get #runningMs(): number {
    return this.#isAnnounced ? Math.min(this.#silentMs, LATE_MS) : this.#silentMs;
  }

  get #hungMs(): number {
    return this.#isAnnounced ? Math.max(0, this.#silentMs - HUNG_MS) : 0;
  }

  /** An idle computer may miss a very high speed too, and still answers at once. */
  get #pace(): number {
    return Math.min(1, Math.max(MIN_PACE, this.#rate / Math.min(rateAt(this.#speed), IDLE_SPEED_AT_MAX)));
  }

  #answerTime(): number {
    return this.#answerMs + this.#runningMs * this.#pace + this.#hungMs;
  }

  #estimate(): number {
    return this.#provider + this.#runningMs * this.#rate + this.#hungMs * rateAt(this.#speed);
  }
}

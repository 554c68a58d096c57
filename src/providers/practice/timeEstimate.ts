import type { PracticeTime } from '../../../practice/src/protocol';

/** At speed `max`, the practice cloud's time runs this many times faster than real time while it is idle. */
const IDLE_SPEED_AT_MAX = 60;
/** For how many real milliseconds after a beat the provider keeps its speed. No exchange with it counts for more than that. */
const LEAD_MS = 300;
/** The lead in the provider's time, while something is measured. */
const CLOSE_LEAD_MS = 3_000;
/** A shorter lead would keep even an idle computer busy with beats. */
const MIN_LEAD_MS = 30;
/** After this long without an answer, the provider counts as hung. Its clock then runs again, so that timeouts can expire. */
const HUNG_MS = 30_000;
/** The editor's timers confirm that it runs at least this often. The rest of a longer gap does not count as a hang of the provider. */
const MAX_GAP_MS = 2_000;
/** Shorter intervals don't show how fast the provider's time really runs. */
const MIN_MEASURED_MS = 100;
/** Each exchange counts with this share at least, so that a very slow simulation still shows a dead node in time. */
const MIN_SHARE = 0.1;
/** Calls that were made while the provider hung have had their time. They may fail for this long after it is back. */
const AFTER_HANG_MS = 5_000;

const rateAt = (speed: PracticeTime['speed']): number => (speed === 'max' ? IDLE_SPEED_AT_MAX : speed);

/** Estimates the provider's time between its announcements. While one is late, that time is taken to stand still. */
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
  /** The provider's time up to which `#answerMs` counts. */
  #counted = -Infinity;
  #backAt = -Infinity;
  /** When the editor was last known to run, and for how much of the silence it had run by then. */
  #awake = { at: 0, ms: 0 };
  /** How many measurements need the short lead. */
  measurements = 0;

  constructor(private readonly monotonicMs: () => number) {
    this.#real = monotonicMs();
  }

  get speed(): PracticeTime['speed'] {
    return this.#speed;
  }

  get leadMs(): number {
    if (this.measurements === 0 || this.#speed === 'max') return LEAD_MS;
    return Math.min(LEAD_MS, Math.max(MIN_LEAD_MS, CLOSE_LEAD_MS / this.#speed));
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
      return this.#isLate ? Infinity : left;
    };
  }

  get isHung(): boolean {
    return this.#hungMs > 0 || this.monotonicMs() - this.#backAt < AFTER_HANG_MS;
  }

  set({ speed, now }: PracticeTime): void {
    // A provider that was only slower than estimated has not moved its time, so waits must last longer.
    const hasRun = this.#isAnnounced && this.#hungMs === 0 && this.#speed !== 'max';
    if (!hasRun) this.#moved += now - this.#estimate();
    this.#shown = -Infinity;
    this.#countAnswerTime(now);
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
    this.#countAnswerTime(now);
    this.#begin(speed, speed === 'max' ? now - jump : now, rate);
    this.#isAnnounced = true;
  }

  /** Call this from a timer, so that a frozen editor can be told from a hung provider. */
  noteAwake(): void {
    this.#awake = { at: this.monotonicMs(), ms: this.#awakeMs };
  }

  /** No more announcements will come. */
  release(): void {
    this.#answerMs = this.#answerTime();
    this.#begin(this.#speed, this.#estimate(), rateAt(this.#speed));
    this.#isAnnounced = false;
  }

  /** Real time counts only as far as the provider has simulated it. An idle computer may miss a very high speed too. */
  #countAnswerTime(now: number): void {
    const simulatedMs = (now - this.#counted) / Math.min(rateAt(this.#speed), IDLE_SPEED_AT_MAX);
    const countedMs = this.#isAnnounced ? Math.max(simulatedMs, this.#runningMs * MIN_SHARE) : Infinity;
    this.#answerMs += Math.min(this.#runningMs, countedMs) + this.#hungMs;
    this.#counted = now;
  }

  #begin(speed: PracticeTime['speed'], now: number, rate: number): void {
    if (this.#hungMs > 0) this.#backAt = this.monotonicMs();
    this.#speed = speed;
    this.#provider = now;
    this.#real = this.monotonicMs();
    this.#awake = { at: this.#real, ms: 0 };
    this.#rate = rate;
  }

  get #silentMs(): number {
    return this.monotonicMs() - this.#real;
  }

  /** The part of the silence in which the editor could have heard the provider. */
  get #awakeMs(): number {
    return this.#awake.ms + Math.min(this.monotonicMs() - this.#awake.at, MAX_GAP_MS);
  }

  get #isLate(): boolean {
    return this.#isAnnounced && this.#silentMs >= this.leadMs && this.#awakeMs < HUNG_MS;
  }

  /** The part of the silence in which the provider is taken to have run. */
  get #runningMs(): number {
    return this.#isAnnounced ? Math.min(this.#silentMs, this.leadMs) : this.#silentMs;
  }

  get #hungMs(): number {
    return this.#isAnnounced ? Math.max(0, this.#awakeMs - HUNG_MS) : 0;
  }

  #answerTime(): number {
    return this.#answerMs + this.#runningMs + this.#hungMs;
  }

  #estimate(): number {
    return this.#provider + this.#runningMs * this.#rate + this.#hungMs * rateAt(this.#speed);
  }
}

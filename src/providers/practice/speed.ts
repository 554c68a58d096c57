import { TimeReply, type PracticeTime } from '../../../practice/src/protocol';
import { ClusterError } from '../../core/model/errors';
import type { Disposable } from '../../core/ports/host';
import type { Speed, SpeedApi } from '../../core/ports/provider';
import { ask, parse } from './ask';
import type { Attached } from './attach';
import type { PracticeAddress } from './get';
import type { ScaledClock } from './scaledClock';

const PATH = '/practice/speed';

/** Keeps a clock at the time and speed of the practice cloud, which every window may change. */
export class PracticeSpeed implements SpeedApi {
  readonly #clock: ScaledClock;
  readonly #open: () => Promise<PracticeAddress>;
  readonly #listeners = new Set<() => void>();
  readonly #slowdown = new Slowdown(() => this.#tell());
  #practice: Attached | undefined;
  /** What the listeners know. */
  #told = '';

  constructor(clock: ScaledClock, open: () => Promise<PracticeAddress>) {
    this.#clock = clock;
    this.#open = open;
  }

  current(): Speed | undefined {
    return this.#practice && this.#clock.speed;
  }

  slowedTo(): number | undefined {
    return this.#slowdown.reached;
  }

  async change(speed: Speed, signal?: AbortSignal): Promise<void> {
    const reply = await ask(
      { open: this.#open, clock: this.#clock },
      { method: 'PUT', path: PATH, body: { speed } },
      signal,
    );
    if (reply.status === 404) {
      const message =
        "The practice cloud was started by an older version and can't change its speed. Close all windows that use it, then try again.";
      throw new ClusterError(message, { code: 'practiceUnavailable' });
    }
    this.#hear(parse(TimeReply, reply, PATH));
  }

  onDidChange(listener: () => void): Disposable {
    this.#listeners.add(listener);
    return { dispose: () => this.#listeners.delete(listener) };
  }

  /** Called when the practice cloud was found or started. Its time stood still while its process was stopped. */
  follow(practice: Attached): void {
    this.#practice = practice;
    this.#slowdown.reset();
    this.#clock.follow(undefined);
    this.#clock.sync(practice.info);
    this.#tell();
    practice.follow({
      onTime: (time) => {
        if (this.#practice === practice) this.#hear(time);
      },
      leadMs: () => this.#clock.leadMs,
      onEnd: () => {
        if (this.#practice !== practice) return;
        this.#practice = undefined;
        this.#slowdown.reset();
        this.#clock.follow(undefined);
        this.#tell();
      },
    });
  }

  #hear(time: PracticeTime): void {
    this.#clock.follow(time);
    this.#slowdown.hear(time);
    this.#tell();
  }

  #tell(): void {
    const news = [this.current(), this.slowedTo()].join();
    if (news === this.#told) return;
    this.#told = news;
    this.#listeners.forEach((listener) => listener());
  }
}

/** After this long without an announcement, the simulation counts as paused. */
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
    const start = this.#start;
    const at = this.monotonicMs();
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

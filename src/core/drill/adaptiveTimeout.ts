import type { Clock } from '../ports/host';

const POLL_MS = 1_000;
/** How many requests that began later must have been answered. */
const MIN_LATER_ANSWERS = 6;
/** A request may exceed the slowest recent one by this factor, both in duration and in how many later requests overtake it. */
const TOLERANCE = 4;
const MAX_LATEST = 20;

interface Waiting {
  readonly number: number;
  readonly startedAt: number;
  laterAnswers: number;
}

/**
 * Decides when a request without an answer has failed. The provider's time may run so fast that a limit of ten seconds is over in
 * milliseconds, in which a busy computer answers nothing. So a request fails only when similar ones that began later were answered, and
 * much faster. The clock's own deadline applies when nothing is answered.
 */
export class AdaptiveTimeout {
  readonly #waiting = new Set<Waiting>();
  readonly #latest: { readonly tookMs: number; readonly laterAnswers: number }[] = [];
  #count = 0;

  constructor(private readonly clock: Clock) {}

  /** Aborts the signal of `ask` when the request has failed. */
  async run<T>(ms: number, signal: AbortSignal, ask: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const limit = this.clock.deadline(ms, signal);
    const end = new AbortController();
    const until = AbortSignal.any([limit.signal, end.signal]);
    const request: Waiting = { number: ++this.#count, startedAt: this.clock.now(), laterAnswers: 0 };
    this.#waiting.add(request);
    this.#waitForFailure(request, ms, until).then(
      () => end.abort(new DOMException('The request timed out.', 'TimeoutError')),
      () => undefined, // The request has ended.
    );
    try {
      const answer = await ask(until);
      this.#noteAnswer(request);
      return answer;
    } finally {
      this.#waiting.delete(request);
      limit.dispose();
      end.abort();
    }
  }

  async #waitForFailure(request: Waiting, ms: number, until: AbortSignal): Promise<void> {
    await this.clock.sleep(ms, until);
    while (!this.#isOvertaken(request)) {
      await this.clock.sleep(POLL_MS, until);
    }
  }

  #isOvertaken({ startedAt, laterAnswers }: Waiting): boolean {
    const slowestMs = Math.max(0, ...this.#latest.map(({ tookMs }) => tookMs));
    const most = Math.max(0, ...this.#latest.map((answer) => answer.laterAnswers));
    return (
      laterAnswers >= Math.max(MIN_LATER_ANSWERS, TOLERANCE * most) &&
      this.clock.now() - startedAt >= TOLERANCE * slowestMs
    );
  }

  #noteAnswer({ number, startedAt, laterAnswers }: Waiting): void {
    this.#latest.push({ tookMs: this.clock.now() - startedAt, laterAnswers });
    if (this.#latest.length > MAX_LATEST) this.#latest.shift();
    for (const other of this.#waiting) if (other.number < number) other.laterAnswers++;
  }
}

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { PracticeTime } from '../protocol';
import type { VirtualTimeline } from '../time/timeline';

/** How often windows hear the time. A busy machine makes simulated time slower than its speed says. */
const TIME_MS = 1_000;
/** A window that is this late is stopped rather than busy, and no longer slows the others down. */
const MAX_LATE_MS = 30_000;

interface Attachment {
  /** The name by which the window sends its beats. */
  readonly window: string | null;
  /** The real moment until which its last beat lets time keep its speed. */
  speedEnd: number;
}

/** Each window that uses the practice cloud holds one reply open. When the last is gone, the process may end. */
export class Attachments {
  readonly #open = new Map<ServerResponse, Attachment>();
  #timer: NodeJS.Timeout | undefined;
  #timeTimer: NodeJS.Timeout | undefined;
  #onUnused: (() => void) | undefined;
  #graceMs = 0;

  constructor(
    private readonly time: () => PracticeTime,
    private readonly timeline: Pick<VirtualTimeline, 'realNow' | 'keepSpeedFor'>,
  ) {}

  get count(): number {
    return this.#open.size;
  }

  /** Called when no client has been attached for `graceMs`. The first client has `firstMs` to attach. */
  endWhenUnused(times: { firstMs: number; graceMs: number }, onUnused: () => void): void {
    this.#graceMs = times.graceMs;
    this.#onUnused = onUnused;
    this.#startTimer(times.firstMs);
  }

  attach(request: IncomingMessage, response: ServerResponse, window: string | null): void {
    clearTimeout(this.#timer);
    this.#open.set(response, { window, speedEnd: Infinity });
    request.socket.setKeepAlive(true, 10_000);
    response.writeHead(200, { 'content-type': 'text/plain; charset=utf-8', 'cache-control': 'no-store' });
    response.write('attached\n');
    this.#timeTimer ??= setInterval(() => {
      this.#limitSpeed();
      this.announceTime();
    }, TIME_MS);
    response.once('close', () => {
      this.#open.delete(response);
      this.#limitSpeed();
      if (this.#open.size > 0) return;
      this.#stopTime();
      this.#startTimer(this.#graceMs);
    });
  }

  /** Time keeps its speed only while every window sends its next beat within `leadMs`, so a busy window is not left behind. */
  hearBeat(window: string, leadMs: number): void {
    for (const each of this.#open.values())
      if (each.window === window) each.speedEnd = this.timeline.realNow() + leadMs;
    this.#limitSpeed();
  }

  /** Tells all windows the speed and the time, as a line of JSON. */
  announceTime(): void {
    const line = `${JSON.stringify(this.time())}\n`;
    for (const response of this.#open.keys()) {
      // A window that does not read gets no more than fits.
      if (!response.writableNeedDrain) response.write(line);
    }
  }

  dispose(): void {
    this.#onUnused = undefined;
    clearTimeout(this.#timer);
    this.#stopTime();
    for (const response of this.#open.keys()) response.end();
  }

  #limitSpeed(): void {
    const now = this.timeline.realNow();
    const left = [...this.#open.values()].map(({ speedEnd }) => speedEnd - now);
    this.timeline.keepSpeedFor(Math.min(...left.filter((ms) => ms > -MAX_LATE_MS)));
  }

  #stopTime(): void {
    clearInterval(this.#timeTimer);
    this.#timeTimer = undefined;
  }

  #startTimer(ms: number): void {
    if (this.#onUnused === undefined) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(this.#onUnused, ms);
  }
}

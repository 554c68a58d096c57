import { setTimeout as delay } from 'node:timers/promises';
import { messageOf } from '../errors';
import { SECOND } from '../../core/model/measures';

export { DAY, HOUR, MINUTE, SECOND } from '../../core/model/measures';

/** Milliseconds that a change of the clock does not affect. */
export const now = (): number => performance.now();

export const sleep = (ms: number, signal?: AbortSignal): Promise<void> => delay(ms, undefined, { signal });

/** For a polling loop: yields at once, then after each pause. Gives the time since its start. */
export async function* every(pauseMs: number, signal?: AbortSignal): AsyncGenerator<number> {
  const start = now();
  for (;;) {
    yield now() - start;
    await sleep(pauseMs, signal);
  }
}

/** Writes to the journal. */
export function log(text: string): void {
  process.stderr.write(`${text}\n`);
}

/** Lets loops wait for a change, without missing one that happens while they work. */
export class Changes {
  /** Random at first, so that a count from before a restart does not match. */
  count = Math.floor(Math.random() * 2 ** 40);
  readonly #waiting = new Set<() => void>();

  announce(): void {
    this.count += 1;
    for (const wake of this.#waiting) wake();
  }

  /** Resolves when the count is no longer `seen`, or after `ms`. */
  async after(seen: number, ms: number): Promise<void> {
    if (seen !== this.count) return;
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, ms);
      this.#waiting.add(wake);
    });
  }
}

/** Changes come in bursts, so a loop rests at least this long. */
const MIN_PAUSE_MS = 50;

/** Shortens a pause so that it ends together with those of other loops. Waking the process costs more than most of their work. */
export function alignPause(pauseMs: number, gridMs = Math.min(pauseMs, SECOND)): number {
  const longest = pauseMs + MIN_PAUSE_MS;
  return Math.ceil(longest - ((now() + longest) % gridMs));
}

/** Repeats `work` after each pause or change for the life of the process. A failure is logged once until it changes. */
export function repeat(
  name: string,
  pauseMs: number | (() => number),
  work: () => Promise<unknown>,
  changes = new Changes(),
): void {
  void (async () => {
    for (let complaint = ''; ;) {
      const seen = changes.count;
      try {
        await work();
        complaint = '';
      } catch (error) {
        if (complaint !== messageOf(error)) log(`${name}: ${(complaint = messageOf(error))}`);
      }
      const earliest = now() + MIN_PAUSE_MS;
      await changes.after(seen, alignPause(typeof pauseMs === 'number' ? pauseMs : pauseMs()));
      if (now() < earliest) await sleep(earliest - now());
    }
  })();
}

/** Runs `work` with a signal that also aborts after `ms`, and then throws `late`. `extend` starts the time anew. */
export async function within<T>(
  { ms, late, signal }: { readonly ms: number; readonly late: Error; readonly signal: AbortSignal },
  work: (signal: AbortSignal, extend: () => void) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const limit = new AbortController();
  const forward = (): void => limit.abort(signal.reason);
  const timer = setTimeout(() => limit.abort(late), ms);
  signal.addEventListener('abort', forward);
  try {
    return await work(limit.signal, () => timer.refresh());
  } catch (error) {
    limit.signal.throwIfAborted();
    throw error;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', forward);
  }
}

/** Remembers since when something has been true without a break. */
export class Durations {
  #since = new Map<string, number>();

  /** Takes the keys that are true now. Returns those that have been for `ms`. */
  longerThan(ms: number, keys: readonly string[]): string[] {
    const time = now();
    this.#since = new Map(keys.map((key) => [key, this.#since.get(key) ?? time]));
    return keys.filter((key) => time - (this.#since.get(key) ?? time) >= ms);
  }
}

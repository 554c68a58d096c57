import { setMaxListeners } from 'node:events';

/** A common time limit for parallel questions, in real time: a user waits for the answers. */
export interface TimeLimit {
  /** Aborted when the time is up or the caller's signal is. */
  readonly signal: AbortSignal;
  readonly hasPassed: boolean;
  /** Rejects when the time is up, even if the question ignores the signal. */
  within<T>(answer: Promise<T> | T): Promise<T>;
  dispose(): void;
}

export function startTimeLimit(ms: number, caller: AbortSignal): TimeLimit {
  const controller = new AbortController();
  const { signal } = controller;
  setMaxListeners(0, signal);
  let hasPassed = false;
  const timer = setTimeout(() => {
    hasPassed = true;
    controller.abort(new DOMException('The time is up.', 'TimeoutError'));
  }, ms);
  const onAbort = (): void => controller.abort(caller.reason);
  caller.addEventListener('abort', onAbort, { once: true });
  if (caller.aborted) onAbort();
  const end = new Promise<never>((_, reject) => {
    const stop = (): void => reject(signal.reason as Error);
    if (signal.aborted) stop();
    signal.addEventListener('abort', stop, { once: true });
  });
  end.catch(() => undefined); // Nothing may be waiting for it.
  return {
    signal,
    get hasPassed() {
      return hasPassed;
    },
    within: async (answer) => await Promise.race([answer, end]),
    dispose() {
      clearTimeout(timer);
      caller.removeEventListener('abort', onAbort);
    },
  };
}

import { setMaxListeners } from 'node:events';
import type { Disposable } from '../../core/ports/host';

/** The reason of a signal, always as an Error. */
export function abortReason(signal: AbortSignal | undefined): Error {
  const reason: unknown = signal?.reason;
  return reason instanceof Error ? reason : new DOMException('The operation was cancelled.', 'AbortError');
}

/** Disables Node's leak warning: one signal may have many listeners, because it stops all work of a plan. */
export function allowManyListeners(signal: AbortSignal | undefined): void {
  if (signal !== undefined) {
    setMaxListeners(0, signal);
  }
}

/**
 * Settles with `promise`, or rejects with the signal's reason as soon as it is aborted. The result of the promise is then
 * ignored.
 */
export function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) {
    return promise;
  }
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(abortReason(signal));
    if (signal.aborted) {
      onAbort();
    }
    allowManyListeners(signal);
    signal.addEventListener('abort', onAbort, { once: true });
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

export interface LinkedSignal extends Disposable {
  readonly signal: AbortSignal;
}

/**
 * Aborted as soon as one of `signals` is. AbortSignal.any would keep a reference on each signal, and one of them lives as
 * long as a connection. Dispose it after the work.
 */
export function linkSignals(...signals: AbortSignal[]): LinkedSignal {
  const controller = new AbortController();
  const listeners = signals.map((signal) => {
    const onAbort = (): void => controller.abort(signal.reason);
    if (signal.aborted) {
      onAbort();
    }
    allowManyListeners(signal);
    signal.addEventListener('abort', onAbort, { once: true });
    return () => signal.removeEventListener('abort', onAbort);
  });
  return { signal: controller.signal, dispose: () => listeners.forEach((remove) => remove()) };
}

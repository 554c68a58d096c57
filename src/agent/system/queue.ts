/** What the agent's queues need beyond `p-limit`. */
import type { LimitFunction } from 'p-limit';

export const isBusy = (queue: LimitFunction): boolean => queue.activeCount + queue.pendingCount > 0;

/** If `signal` aborts before the work's turn, this rejects at once and the work is left out. */
export const runUnlessAborted = <T>(queue: LimitFunction, work: () => Promise<T>, signal?: AbortSignal): Promise<T> =>
  new Promise<T>((resolve, reject) => {
    const giveUp = (): void => reject(signal?.reason as Error);
    signal?.addEventListener('abort', giveUp);
    queue(() => {
      signal?.removeEventListener('abort', giveUp);
      signal?.throwIfAborted();
      return work();
    }).then(resolve, reject);
  });

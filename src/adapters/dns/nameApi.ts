import { ClusterError } from '../../core/model/errors';
import { HTTP_PORT } from '../../core/model/portNumbers';
import type { Clock } from '../../core/ports/clock';
import type { Dialer } from '../../core/ports/dialer';
import type { NameApi } from '../../core/ports/names';
import { readStatus } from '../../core/nodes/readStatus';

/** Both in provider milliseconds. */
const RESOLVE_MS = 10_000;
const ASK_MS = 10_000;

interface Parts {
  readonly clock: Clock;
  readonly dialer: Dialer;
  /** Empty: the name does not exist. */
  readonly resolve: (name: string, signal: AbortSignal) => Promise<readonly string[]>;
}

export function createNameApi({ clock, dialer, resolve }: Parts): NameApi {
  return {
    async resolve(name, signal) {
      const deadline = clock.deadline(RESOLVE_MS, signal);
      try {
        return await untilAborted(resolve(name, deadline.signal), deadline.signal);
      } catch (error) {
        if (!deadline.hasPassed) throw error;
        throw new ClusterError(`The name servers of this computer do not answer for ${name}. Check the network.`, {
          code: 'cloudUnavailable',
        });
      } finally {
        deadline.dispose();
      }
    },
    async ask({ address, host, path }, signal) {
      const deadline = clock.deadline(ASK_MS, signal);
      try {
        const stream = await dialer.connect(address, HTTP_PORT, deadline.signal);
        return await readStatus(stream, { host, path }, deadline.signal);
      } catch {
        signal.throwIfAborted();
        return undefined;
      } finally {
        deadline.dispose();
      }
    },
  };
}

/** The system's resolver can't be cancelled. */
function untilAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(signal.reason as Error);
    if (signal.aborted) stop();
    signal.addEventListener('abort', stop, { once: true });
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
  });
}

import { ClusterError } from '../../core/model/errors';
import { requestStatus } from '../../core/ssh/readStatus';
import type { Clock } from '../../core/ports/host';
import type { Dialer } from '../../core/ports/nodeConnection';
import type { NameApi } from '../../core/ports/provider';
import { unlessAborted } from '../net/abort';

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
        // The system's resolver can't be cancelled.
        return await unlessAborted(resolve(name, deadline.signal), deadline.signal);
      } catch (error) {
        if (!deadline.hasPassed) throw error;
        throw new ClusterError(`The name servers of this computer do not answer for ${name}. Check the network.`, {
          code: 'cloudUnavailable',
        });
      } finally {
        deadline.dispose();
      }
    },
    ask: (page, signal) => requestStatus({ clock, dialer }, page, ASK_MS, signal),
  };
}

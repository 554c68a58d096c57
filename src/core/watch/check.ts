import { ClusterError, messageOf } from '../model/errors';
import type { Log } from '../ports/host';
import type { Provider } from '../ports/provider';
import type { Observation } from './observation';
import type { UserTime } from './pollInterval';
import type { TrackedCluster } from './tracked';

/** Everything that one check of a cluster needs. */
export interface Check {
  readonly cluster: TrackedCluster;
  readonly provider: Provider;
  readonly time: UserTime;
  readonly log: Log;
  readonly signal: AbortSignal;
  seen(): Observation;
  /** Called for each result as it arrives, so that a slow node does not delay the others. */
  update(change: (seen: Observation) => Observation): void;
}

export const isHung = ({ provider }: Check): boolean => provider.clock.isHung?.() === true;

export function logFailure({ log, cluster }: Check, what: string, error: unknown): undefined {
  log.debug(`${cluster.name}: can't read ${what}: ${messageOf(error)}`);
}

/** On failure the last result stays. */
export const tryToRead = <T>(check: Check, what: string, read: () => Promise<T>): Promise<T | undefined> =>
  read().catch((error: unknown) => logFailure(check, what, error));

/** Runs one call with a deadline in provider time. Rejects with timedOut after it. */
export async function withDeadline<T>(
  { provider, signal }: Check,
  ms: number,
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  signal.throwIfAborted();
  const deadline = provider.clock.deadline(ms, signal);
  try {
    return await run(deadline.signal);
  } catch (error) {
    signal.throwIfAborted();
    if (deadline.hasPassed) {
      throw new ClusterError('The request timed out.', { code: 'timedOut', remedy: 'refresh', cause: error });
    }
    throw error;
  } finally {
    deadline.dispose();
  }
}

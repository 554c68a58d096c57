import type { Run } from '../ports/step';
import { Stopwatch } from '../steps/stopwatch';
import { ensureQuorum } from './explain';

/** Looking at all members at each poll would be slow while a node is down. */
const INTERVAL_MS = 5 * 60_000;

/**
 * For long waits that ask a single node or the account, and so would not notice a lost quorum. Until the cluster has formed, there is none
 * to lose. The returned probe rejects with quorumLost.
 */
export function noticeLostQuorum<T>(run: Run, probe: () => Promise<T>): () => Promise<T> {
  const sinceCheck = new Stopwatch(run.provider.clock);
  return async () => {
    if (run.journal.data.isFormed === true && sinceCheck.elapsedMs >= INTERVAL_MS) {
      await ensureQuorum(run, { mayBeJoining: true });
      sinceCheck.reset();
    }
    return await probe();
  };
}

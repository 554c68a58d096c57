import { CONFIRM_MS, movedController, readControllerAddress } from '../apps/releaseOnce';
import { ClusterError } from '../../../core/model/errors';
import { ensureQuorum } from '../../../core/provision/explain';
import { readMemberStatus } from '../../../core/provision/memberStatus';
import type { Run } from '../../../core/ports/step';
import type { Disposable } from '../../../core/ports/host';

const POLL_MS = 30_000;

export interface ReleaseWatch extends Disposable {
  /** The same run. It also ends when the release will never be completed. */
  readonly run: Run;
  /** Why it has ended. Undefined: the release may still be completed. */
  readonly loss: () => ClusterError | undefined;
}

/**
 * Notices that the controller's node has failed or the quorum is lost. The processes then stay as they are, as during a slow
 * release, which may take 20 minutes.
 */
export function watchRelease(run: Run): ReleaseWatch {
  const lost = new AbortController();
  const ended = new AbortController();
  let loss: ClusterError | undefined;
  const watching = { ...run, signal: AbortSignal.any([run.signal, ended.signal]) };
  void findLoss(watching).then(
    (found) => {
      loss = found;
      lost.abort(found);
    },
    () => undefined, // The release has ended.
  );
  return {
    run: { ...run, signal: AbortSignal.any([run.signal, lost.signal]) },
    loss: () => loss,
    dispose: () => ended.abort(),
  };
}

async function findLoss(run: Run): Promise<ClusterError> {
  const { clock } = run.provider;
  let first: string | undefined;
  for (;;) {
    try {
      const address = await readControllerAddress(run);
      first ??= address;
      if (address !== undefined && address !== first) {
        await clock.sleep(CONFIRM_MS, run.signal);
        return movedController();
      }
      const { answering, inQuorum } = await readMemberStatus(run);
      // If no member answers, this computer may be offline.
      if (answering.length > 0 && inQuorum.length === 0) await ensureQuorum(run);
    } catch (error) {
      run.signal.throwIfAborted();
      if (ClusterError.is(error, 'quorumLost')) return error;
    }
    await clock.sleep(POLL_MS, run.signal);
  }
}

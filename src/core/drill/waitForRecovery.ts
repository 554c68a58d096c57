import { noticeLostQuorum } from '../machines/noticeLostQuorum';
import type { Run } from '../ports/step';
import { Stopwatch } from '../plan/stopwatch';

const POLL_MS = 1_000;

interface Wait {
  readonly minMs?: number;
  readonly maxMs: number;
  readonly isDone: () => boolean;
  readonly onWait?: () => void;
}

/**
 * Also resolves when the time is up: what has not recovered by then is part of the result.
 * @throws ClusterError quorumLost if more nodes have failed than those of the drill: nothing would recover
 */
export async function waitForRecovery(run: Run, { minMs = 0, maxMs, isDone, onWait }: Wait): Promise<void> {
  const { clock } = run.provider;
  const stopwatch = new Stopwatch(clock);
  const look = noticeLostQuorum(run, async () => {
    await clock.resync?.(run.signal);
    const { elapsedMs } = stopwatch;
    return elapsedMs >= maxMs || (elapsedMs >= minMs && isDone());
  });
  for (;;) {
    run.signal.throwIfAborted();
    if (await look()) return;
    onWait?.();
    await clock.sleep(POLL_MS, run.signal);
  }
}

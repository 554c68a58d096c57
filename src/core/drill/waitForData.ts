import { readExactTime } from '../steps/poll';
import { Stopwatch } from '../steps/stopwatch';
import { untilDestroyed } from '../steps/runningOperations';
import type { PlatformRun } from '../ports/platform';
import type { DataReport } from './drillReport';

const POLL_MS = 5_000;

interface Wait {
  /** When the nodes were powered on. */
  readonly onAt: number;
  readonly maxMs: number;
  readonly onProgress: (message: string) => void;
}

/**
 * Waits until all data is fully replicated or the time is up. The drill is complete by then, so a cancel only ends the wait.
 * Undefined: the platform has no storage.
 */
export async function waitForData(
  run: PlatformRun,
  { onAt, maxMs, onProgress }: Wait,
): Promise<DataReport | undefined> {
  const { storage } = run.platform.drill;
  if (storage === undefined) return undefined;
  const { clock } = run.provider;
  const stopwatch = new Stopwatch(clock);
  const lasting = untilDestroyed(run);
  for (;;) {
    const replicatedPercent = await storage.readPercent(lasting);
    if (replicatedPercent === undefined) return undefined;
    if (replicatedPercent === 100 || stopwatch.elapsedMs >= maxMs || run.signal.aborted) {
      const at = await readExactTime(clock, lasting.signal);
      return { replicatedPercent, afterSeconds: Math.round((at - onAt) / 1000) };
    }
    const state = replicatedPercent === null ? 'no answer' : `${replicatedPercent}% of the data is fully replicated`;
    onProgress(`Waiting for ${storage.name}: ${state}`);
    await clock.sleep(POLL_MS, run.signal).catch(() => undefined);
  }
}

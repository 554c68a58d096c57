import { untilDestroyed } from '../plan/untilDestroyed';
import { cephHealth } from '../../platforms/deis/members/ceph';
import { ceph, hasCeph } from '../../platforms/deis/members/cephClient';
import type { Run } from '../ports/step';
import { Stopwatch } from '../plan/stopwatch';
import { readExactTime } from '../plan/readExactTime';
import type { DataReport } from './drillReport';

const POLL_MS = 5_000;

/** The platform's data in Ceph before a drill. */
export interface StoredDataState {
  /** Why another failure may lose data. */
  readonly weakness?: string;
  /** Whether the drill sets Ceph's flag `noout`. Not if there is no Ceph, or if the user has set it. */
  readonly needsNoout: boolean;
}

export async function checkStoredData(run: Run): Promise<StoredDataState> {
  try {
    const health = await cephHealth(run);
    if (health === undefined) return { needsNoout: false };
    const needsNoout = !health.reasons.some((reason) => reason.includes('noout'));
    if (health.clean === 1) return { needsNoout };
    return { needsNoout, weakness: `only ${percentOf(health.clean)} % of the platform's data is fully replicated` };
  } catch (error) {
    run.signal.throwIfAborted();
    run.log.warn(`Fault drill: ${String(error)}`);
    return { needsNoout: false, weakness: "Ceph, the platform's storage, does not answer" };
  }
}

/** Rounded down, so that 100 means all of it. */
const percentOf = (clean: number): number => Math.floor(100 * clean);

/** Without `noout`, Ceph gives up the data of a node that is off for five minutes, and copies it to the others. */
export async function setNoout(run: Run): Promise<void> {
  await ceph(run, ['osd', 'set', 'noout']);
}

/** Resolves with whether the flag is gone. */
export async function unsetNoout(run: Run): Promise<boolean> {
  try {
    if (await hasCeph(run)) await ceph(run, ['osd', 'unset', 'noout']);
    return true;
  } catch (error) {
    run.signal.throwIfAborted();
    run.log.warn(`${run.clusterId}: can't unset Ceph's flag noout yet: ${String(error)}`);
    return false;
  }
}

interface Wait {
  /** When the nodes were powered on. */
  readonly onAt: number;
  readonly maxMs: number;
  readonly onProgress: (message: string) => void;
}

/**
 * Waits until all data is fully replicated or the time is up. The drill is complete by then, so a cancel only ends the wait.
 * Undefined: the platform has no Ceph.
 */
export async function waitForData(run: Run, { onAt, maxMs, onProgress }: Wait): Promise<DataReport | undefined> {
  const { clock } = run.provider;
  const stopwatch = new Stopwatch(clock);
  const lasting = untilDestroyed(run);
  for (;;) {
    const replicatedPercent = await readPercent(lasting);
    if (replicatedPercent === undefined) return undefined;
    if (replicatedPercent === 100 || stopwatch.elapsedMs >= maxMs || run.signal.aborted) {
      const at = await readExactTime(clock, lasting.signal);
      return { replicatedPercent, afterSeconds: Math.round((at - onAt) / 1000) };
    }
    const state = replicatedPercent === null ? 'no answer' : `${replicatedPercent} % of the data is fully replicated`;
    onProgress(`Waiting for Ceph: ${state}`);
    await clock.sleep(POLL_MS, run.signal).catch(() => undefined);
  }
}

/** Null: Ceph does not answer. */
async function readPercent(run: Run): Promise<number | null | undefined> {
  try {
    const health = await cephHealth(run);
    return health && percentOf(health.clean);
  } catch {
    return null;
  }
}

import { cephHealth } from '../members/ceph';
import { ceph, hasCeph } from '../members/cephClient';
import type { Run } from '../../../core/ports/step';
import type { DrillStorage, StoredDataState } from '../../../core/ports/drillSupport';

export const storage: DrillStorage = { name: 'Ceph', check: checkStoredData, setNoout, unsetNoout, readPercent };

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
async function setNoout(run: Run): Promise<void> {
  await ceph(run, ['osd', 'set', 'noout']);
}

async function unsetNoout(run: Run): Promise<boolean> {
  try {
    if (await hasCeph(run)) await ceph(run, ['osd', 'unset', 'noout']);
    return true;
  } catch (error) {
    run.signal.throwIfAborted();
    run.log.warn(`${run.clusterId}: can't unset Ceph's flag noout yet: ${String(error)}`);
    return false;
  }
}

async function readPercent(run: Run): Promise<number | null | undefined> {
  try {
    const health = await cephHealth(run);
    return health && percentOf(health.clean);
  } catch {
    return null;
  }
}

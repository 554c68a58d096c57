import type { DrillStorage, DrillSupport, StoredDataState } from '../../../core/ports/platform';
import type { Run } from '../../../core/ports/step';
import { clientsOf } from '../clients/clients';
import { cephHealth } from '../nodes/ceph';
import { ceph, hasCeph } from '../nodes/cephClient';
import { findProcesses } from '../model/processUnits';

const storage: DrillStorage = {
  name: 'Ceph',
  check: checkStoredData,
  pauseRebalancing,
  resumeRebalancing,
  readPercent,
};

export async function checkStoredData(run: Run): Promise<StoredDataState> {
  try {
    const health = await cephHealth(run);
    if (health === undefined) return { isRebalancingOn: false };
    const isRebalancingOn = !health.reasons.some((reason) => reason.includes('noout'));
    if (health.clean === 1) return { isRebalancingOn };
    return {
      isRebalancingOn,
      weakness: `only ${percentOf(health.clean)}% of the platform's data is fully replicated`,
    };
  } catch (error) {
    run.signal.throwIfAborted();
    run.log.warn(`Fault drill: ${String(error)}`);
    return { isRebalancingOn: false, weakness: "Ceph, the platform's storage, does not answer" };
  }
}

/** Rounded down, so that 100 means all of it. */
const percentOf = (clean: number): number => Math.floor(100 * clean);

/** Without `noout`, Ceph gives up the data of a node that is off for five minutes, and copies it to the others. */
async function pauseRebalancing(run: Run): Promise<void> {
  await ceph(run, ['osd', 'set', 'noout']);
}

async function resumeRebalancing(run: Run): Promise<boolean> {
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

/** Units whose loss interrupts the most. */
const WEIGHTS: Readonly<Record<string, number>> = {
  'deis-database.service': 8,
  'deis-store-gateway@1.service': 5,
  'deis-controller.service': 4,
  'deis-registry@1.service': 2,
};

const ROLE = /^deis-(database|controller|registry|store-gateway|builder|logger|router)[.@]/;

export const drillSupport: DrillSupport = {
  minutes: [5, 15],
  probes: [
    {
      id: 'controller',
      title: 'Controller',
      maxWaiting: 4,
      isUp: (run, node) => clientsOf(run).controllers.isUp(node, run.signal),
    },
    { id: 'etcd', title: 'etcd', maxWaiting: 3, isUp: (run, node) => clientsOf(run).etcd.isHealthy(node, run.signal) },
  ],
  method:
    'The controller and etcd were asked over SSH, through nodes that stayed on. Start times of units are from systemd on their new nodes.',
  async listRunning(run, node) {
    const units = await clientsOf(run).fleet.listInstances(node, run.signal);
    return { units, processes: findProcesses(units) };
  },
  describeUnit(unit) {
    const role = ROLE.exec(unit)?.[1]?.replace('-', ' ');
    return role === undefined ? undefined : { role, weight: WEIGHTS[unit] ?? 0 };
  },
  storage,
};

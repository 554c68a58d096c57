import { ClusterError } from '../../../core/model/errors';
import { quorumSize } from '../../../core/model/quorum';
import type { Run } from '../../../core/ports/step';
import { deleteKey } from '../clients/anyNode';
import type { CephMonitor } from '../clients/ceph';
import { ceph, hasCeph, listMonitors, MONITOR_CONTAINER } from './cephClient';
import { stopContainer, type LeavingNode } from './leavingNode';

interface Monitors {
  readonly count: number;
  /** Those on the node that leaves. */
  readonly own: readonly CephMonitor[];
  readonly othersUp: number;
  /** The others are no majority without the node's own. */
  readonly isNeeded: boolean;
}

/** @throws ClusterError quorumLost if Ceph would lose its majority without the node's monitor */
export async function refuseToBreakMajority(run: Run, node: LeavingNode): Promise<void> {
  const { count, own, othersUp } = await readMonitors(run, node);
  const staying = count - own.length;
  if (othersUp < quorumSize(staying)) {
    throw new ClusterError(
      `Ceph, the platform's storage, would lose its majority: only ${othersUp} of ${staying} other monitors are up. Check deis-store-monitor on the other nodes, or power them on. Then try again.`,
      { code: 'quorumLost', remedy: 'powerOnNode' },
    );
  }
}

/**
 * Call this right before the node's units stop. A stopped monitor counts until it is removed, and the others may be too few to remove
 * it: with four monitors, two are no majority. If they are enough, the monitor stays, so that the node can return.
 */
export async function releaseMonitor(run: Run, node: LeavingNode): Promise<void> {
  if (!(await hasCeph(run))) return;
  const { own, isNeeded } = await readMonitors(run, node);
  if (isNeeded) await dropMonitor(run, node, own);
}

/** A running monitor ends when it is dropped, and its unit can't start it again. */
async function dropMonitor(run: Run, node: LeavingNode, own: readonly CephMonitor[]): Promise<void> {
  await deleteKey(run, hostKey(node));
  for (const { name } of own) {
    await ceph(run, ['mon', 'remove', name], node.name);
  }
}

async function readMonitors(run: Run, { name, privateAddress }: LeavingNode): Promise<Monitors> {
  const monitors = await listMonitors(run, name);
  const own = monitors.filter(({ address }) => address === privateAddress);
  const othersUp = monitors.filter(({ isUp, address }) => isUp && address !== privateAddress).length;
  return { count: monitors.length, own, othersUp, isNeeded: othersUp < quorumSize(monitors.length) };
}

/** Call this before the node leaves etcd. With an even number of monitors, Ceph loses its majority one node earlier than etcd. */
export async function removeSpareMonitor(run: Run, node: LeavingNode): Promise<void> {
  if (!(await hasCeph(run))) return;
  const { count, own } = await readMonitors(run, node);
  if (count % 2 === 0) await dropMonitor(run, node, own);
}

/** Removes a monitor that has stopped. Call this first: with one more node lost, Ceph may have no majority while it counts. */
export async function removeStoppedMonitor(run: Run, node: LeavingNode): Promise<void> {
  const { own } = await readMonitors(run, node);
  if (!own.some(({ isUp }) => isUp)) await dropMonitor(run, node, own);
}

/** Removes the monitor of a node that leaves. */
export async function removeMonitor(run: Run, node: LeavingNode): Promise<void> {
  // Deleted first, so that clients stop using it.
  await deleteKey(run, hostKey(node));
  const { own, isNeeded } = await readMonitors(run, node);
  for (const { name, isUp } of own) {
    // A running monitor would join again. But without it, the others may be too few to remove it.
    if (isUp && !isNeeded) await stopContainer(run, node, MONITOR_CONTAINER);
    await ceph(run, ['mon', 'remove', name], node.name);
    if (isUp && isNeeded) await stopContainer(run, node, MONITOR_CONTAINER);
  }
}

const hostKey = ({ privateAddress }: LeavingNode): string => `/deis/store/hosts/${privateAddress}`;

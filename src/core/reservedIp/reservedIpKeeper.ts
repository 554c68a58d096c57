import { moveIfLost } from './moveReservedIp';
import { readReservedIp } from './readReservedIp';
import { instanceIds, readMachines } from '../provision/readMachines';
import { ClusterError, isCancelled } from '../model/errors';
import { nodesWithRouter } from '../model/cluster/router';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { startsOnDemand } from '../model/machines/providers';
import type { Disposable } from '../ports/host';
import { ClusterPoller } from '../watch/clusterPoller';
import { realTime, type UserTime } from '../watch/pollInterval';
import { hasFinished } from '../operations/finishedSetup';
import type { OperatorParts } from '../operations/operatorParts';
import { followMover } from './reservedIpToken';
import type { Run } from '../ports/step';

/** Two API calls each time: 720 an hour, of the 5,000 that DigitalOcean allows a token. */
const INTERVAL_MS = 10_000;

/**
 * Moves the reserved IP of a cluster whose node is dead, unless the cluster does that itself. It works while the window is open, also if no
 * view shows the cluster. A move takes no lock: the provider allows one at a time.
 */
export class ReservedIpKeeper implements Disposable {
  readonly #poller: ClusterPoller;
  readonly #subscription: Disposable;
  readonly #startedAt: number;
  /** By cluster, so that the log has each failure once. */
  readonly #failures = new Map<string, string>();
  #watching: Disposable | undefined;

  constructor(
    private readonly parts: OperatorParts,
    time: UserTime = realTime,
  ) {
    this.#startedAt = time.now();
    this.#poller = new ClusterPoller({
      clusters: () => parts.deps.observer.snapshots(),
      time,
      intervalMs: INTERVAL_MS,
      markOf: (cluster) => this.#markOf(cluster),
      read: ({ id }, signal) => this.#check(id, signal),
      forget: (id) => this.#failures.delete(id),
    });
    this.#subscription = parts.deps.observer.onDidChange(() => this.#follow());
    this.#follow();
  }

  dispose(): void {
    this.#subscription.dispose();
    this.#poller.dispose();
  }

  #follow(): void {
    if (this.parts.deps.observer.snapshots().some((cluster) => this.#markOf(cluster) !== undefined)) {
      this.#watching ??= this.#poller.watch();
      this.#poller.noticeChange();
    } else {
      this.#watching?.dispose();
      this.#watching = undefined;
    }
  }

  #markOf(cluster: ClusterSnapshot): string | undefined {
    const journal = this.parts.clusterStore.get(cluster.id);
    if (journal?.reservedIp === undefined) return undefined;
    if (!hasFinished(journal) || journal.isDestroying) return undefined;
    // Checking the cluster would start the practice cloud in every window.
    if (startsOnDemand(cluster) && (cluster.seenAt ?? 0) < this.#startedAt) return undefined;
    const holder = cluster.nodes.find(({ name }) => name === cluster.reservedIp?.node);
    return [holder?.state, holder?.lacksQuorum, nodesWithRouter(cluster).some((node) => node === holder)].join();
  }

  async #move(run: Run): Promise<void> {
    const ip = await readReservedIp(run);
    if (ip === undefined || ip.isLocked) return;
    // While all machines exist, the user has unassigned it. Repair Cluster undoes that.
    if (ip.instanceId === undefined && (await readMachines(run)).length === instanceIds(run.journal.data).length)
      return;
    if (await moveIfLost(run, ip)) void this.parts.deps.observer.refresh(run.clusterId).catch(() => undefined);
  }

  async #check(clusterId: string, lifetime: AbortSignal): Promise<void> {
    const { deps, operations, runner } = this.parts;
    try {
      await operations.beside(clusterId, lifetime, async (signal) => {
        const run = await runner.open(clusterId, signal);
        // Asking the nodes is slow while some are dead, so it comes first only if they should do the move.
        const movesByItself = run.journal.data.reservedIp?.movesByItself === true;
        if (movesByItself && (await followMover(this.parts, run))) return;
        await this.#move(run);
        if (!movesByItself) await followMover(this.parts, run);
      });
      this.#failures.delete(clusterId);
    } catch (error) {
      const code = ClusterError.is(error) ? error.code : 'other';
      if (lifetime.aborted || isCancelled(error) || code === 'locked' || this.#failures.get(clusterId) === code) return;
      this.#failures.set(clusterId, code);
      deps.log.warn(`${clusterId}: can't check or move the reserved IP: ${String(error)}`);
    }
  }
}

import { once } from 'node:events';
import { ClusterError, isCancelled } from '../model/errors';
import { ensureSameAccount } from '../provision/account';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { OperatorParts } from '../operations/operatorParts';
import type { Journal } from '../model/cluster/journal';
import { runPlan } from '../steps/runPlan';
import type { Run } from '../ports/step';
import type { Disposable } from '../ports/host';
import { WatchedLoop } from '../watch/watchedLoop';
import { dnsRecordsStep } from '../provision/dnsRecords/dnsSteps';
import { selfMovingAddress } from '../model/cluster/reservedIp';
import { isRouter, isStarted } from '../model/cluster/router';
import { managedDomain } from '../provision/dnsRecords/syncRecords';

/** Long enough for a router to restart. Both pauses are measured on the provider's clock. */
const SETTLED_MS = 60_000;
const AFTER_FAILURE_MS = 10 * 60_000;

/** Updates the DNS records of the clusters that are watched when routers have moved to other nodes. */
export class RecordFollower {
  readonly #following = new Set<string>();
  /** By cluster: the operation under whose lock the records may change, and the latest such change. */
  readonly #hosts = new Map<string, { readonly run: Run; update?: Promise<void> }>();
  readonly #loop = new WatchedLoop(async (signal) => {
    const subscription = this.parts.deps.observer.onDidChange(() => this.#check(signal));
    this.#check(signal);
    await once(signal, 'abort');
    subscription.dispose();
  });

  constructor(private readonly parts: OperatorParts) {}

  watch(): Disposable {
    return this.#loop.watch();
  }

  async during<T>(run: Run, work: () => Promise<T>): Promise<T> {
    this.#hosts.set(run.clusterId, { run });
    try {
      return await work();
    } finally {
      const { update } = this.#hosts.get(run.clusterId) ?? {};
      this.#hosts.delete(run.clusterId);
      await update?.catch(() => undefined); // The follower has logged it.
    }
  }

  dispose(): void {
    this.#loop.dispose();
  }

  #check(signal: AbortSignal): void {
    for (const { id, provider } of this.parts.deps.observer.snapshots()) {
      if (this.#following.has(id) || !this.#isOutdated(id)) continue;
      this.#following.add(id);
      this.#follow(id, provider, signal)
        .catch((error: unknown) =>
          this.parts.deps.log.debug(`${id}: the DNS records no longer follow the routers: ${String(error)}`),
        )
        .finally(() => this.#following.delete(id));
    }
  }

  #isOutdated(id: string): boolean {
    const snapshot = this.parts.deps.observer.snapshots().find((one) => one.id === id);
    const journal = this.parts.clusterStore.get(id);
    return snapshot !== undefined && journal !== undefined && areRecordsOutdated(journal, snapshot);
  }

  async #follow(id: string, provider: ClusterSnapshot['provider'], signal: AbortSignal): Promise<void> {
    const { deps } = this.parts;
    const { clock } = await deps.openProvider(provider);
    for (let pauseMs = SETTLED_MS; ;) {
      await clock.sleep(pauseMs, signal);
      if (!this.#isOutdated(id)) return;
      try {
        await this.#update(id, signal);
        this.parts.changed();
        // Still outdated: the owner has pointed the name elsewhere.
        pauseMs = this.#isOutdated(id) ? AFTER_FAILURE_MS : SETTLED_MS;
      } catch (error) {
        // Cancelled: the window closes, or the cluster is being destroyed.
        if (signal.aborted || isCancelled(error)) return;
        const isBusy = ClusterError.is(error, 'locked');
        if (!isBusy) deps.log.error(`${id}: the DNS records could not be updated to match the routers`, error);
        pauseMs = isBusy ? SETTLED_MS : AFTER_FAILURE_MS;
      }
    }
  }

  async #update(clusterId: string, signal: AbortSignal): Promise<void> {
    const host = this.#hosts.get(clusterId);
    if (host === undefined) {
      const context = { signal, report: () => undefined };
      const steps = () => [dnsRecordsStep];
      await this.parts.runner.run({ clusterId, activity: 'working', context, needsQuorum: true, steps });
      return;
    }
    const run = { ...host.run, signal: AbortSignal.any([signal, host.run.signal]) };
    const options = { ownsSteps: false, onProgress: () => undefined, explain: ensureSameAccount };
    await (host.update = runPlan([dnsRecordsStep], run, options));
  }
}

/** Whether the routers that were last seen run on other nodes than the DNS records name. */
export function areRecordsOutdated(
  data: Readonly<Journal>,
  {
    state,
    units,
    unitsSeenAt,
    nodes,
    software,
  }: Pick<ClusterSnapshot, 'software' | 'state' | 'units' | 'unitsSeenAt' | 'nodes'>,
): boolean {
  const target = managedDomain({ journal: { data } });
  const isKnown = ['healthy', 'degraded', 'atRisk'].includes(state) && unitsSeenAt === undefined;
  // Without records, the setup or Configure Platform is not finished.
  if (target === undefined || data.dnsRecords === undefined || data.nodeChange !== undefined || !isKnown) return false;
  const routers = units
    .filter((unit) => isRouter({ software }, unit.name) && isStarted(unit) && !unit.isStale)
    .map(({ node }) => node);
  const reserved = selfMovingAddress(data);
  const wanted =
    reserved === undefined
      ? nodes.filter(({ name }) => routers.includes(name)).flatMap(({ publicAddress }) => publicAddress ?? [])
      : [reserved];
  const present = data.dnsRecords.filter(({ type, name }) => type === 'A' && name === target.domain);
  return (
    wanted.length > 0 && (wanted.length !== present.length || !present.every((record) => wanted.includes(record.data)))
  );
}

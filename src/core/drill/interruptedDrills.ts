import type { OperatorParts } from '../operations/operatorParts';
import { ClusterError } from '../model/errors';
import type { Disposable } from '../ports/host';
import { realTime } from '../watch/pollInterval';
import { recordDrillEnd, type DrillRecord, type DrillRecords } from './recordDrill';
import { describeRestoredPower, findStillOff, restorePower } from './restorePower';
import { outageWords } from '../model/machines/outage';

/** Another window may be killed while this one is open. */
const CHECK_INTERVAL_MS = 15_000;
/**
 * A power-on that the vendor can't complete takes minutes, and so does storage without a quorum. Nothing else can be done with the cluster
 * meanwhile.
 */
const PAUSE_MS = 10 * 60_000;

interface Restorer extends Disposable {
  watch(): Disposable;
  takeNotices(): string[];
}

/**
 * Powers on the nodes of drills whose window was killed, and lets the storage rebalance again. It does not ask: the nodes were on before the
 * drill, a cluster without them may not survive another failure, and powered-off machines are billed anyway.
 */
export function createNodeRestorer(parts: OperatorParts, records: DrillRecords): Restorer {
  const { deps, operations, runner } = parts;
  const lifetime = new AbortController();
  /** The time of the last attempt to clean up after each drill. */
  const triedAt = new Map<string, number>();
  let running: Promise<void> | undefined;
  let lastNotice = '';

  let notices: string[] = [];
  function notify(notice: string): void {
    if (notice === lastNotice) return; // A node that can't be powered on is tried again and again.
    lastNotice = notice;
    deps.log.warn(notice);
    notices.push(notice);
    parts.changed();
  }

  const keyOf = (clusterId: string, { requestedAt }: DrillRecord): string => `${clusterId} ${requestedAt}`;

  async function isPaused(clusterId: string): Promise<boolean> {
    const record = await records.read(clusterId);
    return record !== undefined && realTime.now() < (triedAt.get(keyOf(clusterId, record)) ?? 0) + PAUSE_MS;
  }

  async function restore(clusterId: string): Promise<void> {
    // Rejects with locked while the drill still runs, in any window.
    await operations.run(clusterId, { activity: 'working', signal: lifetime.signal }, async (signal) => {
      const record = await records.read(clusterId);
      if (record !== undefined) {
        const run = await runner.open(clusterId, signal);
        // The owner may have replaced a node since.
        const nodes = record.nodes.filter((name) => run.journal.data.nodes.some((node) => node.name === name));
        const left = await restorePower(run, nodes);
        signal.throwIfAborted();
        if (nodes.length > 0) {
          const restored = describeRestoredPower(nodes, left, outageWords(run.journal.data.spec));
          notify(`A fault drill on ${parts.snapshotOf(clusterId).name} was interrupted. ${restored}`);
        }
        const isSlow =
          left.length === 0 ||
          left.some(({ error }) => ClusterError.is(error, 'timedOut', 'outcomeUnknown', 'cloudRefused'));
        if (isSlow) triedAt.set(keyOf(clusterId, record), realTime.now());
        await recordDrillEnd(run, records, { ...record, nodes: findStillOff(left) });
      } else {
        await records.remove(clusterId);
      }
    });
    await deps.observer.refresh(clusterId);
  }

  async function restoreAll(): Promise<void> {
    for (const id of await records.clusterIds()) {
      try {
        if (!(await isPaused(id))) await restore(id);
      } catch (error) {
        if (ClusterError.is(error, 'notFound'))
          await records.remove(id); // The cluster was destroyed.
        else if (!ClusterError.is(error, 'locked'))
          deps.log.debug(`${id}: can't end its fault drill: ${String(error)}`);
      }
    }
  }

  const check = (): Promise<void> => (running ??= restoreAll().finally(() => (running = undefined)));

  async function repeat(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await check();
      await realTime.sleep(CHECK_INTERVAL_MS, signal);
    }
  }

  void check();
  return {
    watch() {
      const stop = new AbortController();
      void repeat(AbortSignal.any([stop.signal, lifetime.signal]));
      return { dispose: () => stop.abort() };
    },
    takeNotices() {
      const taken = notices;
      notices = [];
      return taken;
    },
    dispose: () => lifetime.abort(),
  };
}

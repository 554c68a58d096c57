import type { OperatorParts } from '../operations/operatorParts';
import { isPublic } from '../model/machines/providers';
import type { Disposable } from '../ports/host';
import { ClusterPoller } from '../watch/clusterPoller';
import { realTime } from '../watch/pollInterval';

const INTERVAL_MS = 30_000;

export interface RosterFollower extends Disposable {
  /** Polls until the returned handle is disposed. */
  watch(): Disposable;
  /** Without an id, all clusters. Never rejects. */
  refresh(clusterId?: string): Promise<void>;
}

/** Shows the changes that other computers make to the nodes. */
export function followRosters(parts: OperatorParts): RosterFollower {
  const { deps, clusterStore, operations, runner } = parts;
  const hasRoster = (id: string): boolean => {
    const journal = clusterStore.get(id);
    return journal?.isFormed === true && isPublic(journal.spec) && parts.platformOf(id).roster !== undefined;
  };
  const poller = new ClusterPoller({
    clusters: () => deps.observer.snapshots(),
    time: realTime,
    intervalMs: INTERVAL_MS,
    markOf: ({ id, state }) => (hasRoster(id) ? state : undefined),
    async read({ id }, signal) {
      // An operation keeps its own journal up to date.
      if (operations.activityOf(id) !== undefined) return;
      const before = JSON.stringify(clusterStore.get(id));
      try {
        await runner.catchUp(id, signal);
        if (JSON.stringify(clusterStore.get(id)) === before) return;
        parts.changed();
        await deps.observer.refresh(id);
      } catch (error) {
        deps.log.debug(`Can't read the list of nodes of ${id}: ${String(error)}`);
      }
    },
    forget: () => undefined,
  });
  const subscription = deps.observer.onDidChange(() => poller.noticeChange());
  return {
    watch: () => poller.watch(),
    async refresh(clusterId) {
      const ids = clusterId === undefined ? clusterStore.all().map(({ id }) => id) : [clusterId];
      await Promise.all(ids.filter(hasRoster).map((id) => poller.refresh(id)));
    },
    dispose() {
      subscription.dispose();
      poller.dispose();
    },
  };
}

import { Cache } from './cache';
import { ClusterWatch, type WatchDeps } from './clusterWatch';
import { FirewallList } from './firewallList';
import { realTime, type UserTime } from './pollInterval';
import type { Observer } from './tracked';
import { Listeners } from './listeners';
import { WatchedLoop } from './watchedLoop';

export interface ObserverDeps extends Pick<WatchDeps, 'providers' | 'log'> {
  readonly cacheFolder: string;
  /** For tests; the default is this computer's time. */
  readonly time?: UserTime;
}

/** Keeps the observed state of every tracked cluster. It makes calls only while there are watchers, and for a refresh. */
export function createObserver(deps: ObserverDeps): Observer {
  const cache = new Cache(deps.cacheFolder, deps.log);
  const time = deps.time ?? realTime;
  const firewalls = new FirewallList(time);
  const watches = new Map<string, ClusterWatch>();
  const { add: onDidChange, notify } = new Listeners();
  const polling = new WatchedLoop((signal) => {
    watches.forEach((watch) => watch.start());
    signal.addEventListener('abort', () => watches.forEach((watch) => watch.stop()));
    return Promise.resolve();
  });
  let isDisposed = false;

  return {
    track(cluster) {
      if (isDisposed) return; // A journal was still being read.
      const known = watches.get(cluster.id);
      if (known !== undefined) {
        known.track(cluster);
        return;
      }
      const watch = new ClusterWatch({ ...deps, cache, time, firewalls, onDidChange: notify }, cluster);
      watches.set(cluster.id, watch);
      if (polling.isRunning) {
        watch.start();
      }
      notify();
    },
    untrack(id) {
      const watch = watches.get(id);
      if (watch !== undefined) {
        watch.dispose();
        watches.delete(id);
        void cache.remove(id);
        notify();
      }
    },
    snapshots: () =>
      [...watches.values()].sort((a, b) => b.cluster.createdAt - a.cluster.createdAt).map((watch) => watch.snapshot),
    onDidChange,
    watch: () => polling.watch(),
    async refresh(clusterId) {
      const chosen = [...watches.values()].filter(({ cluster }) => clusterId === undefined || cluster.id === clusterId);
      await Promise.all(chosen.map((watch) => watch.refresh()));
    },
    dispose() {
      isDisposed = true;
      watches.forEach((watch) => watch.dispose());
      watches.clear();
    },
  };
}

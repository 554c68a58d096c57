import { createCache } from './cache';
import { ClusterWatch, type WatchDeps } from './clusterWatch';
import { FirewallList } from './firewallList';
import { realTime, type UserTime } from './pollInterval';
import type { Observer } from './tracked';

export interface ObserverDeps extends Pick<WatchDeps, 'providers' | 'log'> {
  readonly cacheFolder: string;
  /** For tests; the default is this computer's time. */
  readonly time?: UserTime;
}

/** Keeps the observed state of every tracked cluster. It makes calls only while there are watchers, and for a refresh. */
export function createObserver(deps: ObserverDeps): Observer {
  const cache = createCache(deps.cacheFolder, deps.log);
  const time = deps.time ?? realTime;
  const firewalls = new FirewallList(time);
  const watches = new Map<string, ClusterWatch>();
  const listeners = new Set<() => void>();
  const watchers = new Set<object>();
  const notify = (): void => listeners.forEach((listener) => listener());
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
      if (watchers.size > 0) {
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
    onDidChange(listener) {
      const entry = (): void => listener();
      listeners.add(entry);
      return { dispose: () => listeners.delete(entry) };
    },
    watch() {
      const handle = {};
      watchers.add(handle);
      watches.forEach((watch) => watch.start());
      return {
        dispose() {
          watchers.delete(handle);
          if (watchers.size === 0) {
            watches.forEach((watch) => watch.stop());
          }
        },
      };
    },
    async refresh(clusterId) {
      const chosen = [...watches.values()].filter(({ cluster }) => clusterId === undefined || cluster.id === clusterId);
      await Promise.all(chosen.map((watch) => watch.refresh()));
    },
    dispose() {
      isDisposed = true;
      watches.forEach((watch) => watch.dispose());
      watches.clear();
      listeners.clear();
      watchers.clear();
    },
  };
}

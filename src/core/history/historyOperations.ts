import path from 'node:path';
import { ClusterError } from '../model/errors';
import type { ClusterSnapshot } from '../model/snapshot';
import type { OperatorParts } from '../cluster/operatorParts';
import { acquireLock } from '../plan/lock';
import type { Disposable } from '../ports/disposable';
import { realTime } from '../watch/pollInterval';
import { AppList } from './appList';
import { HistoryFiles } from './historyFile';
import { measure, routersOf } from './measure';
import type { Sample } from './sample';
import { Sampler } from './sampler';
import { Listeners } from '../watch/listeners';

/** Samples of nodes, routers and apps. */
export interface HistoryOperations extends Disposable {
  /** Takes samples more often until the returned handle is disposed. The tree calls it while it is visible. */
  watch(): Disposable;
  /** The samples of the last 30 days, oldest first. */
  read(clusterId: string): Promise<readonly Sample[]>;
  /** Called after this window has taken a sample. */
  onDidSample(listener: (clusterId: string) => void): Disposable;
}

export function createHistoryOperations(parts: OperatorParts): HistoryOperations {
  const { deps, clusterStore } = parts;
  const files = new HistoryFiles(path.join(deps.storageFolder, 'history'));
  const listeners = new Listeners<string>();
  const apps = new AppList({ time: realTime, ask: (cluster, signal) => listRunningApps(parts, cluster, signal) });
  const sampler = new Sampler({
    files,
    time: realTime,
    log: deps.log,
    clusters: () => deps.observer.snapshots(),
    refresh: (id) => deps.observer.refresh(id),
    async measure(cluster, known, signal) {
      const provider = await deps.openProvider(cluster.provider);
      const routers = routersOf(cluster);
      return await apps.measure(cluster, { known, signal }, (running) =>
        measure(provider, { routers, apps: running }, signal),
      );
    },
    exclusively: async (id, work) => {
      const lock = await acquireLock(`${files.fileOf(id)}.lock`, id, 'working');
      try {
        await work();
      } finally {
        await lock.release();
      }
    },
    existingIds: () => clusterStore.folder.ids(),
    onSample: listeners.notify,
  });
  return {
    watch: () => sampler.watch(),
    read: (clusterId) => files.read(clusterId, realTime.now()),
    onDidSample: listeners.add,
    dispose: () => sampler.dispose(),
  };
}

/** The names of the apps that have processes. Undefined: the platform does not answer, or this computer can't log in. */
async function listRunningApps(
  { deps, jobs }: OperatorParts,
  { id, platform }: ClusterSnapshot,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> {
  if (platform === undefined || platform.state === 'notInstalled') return undefined;
  try {
    const run = await jobs.open(id, signal);
    const apps = await run.platform.apps.list(run);
    const hasProcess = (structure: Readonly<Record<string, number>>): boolean =>
      Object.values(structure).some((count) => count > 0);
    return apps.filter(({ structure }) => hasProcess(structure)).map((app) => app.id);
  } catch (error) {
    signal.throwIfAborted();
    if (!ClusterError.is(error, 'loginRejected')) {
      deps.log.debug(`${id}: the apps could not be listed: ${String(error)}`);
    }
    return undefined;
  }
}

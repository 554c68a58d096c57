import path from 'node:path';
import { ClusterError } from '../model/errors';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { OperatorParts } from '../operations/operatorParts';
import { acquireLock } from '../steps/lock';
import { realTime, type UserTime } from '../watch/pollInterval';
import { HistoryFiles } from './historyFile';
import { measure, routersOf, type Answers, type RunningApp } from './measure';
import { Sampler } from './sampler';
import { Listeners } from '../watch/listeners';

/** Samples of nodes, routers and apps. */
export type HistoryOperations = ReturnType<typeof createHistoryOperations>;

export function createHistoryOperations(parts: OperatorParts) {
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
    async measure(cluster, { known, latest }, signal) {
      const provider = await deps.openProvider(cluster.provider);
      const routers = routersOf(cluster, latest);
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
    /** Takes samples more often until the returned handle is disposed. The tree calls it while it is visible. */
    watch: () => sampler.watch(),
    /** The samples of the last 30 days, oldest first. */
    read: (clusterId: string) => files.read(clusterId, realTime.now()),
    /** Called after this window has taken a sample. */
    onDidSample: listeners.add,
    dispose: () => sampler.dispose(),
  };
}

/** The names of the public apps that have processes. Undefined: the platform does not answer, or this computer can't log in. */
async function listRunningApps(
  { deps, runner }: OperatorParts,
  { id, platform }: ClusterSnapshot,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> {
  if (platform === undefined || platform.state === 'notInstalled') return undefined;
  try {
    const run = await runner.open(id, signal);
    const apps = await run.platform.apps.list(run);
    const hasProcess = (structure: Readonly<Record<string, number>>): boolean =>
      Object.values(structure).some((count) => count > 0);
    return apps.filter(({ structure, isPrivate }) => hasProcess(structure) && isPrivate !== true).map((app) => app.id);
  } catch (error) {
    signal.throwIfAborted();
    if (!ClusterError.is(error, 'loginRejected')) {
      deps.log.debug(`${id}: the apps could not be listed: ${String(error)}`);
    }
    return undefined;
  }
}

/** How long the list of apps is used before the platform is asked again, unless other apps have processes now. */
const APPS_AGE_MS = 5 * 60_000;
const PREFIX = 'app/';

interface AppListDeps {
  readonly time: Pick<UserTime, 'now'>;
  /** The names of the apps that have processes. Undefined: the platform does not answer. */
  ask(cluster: ClusterSnapshot, signal: AbortSignal): Promise<readonly string[] | undefined>;
}

/** The apps that have processes. While the platform does not answer, those that were known before. */
export class AppList {
  readonly #lists = new Map<
    string,
    { readonly at: number; readonly mark: string; readonly names: readonly string[] }
  >();

  constructor(private readonly deps: AppListDeps) {}

  /** Calls `measure` with the apps. `known`: routers and apps that have answered before. */
  async measure(
    cluster: ClusterSnapshot,
    { known, signal }: { readonly known: ReadonlySet<string>; readonly signal: AbortSignal },
    measure: (apps: readonly RunningApp[]) => Promise<Answers | undefined>,
  ): Promise<Answers | undefined> {
    const answers = await measure(await this.#read(cluster, known, signal));
    return answers === undefined ? undefined : await this.#withoutStopped(cluster, answers, signal);
  }

  async #read(cluster: ClusterSnapshot, known: ReadonlySet<string>, signal: AbortSignal): Promise<RunningApp[]> {
    const list = this.#lists.get(cluster.id);
    const isCurrent = list?.mark === markOf(cluster) && Math.abs(this.deps.time.now() - list.at) < APPS_AGE_MS;
    const names = isCurrent ? list.names : ((await this.#ask(cluster, signal)) ?? list?.names ?? appNames(known));
    // The router goes by the first label.
    return names.map((name) => ({ name, host: `${name}.${cluster.domain ?? 'local'}` }));
  }

  /** An app that does not answer may have been scaled to zero or destroyed since the list was read. That is no outage. */
  async #withoutStopped(cluster: ClusterSnapshot, answers: Answers, signal: AbortSignal): Promise<Answers> {
    if (appNames(answers.down).length === 0) return answers;
    const names = await this.#ask(cluster, signal);
    if (names === undefined) return answers;
    const isStopped = (target: string): boolean =>
      target.startsWith(PREFIX) && !names.includes(target.slice(PREFIX.length));
    return { ...answers, down: answers.down.filter((target) => !isStopped(target)) };
  }

  async #ask(cluster: ClusterSnapshot, signal: AbortSignal): Promise<readonly string[] | undefined> {
    const names = await this.deps.ask(cluster, signal);
    if (names !== undefined) this.#lists.set(cluster.id, { at: this.deps.time.now(), mark: markOf(cluster), names });
    return names;
  }
}

const markOf = ({ processes = [] }: ClusterSnapshot): string =>
  [...new Set(processes.map(({ app }) => app))].sort().join();

const appNames = (targets: Iterable<string>): string[] =>
  [...targets].flatMap((target) => (target.startsWith(PREFIX) ? target.slice(PREFIX.length) : []));

import pLimit from 'p-limit';
import { hasPlatform, type App, type AppDetails, type ClusterApps } from '../model/cluster/apps';
import { ClusterError, isCancelled } from '../model/errors';
import { findHttpVariables, secureHostsOf } from '../model/apps/https';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { Log } from '../ports/host';
import type { PlatformRun } from '../ports/platform';
import { ClusterPoller, type Polling } from '../watch/clusterPoller';
import { localPortOf } from './appAddresses';
import { SteadyMemory } from './steadyMemory';
import { processName } from '../model/apps/processes';

/** One small request to each cluster. */
const INTERVAL_MS = 10_000;
/** The tree asks for the details of an open row at least every 20 seconds. */
const OPEN_MS = 45_000;
/** Domains and configuration may change without a new process. */
const DETAILS_MS = 30_000;
const READS_AT_ONCE = 4;

/** What is known about one cluster. */
interface Known {
  apps?: ClusterApps;
  /** `mark` is a fingerprint of the app's state. The details are outdated when it changes. */
  readonly details: Map<string, { readonly details: AppDetails; readonly readAt: number; readonly mark: string }>;
  /** For each app, its `plainValues`. They are read again when `mark` changes. */
  readonly plain: Map<string, { readonly names: string[]; readonly mark: string }>;
  /** When the tree last asked for the details of an app. */
  readonly askedAt: Map<string, number>;
  readonly memory: SteadyMemory;
  /** Counts the refreshes, each of which outdates the details. */
  changes: number;
}

export interface AppWatchDeps extends Pick<Polling, 'clusters' | 'time'> {
  open(clusterId: string, signal: AbortSignal): Promise<PlatformRun>;
  readonly log: Log;
  onDidChange(): void;
}

/** Keeps the last known apps of all clusters. Reads them while there are watchers. */
export class AppWatch extends ClusterPoller {
  readonly #known = new Map<string, Known>();

  constructor(private readonly deps: AppWatchDeps) {
    super({
      ...deps,
      intervalMs: INTERVAL_MS,
      // Each release starts new processes, so their list, which is read anyway, shows most changes of apps at once.
      markOf: (cluster) => (hasPlatform(cluster) ? markOf(cluster) : undefined),
      read: (cluster, signal) => this.#read(cluster, signal),
      forget: (id) => this.#known.delete(id),
    });
  }

  appsOf(clusterId: string): ClusterApps | undefined {
    return this.#known.get(clusterId)?.apps;
  }

  /** Undefined until they are read, which happens soon after the first call and as long as the calls go on. */
  detailsOf(clusterId: string, app: string): AppDetails | undefined {
    const known = this.#knownOf(clusterId);
    if (!this.#isOpen(known, app)) this.wake();
    known.askedAt.set(app, this.deps.time.now());
    return known.details.get(app)?.details;
  }

  /** The details that `detailsOf` keeps current. This call does not have them read. */
  currentDetailsOf(clusterId: string, app: string): AppDetails | undefined {
    const known = this.#known.get(clusterId);
    return known !== undefined && this.#isOpen(known, app) ? known.details.get(app)?.details : undefined;
  }

  /** Call it after a change of an app. */
  async reread(clusterId: string): Promise<void> {
    this.#knownOf(clusterId).changes += 1;
    await this.refresh(clusterId);
  }

  #knownOf(clusterId: string): Known {
    const known = this.#known.get(clusterId) ?? {
      details: new Map(),
      plain: new Map(),
      askedAt: new Map(),
      memory: new SteadyMemory(),
      changes: 0,
    };
    this.#known.set(clusterId, known);
    return known;
  }

  async #read(cluster: ClusterSnapshot, signal: AbortSignal): Promise<void> {
    const known = this.#knownOf(cluster.id);
    const before = stateOf(known);
    try {
      const run = await this.deps.open(cluster.id, signal);
      const listed = (await run.platform.apps.list(run)).sort((a, b) => (a.id < b.id ? -1 : 1));
      const steady = known.memory.apply(listed, this.deps.time.now(), (app) => markOf(cluster, app));
      const apps = await this.#withPlainValues(run, cluster, steady);
      const open = apps.filter(({ id }) => this.#isOpen(known, id));
      await Promise.all(open.map((app) => this.#readDetails(run, cluster, app)));
      const localPort = localPortOf(run);
      known.apps = { apps, seenAt: this.deps.time.now(), ...(localPort === undefined ? {} : { localPort }) };
    } catch (error) {
      if (signal.aborted || isCancelled(error)) return;
      const { apps = [], seenAt, localPort } = known.apps ?? {};
      const needsLogin = ClusterError.is(error, 'loginRejected');
      if (!needsLogin) this.deps.log.debug(`Can't read the apps of ${cluster.id}: ${String(error)}`);
      const problem = ClusterError.is(error) ? error.message : "Can't read the apps.";
      known.apps = {
        apps,
        ...(seenAt === undefined ? {} : { seenAt }),
        ...(localPort === undefined ? {} : { localPort }),
        problem,
        ...(needsLogin ? { needsLogin } : {}),
      };
    }
    if (!signal.aborted && stateOf(known) !== before) this.deps.onDidChange();
  }

  /** A certificate may come long after the variables that have its address. Only the names are kept, because values may be secrets. */
  async #withPlainValues(run: PlatformRun, cluster: ClusterSnapshot, apps: readonly App[]): Promise<readonly App[]> {
    const hosts = secureHostsOf(apps);
    if (hosts.length === 0) return apps;
    const { plain, changes } = this.#knownOf(cluster.id);
    return await pLimit(READS_AT_ONCE).map(apps, async (app) => {
      const mark = JSON.stringify([changes, hosts, markOf(cluster, app.id)]);
      if (plain.get(app.id)?.mark !== mark)
        await run.platform.apps.readConfig(run, app.id).then(
          (values) => plain.set(app.id, { names: Object.keys(findHttpVariables(values, hosts)), mark }),
          (error: unknown) => this.deps.log.debug(`Can't read the variables of ${app.id}: ${String(error)}`),
        );
      const { names = [] } = plain.get(app.id) ?? {};
      return names.length === 0 ? app : { ...app, plainValues: names };
    });
  }

  async #readDetails(run: PlatformRun, cluster: ClusterSnapshot, { id, structure }: App): Promise<void> {
    const { details, changes } = this.#knownOf(cluster.id);
    const mark = JSON.stringify([changes, structure, markOf(cluster, id)]);
    const last = details.get(id);
    const now = this.deps.time.now();
    const isOrdering = last?.details.certificates?.some(({ state }) => state === 'ordering') === true;
    if (last?.mark === mark && !isOrdering && now - last.readAt < DETAILS_MS) return;
    try {
      details.set(id, { details: await run.platform.apps.readDetails(run, id), readAt: now, mark });
    } catch (error) {
      if (!ClusterError.is(error, 'notFound')) throw error; // The app has just been destroyed.
    }
  }

  #isOpen({ askedAt }: Known, app: string): boolean {
    return this.deps.time.now() - (askedAt.get(app) ?? -Infinity) < OPEN_MS;
  }
}

/** Without the times, which change at each check. */
const stateOf = ({ apps, details }: Known): string =>
  JSON.stringify([apps && { ...apps, seenAt: 0 }, [...details].map(([app, entry]) => [app, entry.details])]);

const markOf = ({ processes = [] }: ClusterSnapshot, onlyApp?: string): string =>
  JSON.stringify(
    processes
      .filter(({ app }) => onlyApp === undefined || app === onlyApp)
      .map((process) => [processName(process), process.machineId, process.state]),
  );

import { ClusterError, isCancelled } from '../model/errors';
import { hasPlatform, isAppUnit, parseProcessUnit, type App, type AppDetails, type ClusterApps } from '../model/apps';
import type { ClusterSnapshot } from '../model/snapshot';
import type { Run } from '../ports/step';
import type { Disposable } from '../ports/disposable';
import type { Log } from '../ports/log';
import type { UserTime } from '../watch/pollInterval';
import { SharedReads } from '../watch/sharedReads';
import { WatchedLoop } from '../watch/watchedLoop';
import { readDetails } from '../../platforms/deis/apps/appDetails';
import type { Controller } from '../../platforms/deis/clients/controllerApi';

/** One small request to the controller of each cluster. */
const INTERVAL_MS = 10_000;
/** The tree asks for the details of an open row at least every 20 seconds. */
const OPEN_MS = 45_000;
/** Domains and configuration may change without a new process. */
const DETAILS_MS = 30_000;

interface KnownDetails {
  readonly details: AppDetails;
  readonly readAt: number;
  /** What a change of the app changes too. */
  readonly mark: string;
}

export interface AppWatchDeps {
  clusters(): readonly ClusterSnapshot[];
  open(clusterId: string, signal: AbortSignal): Promise<Run>;
  withController<T>(run: Run, work: (controller: Controller) => Promise<T>): Promise<T>;
  readonly time: UserTime;
  readonly log: Log;
  onDidChange(): void;
}

/** Keeps the last known apps of all clusters. Reads them while there are watchers. */
export class AppWatch implements Disposable {
  readonly #apps = new Map<string, ClusterApps>();
  readonly #details = new Map<string, KnownDetails>();
  /** When the tree last asked for the details of an app. */
  readonly #askedAt = new Map<string, number>();
  readonly #reads = new SharedReads();
  /** Clusters whose next read takes no details as known. */
  readonly #changed = new Set<string>();
  /** By cluster, the units of its apps at the last check. */
  readonly #marks = new Map<string, string>();
  readonly #lifetime = new AbortController();
  readonly #loop = new WatchedLoop((signal) => this.#run(signal));
  #pause: AbortController | undefined;

  constructor(private readonly deps: AppWatchDeps) {}

  appsOf(clusterId: string): ClusterApps | undefined {
    return this.#apps.get(clusterId);
  }

  /** Undefined until they are read, which happens soon after the first call and as long as the calls go on. */
  detailsOf(clusterId: string, app: string): AppDetails | undefined {
    const key = keyOf(clusterId, app);
    const wasOpen = this.#isOpen(key);
    this.#askedAt.set(key, this.deps.time.now());
    if (!wasOpen) this.#pause?.abort();
    return this.#details.get(key)?.details;
  }

  watch(): Disposable {
    return this.#loop.watch();
  }

  /**
   * Call it when the state of a cluster has changed. Each release starts new units, so fleet's list, which is read anyway, shows
   * most changes of apps at once.
   */
  noticeChange(): void {
    if (!this.#loop.isRunning) return;
    for (const cluster of this.deps.clusters().filter(hasPlatform)) {
      const mark = markOf(cluster, isAppUnit);
      if (this.#marks.get(cluster.id) === mark) continue;
      this.#marks.set(cluster.id, mark);
      void this.#check(cluster.id);
    }
  }

  /** Reads the apps of a cluster again after a change. Never rejects. */
  async refresh(clusterId: string): Promise<void> {
    this.#changed.add(clusterId);
    this.#reads.expire(clusterId);
    await this.#check(clusterId);
  }

  dispose(): void {
    this.#lifetime.abort();
    this.#loop.dispose();
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted && !this.#lifetime.signal.aborted) {
      const pause = new AbortController();
      this.#pause = pause;
      // A cluster whose nodes do not answer must not delay the others.
      for (const cluster of this.deps.clusters().filter(hasPlatform)) void this.#check(cluster.id);
      this.#forgetDestroyed();
      await this.deps.time.sleep(INTERVAL_MS, AbortSignal.any([signal, pause.signal]));
    }
  }

  #check(clusterId: string): Promise<void> {
    return this.#reads.run(clusterId, () => this.#read(clusterId));
  }

  #expireDetails(clusterId: string): void {
    for (const [key, known] of this.#details) {
      if (key.startsWith(`${clusterId}/`)) this.#details.set(key, { ...known, mark: '' });
    }
  }

  async #read(clusterId: string): Promise<void> {
    const { signal } = this.#lifetime;
    if (this.#changed.delete(clusterId)) this.#expireDetails(clusterId);
    const before = JSON.stringify(this.#stateOf(clusterId));
    try {
      const run = await this.deps.open(clusterId, signal);
      await this.deps.withController(run, async (controller) => {
        const apps = (await controller.listApps()).sort((a, b) => (a.id < b.id ? -1 : 1));
        await Promise.all(apps.map((app) => this.#readDetails(clusterId, app, controller)));
        this.#apps.set(clusterId, { apps, seenAt: this.deps.time.now() });
      });
    } catch (error) {
      if (signal.aborted || isCancelled(error)) return;
      this.#fail(clusterId, error);
    }
    if (!signal.aborted && JSON.stringify(this.#stateOf(clusterId)) !== before) this.deps.onDidChange();
  }

  async #readDetails(clusterId: string, app: App, controller: Controller): Promise<void> {
    const key = keyOf(clusterId, app.id);
    if (!this.#isOpen(key)) return;
    const known = this.#details.get(key);
    const cluster = this.deps.clusters().find(({ id }) => id === clusterId);
    const units = cluster && markOf(cluster, (name) => parseProcessUnit(name)?.app === app.id);
    const mark = JSON.stringify([app.structure, units]);
    const now = this.deps.time.now();
    if (known?.mark === mark && now - known.readAt < DETAILS_MS) return;
    try {
      this.#details.set(key, { details: await readDetails(controller, app.id), readAt: now, mark });
    } catch (error) {
      if (!ClusterError.is(error, 'notFound')) throw error; // The app has just been destroyed.
    }
  }

  #fail(clusterId: string, error: unknown): void {
    const last = this.#apps.get(clusterId) ?? { apps: [] };
    const { seenAt, apps } = last;
    const kept = { apps, ...(seenAt === undefined ? {} : { seenAt }) };
    if (ClusterError.is(error, 'loginRejected')) {
      this.#apps.set(clusterId, { ...kept, problem: error.message, needsLogin: true });
      return;
    }
    this.deps.log.debug(`Can't read the apps of ${clusterId}: ${String(error)}`);
    const problem = ClusterError.is(error) ? error.message : "Can't read the apps.";
    this.#apps.set(clusterId, { ...kept, problem });
  }

  /** Without the times, which change at each check. */
  #stateOf(clusterId: string): unknown {
    const known = this.#apps.get(clusterId);
    const details = [...this.#details].flatMap(([key, entry]) =>
      key.startsWith(`${clusterId}/`) ? [[key, entry.details]] : [],
    );
    return known === undefined ? undefined : [known.apps, known.problem, known.needsLogin, details];
  }

  #isOpen(key: string): boolean {
    return this.deps.time.now() - (this.#askedAt.get(key) ?? -Infinity) < OPEN_MS;
  }

  #forgetDestroyed(): void {
    const ids = new Set(this.deps.clusters().map(({ id }) => id));
    for (const id of this.#apps.keys()) {
      if (ids.has(id)) continue;
      this.#apps.delete(id);
      for (const map of [this.#details, this.#askedAt]) {
        for (const key of map.keys()) if (key.startsWith(`${id}/`)) map.delete(key);
      }
    }
  }
}

const markOf = ({ units }: Pick<ClusterSnapshot, 'units'>, isIncluded: (unitName: string) => boolean): string =>
  JSON.stringify(
    units
      .filter(({ name }) => isIncluded(name))
      .map(({ name, machineId, active, sub }) => [name, machineId, active, sub]),
  );

const keyOf = (clusterId: string, app: string): string => `${clusterId}/${app}`;

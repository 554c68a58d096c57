import { watch, type FSWatcher } from 'node:fs';
import { shownState } from '../provision/partlyDeleted';
import type { ClusterSpec } from '../model/cluster/cluster';
import { describeWork, type Work } from '../model/cluster/access';
import { unfinishedChange } from '../model/cluster/describeChange';
import { ClusterError, messageOf } from '../model/errors';
import { clusterNodes, stepSnapshots, type Journal } from '../model/cluster/journal';
import { type ProviderName, DEFAULT_VENDOR } from '../model/machines/providers';
import { clusterName } from '../model/cluster/names';
import { endpointOf } from '../ssh/nodes';
import { JournalFile, JournalFolder } from '../steps/journalFile';
import { lockedFor, type Activity } from '../steps/lock';
import type { Log, SecretStore } from '../ports/host';
import type { NodeConnection } from '../ports/nodeConnection';
import type { Platform } from '../ports/platform';
import type { Provider } from '../ports/provider';
import type { Observer, TrackedCluster } from '../watch/tracked';
import { hasFinished, withFinishedSetup } from './finishedSetup';
import { removeFile } from '../steps/atomicFile';

interface Deps {
  readonly storageFolder: string;
  readonly secrets: SecretStore;
  readonly log: Log;
  readonly observer: Observer;
  openProvider(name: ProviderName): Promise<Provider>;
  platformOf(spec: Pick<ClusterSpec, 'platform'>): Platform;
  activityOf(clusterId: string): Activity | undefined;
}

/** The clusters of this computer: reads and writes their journals and passes changes to the observer. */
export class ClusterStore {
  readonly folder: JournalFolder;
  readonly #deps: Deps;
  readonly #known = new Map<string, Journal>();
  /** Clusters that are shown although their journal can't be read. */
  readonly #damaged = new Set<string>();
  /** What other windows do, as last read from their lock files. */
  readonly #elsewhere = new Map<string, Activity | undefined>();
  /** What other computers do, as last read from the clusters. */
  readonly #work = new Map<string, string | undefined>();
  /** Progress of the running step, in this window. */
  readonly #details = new Map<string, string>();
  /** Destroyed in this window. A read that is still running must not bring them back. */
  readonly #removed = new Set<string>();
  readonly #cleanUps: ((id: string) => Promise<void>)[] = [];
  #watcher: FSWatcher | undefined;
  #loading: Promise<void> | undefined;
  #isStale = false;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.folder = new JournalFolder(deps.storageFolder);
  }

  lockFileOf(clusterId: string): string {
    return `${this.folder.fileOf(clusterId)}.lock`;
  }

  /** Starts to show what other windows write. */
  watch(): void {
    try {
      this.#watcher = watch(this.folder.folder, { persistent: false }, (event, name) => {
        const [, id, lock] = /^(.+)\.json(\.lock)?$/.exec(name ?? '') ?? [];
        const isRenewal = lock !== undefined && event === 'change';
        // This window knows its own writes, and temporary files are ignored.
        if (id === undefined || isRenewal || this.#deps.activityOf(id) !== undefined) {
          return;
        }
        this.load().catch((error: unknown) => this.#deps.log.error("Can't read the cluster files", error));
      });
      this.#watcher.on('error', () => this.#watcher?.close());
    } catch (error) {
      // Some file systems can't be watched. A refresh still finds the changes.
      this.#deps.log.debug(`Can't watch the folder of cluster files: ${String(error)}`);
    }
  }

  dispose(): void {
    this.#watcher?.close();
  }

  /**
   * Reads all journals again: another window may have created or destroyed a cluster. Calls during a read cause one
   * more read.
   */
  async load(): Promise<void> {
    this.#isStale = true;
    this.#loading ??= this.#loadAll().finally(() => (this.#loading = undefined));
    await this.#loading;
  }

  async #loadAll(): Promise<void> {
    while (this.#isStale) {
      this.#isStale = false;
      await this.#loadOnce();
    }
  }

  async #loadOnce(): Promise<void> {
    // Taken before the folder is read. A cluster that this window adds meanwhile is not gone.
    const before = [...this.#known.keys(), ...this.#damaged];
    const ids = await this.folder.ids();
    for (const gone of before.filter((id) => !ids.includes(id))) {
      this.#forget(gone);
    }
    for (const id of ids) {
      // While this window works on a cluster, its journal in memory is newer than the file.
      if (this.#deps.activityOf(id) === undefined) {
        await this.#loadOne(id);
      }
    }
  }

  async #loadOne(id: string): Promise<void> {
    try {
      const [journal, elsewhere] = await Promise.all([this.folder.read(id), lockedFor(this.lockFileOf(id))]);
      if (this.#deps.activityOf(id) === undefined && !this.#removed.has(id)) {
        this.#elsewhere.set(id, elsewhere);
        this.#publish(journal);
      }
    } catch (error) {
      if (ClusterError.is(error, 'notFound')) {
        return; // Destroyed since the folder was read. The next read forgets it.
      }
      this.#deps.log.error(`Can't use the cluster file of ${id}`, error);
      this.#known.delete(id);
      this.#damaged.add(id);
      this.#deps.observer.track(damagedCluster(id, error, this.#deps.platformOf({})));
    }
  }

  /** Opens a journal for changes. Each change is shown. */
  async open(id: string): Promise<JournalFile> {
    return this.#file(await this.folder.read(id));
  }

  async create(journal: Journal): Promise<JournalFile> {
    await this.folder.make();
    this.#removed.delete(journal.id); // An imported cluster may have been destroyed here before.
    const file = this.#file(journal);
    await file.change(() => undefined);
    return file;
  }

  #file(journal: Journal): JournalFile {
    return new JournalFile(this.folder.fileOf(journal.id), journal, (changed) => {
      if (runningStep(changed) !== runningStep(this.#known.get(journal.id))) {
        this.#details.delete(journal.id);
      }
      this.#publish(changed);
    });
  }

  /** The last known journal, without reading the file. */
  get(id: string): Journal | undefined {
    return this.#known.get(id);
  }

  all(): Journal[] {
    return [...this.#known.values()];
  }

  /** Deletes the journal of a destroyed cluster. */
  async remove(id: string): Promise<void> {
    this.#removed.add(id);
    await removeFile(this.folder.fileOf(id));
    this.#forget(id);
    await Promise.allSettled(this.#cleanUps.map((cleanUp) => cleanUp(id)));
  }

  /** Registers work that deletes other files of a destroyed cluster. A failure of that work does not fail the destroy. */
  onRemove(cleanUp: (id: string) => Promise<void>): void {
    this.#cleanUps.push(cleanUp);
  }

  /** Shows the progress of the running step. It is not saved. */
  note(id: string, detail: string): void {
    this.#details.set(id, detail);
    this.touch(id);
  }

  /** While another computer changes the nodes, that is shown instead of the advice to finish the change. */
  noteWork(id: string, work: Work | undefined): void {
    const text = work && describeWork(work);
    const journal = this.#known.get(id);
    if (text === this.#work.get(id)) return;
    this.#work.set(id, text);
    if (journal !== undefined) this.#publish(journal);
  }

  /** Publishes the cluster again after its activity has changed. */
  touch(id: string): void {
    this.#elsewhere.delete(id);
    const journal = this.#known.get(id);
    if (journal !== undefined) {
      this.#publish(journal);
    }
  }

  #forget(id: string): void {
    this.#known.delete(id);
    this.#damaged.delete(id);
    this.#elsewhere.delete(id);
    this.#work.delete(id);
    this.#deps.observer.untrack(id);
  }

  #publish(journal: Journal): void {
    const isNew = !this.#known.has(journal.id);
    this.#known.set(journal.id, journal);
    // Journals are not read in the order of their creation.
    if (isNew) for (const other of this.all()) if (yieldsName(other, journal)) this.#publish(other);
    this.#damaged.delete(journal.id);
    const detail = this.#details.get(journal.id);
    const activity = this.#deps.activityOf(journal.id) ?? this.#elsewhere.get(journal.id);
    // While Resume Setup runs on a finished cluster, its nodes and quorum are what matters.
    const isPlanned = (activity === 'creating' && !hasFinished(journal)) || activity === 'destroying';
    const own = shownState(journal, activity === 'destroying');
    const unfinished = unfinishedChange(journal, activity !== undefined);
    const shown = { ...own, problem: own.problem ?? (unfinished && (this.#work.get(journal.id) ?? unfinished)) };
    const { steps, problem } = isPlanned ? shown : withFinishedSetup(journal, shown);
    this.#deps.observer.track({
      id: journal.id,
      name: nameOf(journal, this.all()),
      spec: journal.spec,
      platform: this.#deps.platformOf(journal.spec),
      nodes: clusterNodes(journal),
      steps: stepSnapshots({ steps }).map((step) =>
        step.state === 'running' && detail !== undefined ? { ...step, detail } : step,
      ),
      createdAt: journal.createdAt,
      owner: journal,
      ...(isPlanned ? { activity } : {}),
      ...(activity === undefined ? {} : { isBusy: true }),
      ...(journal.domain === undefined ? {} : { domain: journal.domain }),
      ...(problem === undefined ? {} : { problem }),
      journal,
      connect: (nodeName, signal) => this.connect(journal.id, nodeName, signal),
    });
  }

  async connect(id: string, nodeName: string, signal?: AbortSignal): Promise<NodeConnection> {
    const journal = this.#known.get(id) ?? (await this.folder.read(id));
    const endpoint = await endpointOf(
      { clusterId: id, journal: { data: journal }, secrets: this.#deps.secrets },
      nodeName,
    );
    const provider = await this.#deps.openProvider(journal.spec.provider);
    return await provider.nodes.connect(endpoint, signal);
  }
}

const runningStep = (journal: Journal | undefined): string | undefined =>
  journal?.steps.find(({ state }) => state === 'running')?.id;

/** A cluster whose journal is damaged stays in the list: its machines may still be billed. */
function damagedCluster(id: string, error: unknown, platform: Platform): TrackedCluster {
  const problem = messageOf(error);
  return {
    id,
    name: id,
    // Only the id is known. No provider is called with these values.
    spec: {
      provider: DEFAULT_VENDOR,
      prefix: id,
      regionSlug: '',
      sizeSlug: '',
      image: '',
      instances: 0,
      bootstrap: 'discovery',
      routerMeshSize: 0,
      swapSizeMb: 0,
      release: '',
      installPlatform: false,
      openPorts: false,
    },
    platform,
    nodes: [],
    steps: [],
    createdAt: 0,
    problem,
    connect: () => Promise.reject(error instanceof Error ? error : new Error(problem)),
  };
}

const yieldsName = (journal: Journal, to: Journal): boolean =>
  journal.name !== undefined && journal.name === to.name && journal.createdAt > to.createdAt;

/** The name that the plan showed. A later cluster with the same name is shown by its id. */
const nameOf = (journal: Journal, all: readonly Journal[]): string =>
  all.some((other) => yieldsName(journal, other)) ? journal.id : clusterName(journal);

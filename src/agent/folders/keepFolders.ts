/** Makes this node follow the shared folders of the apps, and tells the other nodes how far it is. */
import type { FolderRecord, FolderReport } from '../../protocol/folders';
import type { Agent } from '../apps/agent';
import { isUnderstood } from '../cluster/state';
import { readReported } from '../cluster/peers';
import { describeProcess, inspectContainer, LABEL, listContainers, type ListedContainer } from '../docker/containers';
import { messageOf } from '../errors';
import { Durations, log, MINUTE, now, SECOND } from '../system/timing';
import { hasVolume, holdsDatabase } from './contents';
import { SqliteSearch } from './sqliteSearch';
import { listMounted, readMounts, unmount } from './mounts';
import { OwnMount } from './ownMount';
import { reportsOn } from './status';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';

/** After this time, a process is replaced although other nodes are replacing theirs, or although it must move to another node. */
const PATIENCE_MS = 20 * SECOND;

interface Kept {
  readonly folder: FolderRecord;
  readonly mount: OwnMount | undefined;
  readonly search: SqliteSearch;
  isBusy: boolean;
  scannedAt: number;
  /** What the leader's last search has found. */
  scan: Pick<FolderReport, 'hasSqlite' | 'isInDoubt'>;
  /** Whether the path may be taken. Only a folder that is being added needs this check. */
  path: 'unchecked' | 'checking' | 'free' | 'appDatabase';
}

export class FolderKeeper {
  readonly #kept = new Map<string, Kept>();
  /** By container: the devices of its mounts. */
  #devices = new Map<string, string[]>();
  #stale: ListedContainer[] = [];
  readonly #waiting = new Durations();
  readonly #stranded = new Durations();

  constructor(private readonly agent: Agent) {}

  async run(): Promise<void> {
    const { state } = this.agent.view.known;
    // A folder that is being added is in the lock, so it goes if the change fails.
    const wanted = state.apps.flatMap(({ folder, change }) => [folder ?? [], change?.folder ?? []].flat());
    for (const folder of wanted) if (!this.#kept.has(folder.id)) this.#keep(folder);
    const known = [...new Set([...this.#kept.keys(), ...(await listMounted())])];
    if (known.length === 0) return;
    try {
      // After a reboot, Docker may answer much later than the buckets.
      const users = await listContainers([LABEL.folder]);
      await this.#replaceStale(users.filter(({ Labels }) => LABEL.type in Labels));
      const needed = [...wanted.map(({ id }) => id), ...users.map(({ Labels }) => Labels[LABEL.folder])];
      for (const id of isUnderstood(state) ? known : []) {
        if (needed.includes(id) || this.#kept.get(id)?.isBusy === true) continue;
        this.#kept.delete(id);
        await unmount(id);
      }
    } finally {
      for (const kept of this.#kept.values()) this.#tend(kept);
      await this.#report();
    }
  }

  #keep(folder: FolderRecord): void {
    const mount = folder.bucket && new OwnMount(folder.id, folder.bucket);
    const search = new SqliteSearch(folder);
    const path = this.agent.view.known.state.apps.some((app) => app.folder?.id === folder.id) ? 'free' : 'unchecked';
    this.#kept.set(folder.id, { folder, mount, search, isBusy: false, scannedAt: -Infinity, scan: {}, path });
  }

  /** A check that fails is repeated, and the folder waits for it. */
  async #checkPath(kept: Kept): Promise<void> {
    kept.path = 'checking';
    kept.path = await holdsDatabase(kept.folder).then(
      (found) => (found ? 'appDatabase' : 'free'),
      fallBackTo('unchecked' as const),
    );
  }

  /** Never waits, so that one bucket can't hold up the others. */
  #tend(kept: Kept): void {
    const { folder, mount } = kept;
    const complain = (error: unknown): void => log(`The shared folder of ${folder.app}: ${messageOf(error)}`);
    const { view } = this.agent;
    if (kept.path === 'unchecked') void this.#checkPath(kept);
    if (!view.isLeader) kept.scan = {};
    else if (now() - kept.scannedAt > MINUTE) {
      kept.scannedAt = now();
      kept.search.run().then((found) => {
        kept.scan = { hasSqlite: found ?? kept.scan.hasSqlite, isInDoubt: found === undefined };
      }, complain);
    }
    if (mount === undefined || kept.isBusy) return;
    kept.isBusy = true;
    // A provider may bill each request, so the leader's search also tries the key for all nodes.
    const isInDoubt = !view.hasQuorum || reportsOn(this.agent, folder.id).some(({ report }) => report?.isInDoubt);
    void mount
      .run(isInDoubt)
      .catch(complain)
      .finally(() => (kept.isBusy = false));
  }

  async #report(): Promise<void> {
    const isShared = await hasVolume();
    const reports = [...this.#kept].map(([id, { mount, scan, path }]): FolderReport => {
      if (path !== 'free') return { id, isReady: false, problem: path === 'appDatabase' ? path : undefined };
      const hasStale = this.#stale.some(({ Labels }) => Labels[LABEL.folder] === id);
      return mount === undefined
        ? { id, isReady: isShared, problem: isShared ? undefined : 'noVolume', ...scan }
        : { id, isReady: mount.device !== undefined, problem: mount.problem, hasStale, ...scan };
    });
    if (JSON.stringify(reports) === JSON.stringify(this.agent.folders)) return;
    this.agent.folders = reports;
    this.agent.news.announce();
  }

  /** A container keeps the mount with which it has started, also when that has ended. */
  async #findStale(processes: readonly ListedContainer[]): Promise<ListedContainer[]> {
    const devices = new Map<string, string[]>();
    const stale: ListedContainer[] = [];
    for (const process of processes) {
      const mount = this.#kept.get(process.Labels[LABEL.folder] ?? '')?.mount;
      if (mount?.isKnown !== true) continue;
      const own = this.#devices.get(process.Id) ?? (await readDevicesOf(process.Id).catch(reportIfUnexpected));
      if (own === undefined) continue;
      devices.set(process.Id, own);
      if (!own.includes(mount.device ?? '')) stale.push(process);
    }
    this.#devices = devices;
    return stale;
  }

  /** While no node has the folder, its processes stay: they serve what needs no files, and no successor could start. */
  async #replaceStale(processes: readonly ListedContainer[]): Promise<void> {
    const { agent } = this;
    this.#stale = await this.#findStale(processes);
    const idOf = ({ Labels }: ListedContainer): string => Labels[LABEL.folder] ?? '';
    const isMounted = (id: string): boolean => this.#kept.get(id)?.mount?.device !== undefined;
    const ids = agent.view.hasQuorum ? [...new Set(this.#stale.map(idOf))] : [];
    const overdue = [
      ...this.#waiting.longerThan(PATIENCE_MS, ids.filter(isMounted)),
      ...this.#stranded.longerThan(
        PATIENCE_MS,
        ids.filter((id) => !isMounted(id) && reportsOn(agent, id).some(({ report }) => report?.isReady)),
      ),
    ];
    for (const process of this.#stale) {
      const id = idOf(process);
      const described = { id: process.Id.slice(0, 12), ...describeProcess(process) };
      if (!overdue.includes(id) && !(ids.includes(id) && isMounted(id) && this.#hasTurn(id, described))) continue;
      agent.incidents.add(described, 'lostFolder', 'The mount of its shared folder had ended, so it was replaced.');
      await agent.containers.replace(process.Id);
    }
  }

  /** After an outage of the bucket, all processes are stale. One node at a time replaces its own, so that the app keeps answering. */
  #hasTurn(id: string, { app, type }: { app: string; type: string }): boolean {
    const { agent } = this;
    const others = reportsOn(agent, id).filter(({ address, report }) => address !== agent.address && report?.hasStale);
    const up = readReported(agent.peers).containers.filter(
      (each) => each.app === app && each.type === type && each.state === 'up',
    );
    const wanted = agent.view.known.state.apps.find(({ name }) => name === app)?.scale[type] ?? 0;
    return up.length >= wanted && others.every(({ address }) => address > agent.address);
  }
}

async function readDevicesOf(container: string): Promise<string[] | undefined> {
  const pid = (await inspectContainer(container))?.State.Pid ?? 0;
  const mounts = pid === 0 ? [] : await readMounts(pid);
  return mounts.length === 0 ? undefined : mounts.map(({ device }) => device);
}

import { AppNotes } from '../operations/appNotes';
import type { OperatorParts } from '../operations/operatorParts';
import type { DataAtRisk, DatabaseSnapshot } from '../model/data/database';
import { ignoring, messageOf } from '../model/errors';
import { PROVIDER_NAMES, createsMachines, isBilled } from '../model/machines/providers';
import type { Run } from '../ports/step';

/** Tags allow no dot, so `shop.cache` becomes `shop:cache`. */
const tagOf = (clusterId: string, id: string): string => `deis-database:${clusterId}:${id.replace('.', ':')}`;

/**
 * Remembers the databases of each cluster, so that Destroy Cluster can name them when the nodes are unreachable or the journal is
 * damaged. A file serves this computer. Tags in the account serve computers that have never reached the nodes.
 */
export class DatabaseNotes {
  readonly #notes: AppNotes;
  readonly #written = new Map<string, string>();

  constructor(private readonly parts: Pick<OperatorParts, 'clusterStore' | 'deps' | 'runner'>) {
    this.#notes = new AppNotes(parts.deps, 'databases');
  }

  remember(clusterId: string, { databases, backups }: DatabaseSnapshot): void {
    const note = { apps: databases.map(({ app }) => app), lastBackupAt: backups?.lastAt };
    if (this.#written.get(clusterId) === JSON.stringify(note)) return;
    this.#written.set(clusterId, JSON.stringify(note));
    void this.#notes.change(clusterId, () => note);
  }

  /** Call it before the database is created. */
  async add({ clusterId, provider, signal }: Run, app: string): Promise<void> {
    await provider.cloud.createTag?.(tagOf(clusterId, app), signal).catch(this.#warn);
    await this.#notes.change(clusterId, (note) => ({ ...note, apps: [...note.apps, app] }));
  }

  async remove({ clusterId, provider, signal }: Run, app: string): Promise<void> {
    await provider.cloud.deleteTag?.(tagOf(clusterId, app), signal).catch(this.#warn);
    await this.#notes.change(clusterId, (note) => ({ ...note, apps: note.apps.filter((each) => each !== app) }));
  }

  /** Undefined: the cluster has no databases, as far as anything tells. */
  async findDataAtRisk(clusterId: string, signal: AbortSignal): Promise<DataAtRisk | undefined> {
    const { clusterStore, deps, runner } = this.parts;
    const journal = await clusterStore.folder.read(clusterId).catch(ignoring('journalDamaged', 'notFound'));
    if (journal !== undefined && (deps.platformOf(journal.spec).databases === undefined || journal.isFormed !== true))
      return undefined;
    const run = journal && (await runner.open(clusterId, signal));
    const reading = await run?.platform.databases?.read(run);
    const { databases = [], backups } = reading?.database ?? {};
    const keepsFiles = journal !== undefined && !createsMachines(journal.spec);
    if (reading?.hasQuorum === true)
      return databases.length === 0
        ? undefined
        : { databases, lastBackupAt: backups?.lastAt, isCurrent: true, keepsFiles };

    const note = await this.#notes.readNote(clusterId);
    const tagged = journal === undefined || isBilled(journal.spec) ? await this.#findTags(clusterId, signal) : [];
    const apps = new Set([...[...databases, ...tagged].map(({ app }) => app), ...(note?.apps ?? [])]);
    const isUnknown = note === undefined && journal?.hasDatabaseServer === true;
    if (apps.size === 0 && !isUnknown) return undefined;
    const lastBackupAt = backups?.lastAt ?? note?.lastBackupAt;
    return { databases: [...apps].sort().map((app) => ({ app })), lastBackupAt, isCurrent: false, keepsFiles };
  }

  /** Call it after the cluster is destroyed. */
  async forget(clusterId: string, mayHaveTags: boolean, signal: AbortSignal): Promise<void> {
    await this.#notes.change(clusterId, () => undefined);
    for (const tag of mayHaveTags ? await this.#findTags(clusterId, signal) : []) await tag.remove();
  }

  async #findTags(clusterId: string, signal: AbortSignal) {
    const prefix = tagOf(clusterId, '');
    const found = [];
    for (const name of PROVIDER_NAMES.filter((provider) => isBilled({ provider }))) {
      const cloud = (await this.parts.deps.openProvider(name).catch(() => undefined))?.cloud;
      const tags = (await cloud?.listTags?.(signal).catch(this.#warn)) ?? [];
      for (const tag of tags.filter((each) => each.startsWith(prefix)))
        found.push({
          app: tag.slice(prefix.length).replace(':', '.'),
          remove: () => cloud?.deleteTag?.(tag, signal).catch(this.#warn),
        });
    }
    return found;
  }

  readonly #warn = (error: unknown): undefined => {
    this.parts.deps.log.warn(`Could not read or update the list of databases: ${messageOf(error)}`);
  };
}

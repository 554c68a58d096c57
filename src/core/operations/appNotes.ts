/** What Destroy Cluster must know about the data of apps. */
import path from 'node:path';
import * as v from 'valibot';
import type { ClusterSpec } from '../model/cluster/cluster';
import { messageOf } from '../model/errors';
import type { OperationContext } from '../model/cluster/requests';
import { ClusterFiles } from '../steps/clusterFiles';
import type { OperatorParts } from './operatorParts';

export interface DataLoss {
  readonly sentence: string;
  readonly hasBackups?: boolean;
}

/** A feature that keeps data of apps. */
export interface DataKeeper {
  /** What Destroy Cluster would delete. Shared folders leave it out, because an API caller agrees to their loss with another argument. */
  findLoss?(clusterId: string, signal: AbortSignal): Promise<DataLoss | undefined>;
  /** Called after the cluster is destroyed. There is no `spec` if its journal was missing or damaged. */
  forget(clusterId: string, context: OperationContext, spec?: ClusterSpec): Promise<void>;
}

const Note = v.object({ apps: v.array(v.string()), lastBackupAt: v.optional(v.number()) });
type Note = v.InferOutput<typeof Note>;

/** Remembers which apps of a cluster have some kind of data, so that Destroy Cluster can name them when no node answers. */
export class AppNotes {
  readonly #files: ClusterFiles<Note>;
  readonly #written = new Map<string, string>();
  #writes = Promise.resolve();

  constructor(
    private readonly deps: Pick<OperatorParts['deps'], 'storageFolder' | 'log'>,
    private readonly kind: 'databases' | 'redis' | 'folders',
  ) {
    this.#files = new ClusterFiles(path.join(deps.storageFolder, kind), Note);
  }

  async readNote(clusterId: string): Promise<Note | undefined> {
    await this.#writes;
    return await this.#files.read(clusterId);
  }

  async read(clusterId: string): Promise<string[]> {
    return (await this.readNote(clusterId))?.apps ?? [];
  }

  write(clusterId: string, names: readonly string[]): Promise<void> {
    const apps = [...new Set(names)];
    if (this.#written.get(clusterId) === apps.join()) return this.#writes;
    this.#written.set(clusterId, apps.join());
    return this.change(clusterId, () => (apps.length === 0 ? undefined : { apps }));
  }

  /** Changes wait for each other. If `edit` returns undefined, the file is removed. */
  change(clusterId: string, edit: (note: Note) => Note | undefined): Promise<void> {
    const write = async (): Promise<void> => {
      const note = edit((await this.#files.read(clusterId)) ?? { apps: [] });
      await (note === undefined ? this.#files.remove(clusterId) : this.#files.write(clusterId, note));
    };
    return (this.#writes = this.#writes
      .then(write)
      .catch((error: unknown) => this.deps.log.warn(`Could not update the list "${this.kind}": ${messageOf(error)}`)));
  }
}

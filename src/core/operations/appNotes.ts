import path from 'node:path';
import * as v from 'valibot';
import { messageOf } from '../model/errors';
import type { OperatorParts } from './operatorParts';
import { ClusterFiles } from '../steps/clusterFiles';

const Note = v.object({ apps: v.array(v.string()) });

/** Remembers which apps of a cluster have some kind of data, so that Destroy Cluster can name them when no node answers. */
export class AppNotes {
  readonly #files: ClusterFiles<v.InferOutput<typeof Note>>;
  readonly #written = new Map<string, string>();
  #writes = Promise.resolve();

  constructor(
    private readonly deps: Pick<OperatorParts['deps'], 'storageFolder' | 'log'>,
    private readonly kind: 'redis' | 'folders',
  ) {
    this.#files = new ClusterFiles(path.join(deps.storageFolder, kind), Note);
  }

  async read(clusterId: string): Promise<string[]> {
    await this.#writes;
    return (await this.#files.read(clusterId))?.apps ?? [];
  }

  write(clusterId: string, names: readonly string[]): Promise<void> {
    const apps = [...new Set(names)];
    if (this.#written.get(clusterId) === apps.join()) return this.#writes;
    this.#written.set(clusterId, apps.join());
    return (this.#writes = this.#writes
      .then(() => (apps.length === 0 ? this.#files.remove(clusterId) : this.#files.write(clusterId, { apps })))
      .catch((error: unknown) => this.deps.log.warn(`Could not update the list "${this.kind}": ${messageOf(error)}`)));
  }
}

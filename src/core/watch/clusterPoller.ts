import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { Disposable } from '../ports/host';
import type { UserTime } from './pollInterval';
import { SharedReads } from './sharedReads';
import { WatchedLoop } from './watchedLoop';

export interface Polling {
  clusters(): readonly ClusterSnapshot[];
  readonly time: UserTime;
  readonly intervalMs: number;
  /** When it changes, the cluster is read at once. Undefined: there is nothing to read. */
  markOf(cluster: ClusterSnapshot): string | undefined;
  /** Never rejects. The signal ends with the poller. */
  read(cluster: ClusterSnapshot, signal: AbortSignal): Promise<void>;
  /** The cluster was destroyed. */
  forget(clusterId: string): void;
}

/** Reads something of each cluster again and again, while there are watchers. */
export class ClusterPoller implements Disposable {
  readonly #marks = new Map<string, string | undefined>();
  readonly #reads = new SharedReads();
  readonly #lifetime = new AbortController();
  readonly #loop = new WatchedLoop((signal) => this.#run(signal));
  #pause: AbortController | undefined;

  constructor(private readonly polling: Polling) {}

  watch(): Disposable {
    return this.#loop.watch();
  }

  /** Ends the pause between two rounds. */
  wake(): void {
    this.#pause?.abort();
  }

  /** Call it when the state of a cluster has changed. */
  noticeChange(): void {
    if (!this.#loop.isRunning) return;
    const clusters = this.polling.clusters();
    for (const id of this.#marks.keys()) {
      if (clusters.some((cluster) => cluster.id === id)) continue;
      this.#marks.delete(id);
      this.polling.forget(id);
    }
    for (const cluster of clusters) {
      const mark = this.polling.markOf(cluster);
      if (mark !== undefined && mark !== this.#marks.get(cluster.id)) void this.refresh(cluster.id);
      this.#marks.set(cluster.id, mark);
    }
  }

  /** Reads a cluster after a change: a read that has begun before does not count. Never rejects. */
  async refresh(clusterId: string): Promise<void> {
    this.#reads.expire(clusterId);
    await this.#read(clusterId);
  }

  dispose(): void {
    this.#lifetime.abort();
    this.#loop.dispose();
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { polling } = this;
    while (!signal.aborted && !this.#lifetime.signal.aborted) {
      const pause = (this.#pause = new AbortController());
      // A cluster whose nodes do not answer must not delay the others.
      for (const cluster of polling.clusters()) if (polling.markOf(cluster) !== undefined) void this.#read(cluster.id);
      await polling.time.sleep(polling.intervalMs, AbortSignal.any([signal, pause.signal]));
    }
  }

  #read(clusterId: string): Promise<void> {
    return this.#reads.run(clusterId, async () => {
      const cluster = this.polling.clusters().find(({ id }) => id === clusterId);
      if (cluster === undefined) return;
      this.#marks.set(clusterId, this.polling.markOf(cluster));
      await this.polling.read(cluster, this.#lifetime.signal);
    });
  }
}

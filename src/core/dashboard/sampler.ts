import { isCancelled } from '../model/errors';
import type { ClusterSnapshot, ClusterState, NodeVitals } from '../model/cluster/snapshot';
import { startsOnDemand } from '../model/machines/providers';
import type { Disposable, Log } from '../ports/host';
import type { UserTime } from '../watch/pollInterval';
import { MAX_COVERED_MS } from './availability';
import type { HistoryFiles } from './historyFile';
import type { Answers } from './measure';
import type { NodeSample, Sample } from './sample';

/** While the clusters are shown, and while VS Code is only open. */
const SHOWN_INTERVAL_MS = 60_000;
const HIDDEN_INTERVAL_MS = 5 * 60_000;
/** How often to check whether a sample is due. */
const TICK_MS = 5_000;
/** After a longer tick the computer was asleep. */
const MAX_TICK_MS = 60_000;
/** No samples while VS Code starts. */
const START_MS = 30_000;
/**
 * After a start or a sleep, a VPN or the practice cloud may need this long. What has not answered since then counts as not measured, not
 * as down.
 */
const SETTLE_MS = 3 * 60_000;
/** Older values of a node are not current. */
const MAX_NODE_AGE_MS = 60_000;
const SAMPLES_PER_COMPACTION = 100;

/** Whether the cluster is expected to answer, and was asked. */
const isMeasurable = ({ state }: ClusterSnapshot): boolean => !isBusy(state) && state !== 'unknown';
const isBusy = (state: ClusterState): boolean => state === 'creating' || state === 'destroying';

/** The names of routers and apps in earlier samples. */
interface Past {
  /** Those that have ever answered. */
  readonly known: ReadonlySet<string>;
  /** Those of the last sample. */
  readonly latest: readonly string[];
}

export interface SamplerDeps {
  readonly files: Pick<HistoryFiles, 'read' | 'last' | 'append' | 'compact' | 'removeOthers'>;
  readonly time: UserTime;
  readonly log: Log;
  clusters(): readonly ClusterSnapshot[];
  /** Checks a cluster once, because nothing polls it at the moment. */
  refresh(clusterId: string): Promise<void>;
  /** Undefined: nothing could be measured. */
  measure(cluster: ClusterSnapshot, past: Past, signal: AbortSignal): Promise<Answers | undefined>;
  /** Skips `work` while another window takes a sample of the cluster. */
  exclusively(clusterId: string, work: () => Promise<void>): Promise<void>;
  existingIds(): Promise<readonly string[]>;
  onSample(clusterId: string): void;
}

interface Progress {
  /** The last sample of any window, or the last try. */
  lastAt: number;
  /** The last answer of each router and app. Before its first one it is being set up or is not public, so it can't fail. */
  readonly answers: Map<string, number>;
  samples: number;
}

/**
 * Takes samples of all clusters until it is disposed: every minute while they are shown, else every five minutes of those that are
 * billed.
 */
export class Sampler implements Disposable {
  readonly #deps: SamplerDeps;
  readonly #lifetime = new AbortController();
  readonly #progress = new Map<string, Progress>();
  readonly #running = new Set<string>();
  readonly #watchers = new Set<object>();
  /** Since when this window has been measuring without a pause. */
  #awakeSince: number;
  #ids: string | undefined;

  constructor(deps: SamplerDeps) {
    this.#deps = deps;
    this.#awakeSince = deps.time.now();
    void this.#run(this.#lifetime.signal);
  }

  /** Samples are taken more often until the returned handle is disposed. The clusters must be polled meanwhile. */
  watch(): Disposable {
    const handle = {};
    this.#watchers.add(handle);
    return { dispose: () => this.#watchers.delete(handle) };
  }

  dispose(): void {
    this.#lifetime.abort();
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { time } = this.#deps;
    for (;;) {
      const before = time.now();
      await time.sleep(TICK_MS, signal);
      if (signal.aborted) return;
      const now = time.now();
      if (now - before > MAX_TICK_MS) this.#awakeSince = now;
      if (now < before) {
        // The clock was set back, so all remembered times are in the future.
        this.#awakeSince = now;
        this.#progress.clear();
      }
      this.#tick(signal);
    }
  }

  #tick(signal: AbortSignal): void {
    const clusters = this.#deps.clusters();
    const ids = clusters.map(({ id }) => id).join();
    if (ids !== this.#ids) {
      this.#ids = ids;
      void this.#guard('Old histories could not be deleted', () => this.#removeDestroyed());
    }
    if (this.#deps.time.now() - this.#awakeSince < START_MS) return;
    const isPolled = this.#watchers.size > 0;
    for (const cluster of clusters) {
      const { id } = cluster;
      // Checking a simulated cluster would start its simulation, only for this.
      const isExpected = isPolled ? isMeasurable(cluster) : !startsOnDemand(cluster) && !isBusy(cluster.state);
      if (isExpected && this.#isDue(id) && !this.#running.has(id)) {
        this.#running.add(id);
        const work = (): Promise<void> => this.#deps.exclusively(id, () => this.#sample(id, isPolled, signal));
        void this.#guard(`Could not take a sample of ${id}`, work).finally(() => this.#running.delete(id));
      }
    }
  }

  async #guard(failure: string, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (!isCancelled(error)) this.#deps.log.debug(`${failure}: ${String(error)}`);
    }
  }

  get #intervalMs(): number {
    return this.#watchers.size > 0 ? SHOWN_INTERVAL_MS : HIDDEN_INTERVAL_MS;
  }

  #isDue(clusterId: string): boolean {
    const progress = this.#progress.get(clusterId);
    return progress === undefined || this.#deps.time.now() - progress.lastAt >= this.#intervalMs;
  }

  async #sample(clusterId: string, isPolled: boolean, signal: AbortSignal): Promise<void> {
    const { files, time } = this.#deps;
    const progress = await this.#progressOf(clusterId);
    const now = time.now();
    const last = await files.last(clusterId, now);
    if (last !== undefined && now - last.at < this.#intervalMs) {
      progress.lastAt = last.at;
      return;
    }
    progress.lastAt = now;
    if (!isPolled) await this.#deps.refresh(clusterId);
    const cluster = this.#deps.clusters().find(({ id }) => id === clusterId);
    if (cluster === undefined || !isMeasurable(cluster)) return;
    const at = Math.floor(time.now() / 1000) * 1000;
    const past = { known: new Set(progress.answers.keys()), latest: [...(last?.up ?? []), ...(last?.down ?? [])] };
    const answers = await this.#deps.measure(cluster, past, signal);
    if (answers === undefined || signal.aborted) return;
    answers.up.forEach((name) => progress.answers.set(name, at));
    const expectedSince = at - this.#awakeSince < SETTLE_MS ? this.#awakeSince : 0;
    const sample: Sample = {
      at,
      coversMs: last !== undefined && last.at >= this.#awakeSince ? coveredSince(last.at, at) : 0,
      nodes: nodesOf(cluster, time.now()),
      up: answers.up,
      down: answers.down.filter((name) => (progress.answers.get(name) ?? -Infinity) >= expectedSince),
      ...(answers.gated && { gated: answers.gated }),
    };
    // The cluster may have been destroyed meanwhile.
    if (!this.#deps.clusters().some(({ id }) => id === clusterId)) return;
    await files.append(clusterId, sample);
    progress.samples += 1;
    if (progress.samples % SAMPLES_PER_COMPACTION === 1) await files.compact(clusterId, time.now());
    this.#deps.onSample(clusterId);
  }

  async #progressOf(clusterId: string): Promise<Progress> {
    const known = this.#progress.get(clusterId);
    if (known !== undefined) return known;
    const samples = await this.#deps.files.read(clusterId, this.#deps.time.now());
    const answers = new Map(samples.flatMap(({ at, up }) => up.map((name) => [name, at] as const)));
    const progress = { lastAt: 0, answers, samples: 0 };
    this.#progress.set(clusterId, progress);
    return progress;
  }

  async #removeDestroyed(): Promise<void> {
    const ids = await this.#deps.existingIds();
    await this.#deps.files.removeOthers(ids);
    [...this.#progress.keys()].filter((id) => !ids.includes(id)).forEach((id) => this.#progress.delete(id));
  }
}

const coveredSince = (lastAt: number, at: number): number =>
  lastAt <= at && at - lastAt <= MAX_COVERED_MS ? at - lastAt : 0;

/** What the nodes use now. Nodes that do not answer are left out. */
export function nodesOf({ nodes }: ClusterSnapshot, now: number): Record<string, NodeSample> {
  return Object.fromEntries(
    nodes.flatMap(({ name, state, seenAt = 0, vitals }): [string, NodeSample][] =>
      state !== 'ready' || vitals === undefined || now - seenAt > MAX_NODE_AGE_MS ? [] : [[name, toSample(vitals)]],
    ),
  );
}

const toSample = (vitals: NodeVitals): NodeSample => ({
  memoryUsedMb: Math.max(0, vitals.memoryTotalMb - vitals.memoryAvailableMb),
  memoryTotalMb: vitals.memoryTotalMb,
  swapUsedMb: vitals.swapUsedMb,
  swapTotalMb: vitals.swapTotalMb,
  diskUsedMb: Math.max(0, vitals.diskTotalMb - vitals.diskFreeMb),
  diskTotalMb: vitals.diskTotalMb,
  ...(vitals.load === undefined ? {} : { load: vitals.load }),
});

import { ClusterError, isCancelled } from '../model/errors';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { ProviderName } from '../model/machines/providers';
import type { Disposable, Log } from '../ports/host';
import type { Provider } from '../ports/provider';
import type { Cache } from './cache';
import { describeCluster } from './describe';
import { compareSnapshots } from './difference';
import { checkCluster, type Answering } from './checkCluster';
import { NOTHING_SEEN, without, type Observation } from './observation';
import type { FirewallList } from './firewallList';
import { createPollInterval, type UserTime } from './pollInterval';
import { SharedReads, ReadOrder } from './sharedReads';
import type { TrackedCluster } from './tracked';
import { checkHeartbeats, HEARTBEAT_MS } from './heartbeat';
import type { Check } from './check';
import { checkCloud } from './checkCloud';
import type { FirstAnswer } from './firstAnswer';

type CheckKind = 'poll' | 'refresh';

/** How long to wait for nodes that do not answer. Their own deadlines are longer; they continue in the background. */
const MAX_CHECK_MS: Readonly<Record<CheckKind, number>> = { poll: 3_000, refresh: 5_000 };
/** 1,800 list calls an hour at most, of the 5,000 that DigitalOcean allows a token. */
const CLOUD_INTERVAL_MS = 2_000;
const SAVE_INTERVAL_MS = 5_000;
/** After this time without a check, the state is shown as last known. */
const MAX_STATE_AGE_MS = 5 * 60_000;

export interface WatchDeps {
  readonly providers: (name: ProviderName) => Promise<Provider>;
  readonly cache: Cache;
  readonly time: UserTime;
  readonly log: Log;
  readonly firewalls: FirewallList;
  onDidChange(): void;
}

/** Checks one cluster: repeatedly after `start`, once for `refresh`. */
export class ClusterWatch implements Disposable {
  readonly #deps: WatchDeps;
  readonly #lifetime = new AbortController();
  readonly #cloudReads = new SharedReads();
  readonly #nodeReads = new SharedReads<FirstAnswer<Answering>>();
  readonly #unitReads = new ReadOrder();
  readonly #heartbeats = new SharedReads();
  #cluster: TrackedCluster;
  #seen: Observation = NOTHING_SEEN;
  #snapshot: ClusterSnapshot;
  /** The snapshot that listeners have seen. */
  #published: ClusterSnapshot;
  #provider: Provider | undefined;
  #loop: AbortController | undefined;
  #pause: AbortController | undefined;
  #aging: AbortController | undefined;
  #hasChanged = false;
  #isUnsaved = false;
  /** An operation that has just ended. Until the next check, the state from the middle of it would look like a failure. */
  #ending: TrackedCluster['activity'];
  /** The longest answer time in this check. */
  #slowestMs = 0;
  #cloudAskedAt = -Infinity;
  #savedAt = -Infinity;

  constructor(deps: WatchDeps, cluster: TrackedCluster) {
    this.#deps = deps;
    this.#cluster = cluster;
    this.#snapshot = this.#describe();
    this.#published = this.#snapshot;
    this.#expire();
    void this.#loadCached();
  }

  get cluster(): TrackedCluster {
    return this.#cluster;
  }

  get snapshot(): ClusterSnapshot {
    return this.#snapshot;
  }

  track(cluster: TrackedCluster): void {
    const hasChanged =
      cluster.activity !== this.#cluster.activity || cluster.nodes.length !== this.#cluster.nodes.length;
    if (this.#loop !== undefined && hasSucceeded(this.#cluster, cluster)) {
      this.#ending = this.#cluster.activity;
    }
    if (cluster.domain !== this.#cluster.domain && this.#seen.domain !== undefined) {
      this.#seen = without(this.#seen, 'domain'); // It was read before the change.
    }
    this.#cluster = cluster;
    this.#publish();
    if (hasChanged) {
      this.#expire();
      this.#pause?.abort();
    }
  }

  start(): void {
    if (this.#loop === undefined && !this.#lifetime.signal.aborted) {
      this.#aging?.abort();
      this.#loop = new AbortController();
      void this.#run(this.#loop.signal);
      void this.#listen(this.#loop.signal);
    }
  }

  stop(): void {
    this.#loop?.abort();
    this.#loop = undefined;
    this.#pause?.abort();
    void this.#markOldLater();
  }

  async refresh(): Promise<void> {
    this.#expire();
    await this.#checkWithin('refresh', this.#lifetime.signal);
    this.#pause?.abort();
    void this.#markOldLater();
  }

  dispose(): void {
    this.#lifetime.abort();
    this.stop();
  }

  /** Marks the state as last known some time after the last check. */
  async #markOldLater(): Promise<void> {
    this.#aging?.abort();
    if (this.#loop === undefined && !this.#lifetime.signal.aborted) {
      const aging = new AbortController();
      this.#aging = aging;
      const isOver = AbortSignal.any([aging.signal, this.#lifetime.signal]);
      await this.#deps.time.sleep(MAX_STATE_AGE_MS, isOver);
      if (!isOver.aborted) {
        this.#update({ ...this.#seen, isRemembered: true });
      }
    }
  }

  async #run(signal: AbortSignal): Promise<void> {
    const interval = createPollInterval();
    while (!signal.aborted) {
      this.#slowestMs = 0;
      await this.#checkWithin('poll', signal);
      const pause = new AbortController();
      this.#pause = pause;
      const isExpecting = this.#snapshot.nodes.some(({ state }) => state === 'new' || state === 'booting');
      const hasChanged = this.#hasChanged; // Also set by a refresh during the pause.
      this.#hasChanged = false;
      const restMs = interval.next({ hasChanged, isExpecting, tookMs: this.#slowestMs });
      await this.#deps.time.sleep(restMs, AbortSignal.any([pause.signal, signal]));
    }
  }

  async #listen(signal: AbortSignal): Promise<void> {
    const update: Check['update'] = (change) => {
      this.#update(change(this.#seen));
      this.#pause?.abort(); // Check the consequences at once.
    };
    for (;;) {
      await this.#deps.time.sleep(HEARTBEAT_MS, signal);
      if (signal.aborted) return;
      if (this.#provider !== undefined)
        checkHeartbeats({ ...this.#checkOf(this.#provider), update, signal }, this.#heartbeats);
    }
  }

  #checkOf(provider: Provider): Check {
    const { time, log } = this.#deps;
    const update: Check['update'] = (change) => this.#update(change(this.#seen));
    return {
      cluster: this.#cluster,
      provider,
      time,
      log,
      signal: this.#lifetime.signal,
      seen: () => this.#seen,
      update,
    };
  }

  /** Waits for a check for a limited time. The check continues until its own deadlines. */
  async #checkWithin(kind: CheckKind, signal: AbortSignal): Promise<void> {
    const start = this.#deps.time.now();
    const isAfterEnding = this.#ending !== undefined;
    const finished = new AbortController();
    void this.#check(kind).finally(() => finished.abort());
    await this.#deps.time.sleep(MAX_CHECK_MS[kind], AbortSignal.any([finished.signal, signal]));
    if (this.#hasNewsSince(start)) {
      this.#markCurrent();
    }
    if (isAfterEnding || signal.aborted) {
      this.#ending = undefined;
    }
    this.#publish();
  }

  /** Never rejects: failures are part of the result. A running check continues when the loop stops. */
  async #check(kind: CheckKind): Promise<void> {
    if (this.#cluster.spec.instances === 0) {
      return; // The journal is damaged, so the provider is unknown.
    }
    try {
      // Opened for each check, because a new token or a restarted practice cloud needs a new provider.
      this.#provider = await this.#deps.providers(this.#cluster.spec.provider);
      const check = this.#checkOf(this.#provider);
      const cloud =
        this.#isCloudDue() || kind === 'refresh'
          ? this.#cloudReads.run('machines', () => checkCloud(check, this.#deps.firewalls))
          : Promise.resolve();
      const onAnswer = (tookMs: number): number => (this.#slowestMs = Math.max(this.#slowestMs, tookMs));
      await checkCluster({ ...check, nodeReads: this.#nodeReads, unitReads: this.#unitReads, onAnswer }, cloud);
      this.#markCurrent();
    } catch (error) {
      this.#fail(error);
    }
    void this.#save();
  }

  #fail(error: unknown): void {
    if (isCancelled(error) || this.#lifetime.signal.aborted) {
      return;
    }
    this.#deps.log.error(`Can't read the state of ${this.#cluster.name}`, error);
    const cloudProblem = ClusterError.is(error) ? error.message : "Can't read the state of the cluster.";
    this.#update({ ...this.#seen, cloudProblem });
  }

  #update(seen: Observation): void {
    if (this.#lifetime.signal.aborted) return;
    this.#seen = seen;
    this.#publish();
  }

  /** Makes the next check read everything again, without sharing calls that are already in flight. */
  #expire(): void {
    this.#cloudReads.expire();
    this.#nodeReads.expire();
    this.#cloudAskedAt = -Infinity;
    if (this.#seen.namesakesAt !== undefined) this.#seen = without(this.#seen, 'namesakesAt');
    this.#deps.firewalls.expire(this.#cluster.spec.provider);
  }

  #isCloudDue(): boolean {
    const now = this.#deps.time.now();
    const isDue = now - this.#cloudAskedAt >= CLOUD_INTERVAL_MS;
    if (isDue) {
      this.#cloudAskedAt = now;
    }
    return isDue;
  }

  #hasNewsSince(start: number): boolean {
    const { cloudSeenAt, nodes } = this.#seen;
    return [cloudSeenAt, ...Object.values(nodes).map(({ seenAt }) => seenAt)].some((at = 0) => at >= start);
  }

  /** Marks the state as current: every node that can answer has answered. */
  #markCurrent(): void {
    if (this.#seen.isRemembered) {
      this.#update({ ...this.#seen, isRemembered: false });
    }
  }

  #publish(): void {
    this.#snapshot = this.#describe();
    const difference = compareSnapshots(this.#published, this.#snapshot);
    if (difference !== 'same') {
      this.#published = this.#snapshot;
      this.#hasChanged ||= difference === 'change';
      this.#isUnsaved = true;
      this.#deps.onDidChange();
    }
  }

  #describe(): ClusterSnapshot {
    const { domain } = this.#seen;
    const cluster = {
      ...this.#cluster,
      ...(this.#ending === undefined ? {} : { activity: this.#ending }),
      ...(domain === undefined ? {} : { domain }),
    };
    const clock = this.#provider?.clock;
    const seen = clock?.isHung?.() === true ? { ...this.#seen, isRemembered: true } : this.#seen;
    return describeCluster(cluster, seen, clock?.now() ?? this.#deps.time.now());
  }

  async #loadCached(): Promise<void> {
    const seen = await this.#deps.cache.load(this.#cluster.id, this.#cluster.platform.watch);
    if (seen !== undefined && this.#seen === NOTHING_SEEN) {
      this.#update(seen);
    }
  }

  async #save(): Promise<void> {
    const now = this.#deps.time.now();
    if (this.#isUnsaved && now - this.#savedAt >= SAVE_INTERVAL_MS && !this.#lifetime.signal.aborted) {
      this.#isUnsaved = false;
      this.#savedAt = now;
      await this.#deps.cache.save(this.#cluster.id, this.#seen, this.#cluster.platform.watch);
    }
  }
}

/** True if a setup or destroy has ended with all steps done and without a problem. */
const hasSucceeded = (before: TrackedCluster, after: TrackedCluster): boolean =>
  before.activity !== undefined &&
  after.activity === undefined &&
  after.problem === undefined &&
  after.steps.every(({ state }) => state === 'done');

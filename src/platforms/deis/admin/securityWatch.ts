import { readAdminAccount } from '../apps/adminAccount';
import { withController } from '../apps/withController';
import { ClusterError } from '../../../core/model/errors';
import { withNode } from '../../../core/nodes/nodes';
import type { ClusterSnapshot } from '../../../core/model/snapshot';
import type { OperatorParts } from '../../../core/cluster/operatorParts';
import type { Disposable } from '../../../core/ports/disposable';
import type { Run } from '../../../core/ports/step';
import { realTime, type UserTime } from '../../../core/watch/pollInterval';
import { SharedReads } from '../../../core/watch/sharedReads';
import { WatchedLoop } from '../../../core/watch/watchedLoop';
import { readRegistrationMode } from './registration';
import { SecurityFiles, type SecuritySeen } from './securityFiles';

/** How often clusters are compared with the last reading, which costs no call. */
const TICK_MS = 3_000;
/** Users and registration rarely change. A reading takes two calls over the open SSH connections. */
const INTERVAL_MS = 60_000;
const MAX_READ_MS = 45_000;

interface Reading {
  readonly at: number;
  readonly state: string;
}

/** Reads what the Security section shows, while there are watchers. */
export class SecurityWatch implements Disposable {
  readonly #seen = new Map<string, SecuritySeen>();
  readonly #readings = new Map<string, Reading>();
  readonly #reads = new SharedReads();
  readonly #lifetime = new AbortController();
  readonly #files: SecurityFiles;
  readonly #loop = new WatchedLoop((signal) => this.#run(signal));

  constructor(
    private readonly parts: OperatorParts,
    private readonly time: UserTime = realTime,
  ) {
    this.#files = new SecurityFiles(parts.deps.storageFolder);
  }

  seen(clusterId: string): SecuritySeen | undefined {
    return this.#seen.get(clusterId);
  }

  watch(): Disposable {
    return this.#loop.watch();
  }

  /** Never rejects. */
  async refresh(clusterId: string): Promise<void> {
    this.#reads.expire(clusterId);
    await this.#read(clusterId);
  }

  dispose(): void {
    this.#loop.dispose();
    this.#lifetime.abort();
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const clusters = this.parts.deps.observer.snapshots();
      for (const cluster of clusters) {
        if (this.#isDue(cluster)) void this.#read(cluster.id);
      }
      for (const id of this.#readings.keys()) {
        if (!clusters.some((cluster) => cluster.id === id)) this.#forget(id);
      }
      await this.time.sleep(TICK_MS, signal);
    }
  }

  /** The cluster was destroyed. */
  #forget(id: string): void {
    this.#readings.delete(id);
    this.#seen.delete(id);
    void this.#files.remove(id).catch(() => undefined);
  }

  /** Also due when the state of the cluster has changed, such as after a setup. */
  #isDue(cluster: ClusterSnapshot): boolean {
    const last = this.#readings.get(cluster.id);
    const hasChanged = last?.state !== stateOf(cluster);
    return isReadable(cluster) && (hasChanged || this.time.now() - last.at >= INTERVAL_MS);
  }

  #read(clusterId: string): Promise<void> {
    return this.#reads.run(clusterId, async () => {
      const cluster = this.parts.deps.observer.snapshots().find(({ id }) => id === clusterId);
      if (cluster === undefined) return;
      this.#readings.set(clusterId, { at: this.time.now(), state: stateOf(cluster) });
      await this.#update(cluster);
    });
  }

  async #update(cluster: ClusterSnapshot): Promise<void> {
    const before = this.#seen.get(cluster.id) ?? (await this.#load(cluster.id));
    const signal = AbortSignal.any([this.#lifetime.signal, AbortSignal.timeout(MAX_READ_MS)]);
    try {
      const run = await this.parts.jobs.open(cluster.id, signal);
      const [account, platform, changedHostKeys] = await Promise.all([
        readAdminAccount(run),
        canAnswer(cluster) ? readPlatform(run) : NO_ANSWER,
        findChangedHostKeys(run, cluster),
      ]);
      if (this.#lifetime.signal.aborted) return;
      const { seenAt, userCount, registration, isLoginValid } = { ...before, ...platform };
      this.#seen.set(cluster.id, {
        ...(account === undefined ? {} : { admin: account.username }),
        ...(account === undefined || isLoginValid === undefined ? {} : { isLoginValid }),
        ...(userCount === undefined ? {} : { userCount }),
        ...(registration === undefined ? {} : { registration }),
        changedHostKeys,
        ...(platform.isComplete ? { seenAt: this.time.now() } : seenAt === undefined ? {} : { seenAt }),
        isOutdated: !platform.isComplete,
      });
    } catch (error) {
      this.parts.deps.log.debug(`${cluster.id}: can't read the users of the platform: ${String(error)}`);
    }
    const after = this.#seen.get(cluster.id);
    if (after === undefined || after === before) return;
    await this.#files.write(cluster.id, after).catch((error: unknown) => {
      this.parts.deps.log.debug(`${cluster.id}: can't save what is known of its security: ${String(error)}`);
    });
    if (differ(before, after)) this.parts.changed();
  }

  /** Shows the state of the last session until the platform has answered. */
  async #load(clusterId: string): Promise<SecuritySeen | undefined> {
    const seen = await this.#files.read(clusterId);
    if (seen === undefined) return undefined;
    this.#seen.set(clusterId, seen);
    this.parts.changed();
    return seen;
  }
}

/** During a setup the nodes are busy, and the platform may not exist yet. */
const isReadable = ({ state }: ClusterSnapshot): boolean => state !== 'creating' && state !== 'destroying';

/** Without quorum, each call would wait for its deadline on every node. */
const canAnswer = ({ state }: ClusterSnapshot): boolean => state !== 'noQuorum' && state !== 'unreachable';

const stateOf = ({ state, platform }: ClusterSnapshot): string => `${state} ${platform?.state ?? ''}`;

const differ = (before: SecuritySeen | undefined, after: SecuritySeen): boolean =>
  JSON.stringify({ ...before, seenAt: 0 }) !== JSON.stringify({ ...after, seenAt: 0 });

interface PlatformSeen extends Pick<SecuritySeen, 'registration' | 'userCount' | 'isLoginValid'> {
  /** Everything has answered. */
  readonly isComplete: boolean;
}

const NO_ANSWER: PlatformSeen = { isComplete: false };

async function readPlatform(run: Run): Promise<PlatformSeen> {
  const [mode, users] = await Promise.allSettled([
    readRegistrationMode(run),
    withController(run, (controller) => controller.listUsers()),
  ]);
  const isRejected = users.status === 'rejected' && ClusterError.is(users.reason, 'loginRejected', 'controllerRefused');
  return {
    ...(mode.status === 'fulfilled' ? { registration: mode.value } : {}),
    ...(users.status === 'fulfilled' ? { userCount: users.value.length } : {}),
    ...(users.status === 'fulfilled' || isRejected ? { isLoginValid: !isRejected } : {}),
    isComplete: mode.status === 'fulfilled' && (users.status === 'fulfilled' || isRejected),
  };
}

/** Nodes that answer have shown the known key. Of the others, one may have another. */
async function findChangedHostKeys(run: Run, { nodes }: ClusterSnapshot): Promise<string[]> {
  const silent = nodes.filter(({ state }) => state === 'unreachable').map(({ name }) => name);
  const isChanged = await Promise.all(
    silent.map(async (name) => {
      try {
        await withNode(run, name, () => Promise.resolve());
        return false;
      } catch (error) {
        return ClusterError.is(error, 'hostKeyChanged');
      }
    }),
  );
  return silent.filter((_, i) => isChanged[i]);
}

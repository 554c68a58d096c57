import path from 'node:path';
import * as v from 'valibot';
import type { OperatorParts } from '../operations/operatorParts';
import { ClusterError } from '../model/errors';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { withNode } from '../ssh/nodes';
import { ClusterFiles } from '../steps/clusterFiles';
import { answerTimeout } from '../steps/poll';
import type { Disposable } from '../ports/host';
import type { Run } from '../ports/step';
import type { UsersSeen } from '../ports/admin';
import { ClusterPoller } from '../watch/clusterPoller';
import { realTime } from '../watch/pollInterval';

const schema = v.object({
  admin: v.exactOptional(v.string()),
  isLoginValid: v.exactOptional(v.boolean()),
  userCount: v.exactOptional(v.number()),
  registration: v.exactOptional(v.string()),
  changedHostKeys: v.array(v.string()),
  seenAt: v.exactOptional(v.number()),
  isOutdated: v.boolean(),
});

/** What is known of the platform's users and of the nodes' host keys. */
export type SecuritySeen = Readonly<v.InferOutput<typeof schema>>;

/** Keeps what was last seen for the next window, in `security/<cluster>.json`. The files can be deleted safely. */
class SecurityFiles extends ClusterFiles<SecuritySeen> {
  constructor(storageFolder: string) {
    super(path.join(storageFolder, 'security'), schema);
  }

  override async read(clusterId: string): Promise<SecuritySeen | undefined> {
    const seen = await super.read(clusterId);
    return seen && { ...seen, isOutdated: true };
  }
}

/** Users and registration rarely change. A reading takes two calls over the open SSH connections. */
const INTERVAL_MS = 60_000;
const MAX_READ_MS = 45_000;

/** Reads what the Security section shows, while there are watchers. */
export class SecurityWatch extends ClusterPoller {
  readonly #seen = new Map<string, SecuritySeen>();
  readonly #files: SecurityFiles;
  readonly #subscription: Disposable;

  constructor(private readonly parts: OperatorParts) {
    const { observer, storageFolder } = parts.deps;
    super({
      clusters: () => observer.snapshots(),
      time: realTime,
      intervalMs: INTERVAL_MS,
      markOf,
      read: (cluster, signal) => this.#update(cluster, signal),
      forget: (id) => void this.#forget(id),
    });
    this.#files = new SecurityFiles(storageFolder);
    parts.clusterStore.onRemove((id) => this.#forget(id));
    this.#subscription = observer.onDidChange(() => this.noticeChange());
  }

  seen(clusterId: string): SecuritySeen | undefined {
    return this.#seen.get(clusterId);
  }

  override dispose(): void {
    this.#subscription.dispose();
    super.dispose();
  }

  async #forget(clusterId: string): Promise<void> {
    this.#seen.delete(clusterId);
    await this.#files.remove(clusterId).catch(() => undefined);
  }

  async #update(cluster: ClusterSnapshot, lifetime: AbortSignal): Promise<void> {
    const before = this.#seen.get(cluster.id) ?? (await this.#load(cluster.id));
    try {
      const opened = await this.parts.runner.open(cluster.id, lifetime);
      const run = { ...opened, signal: AbortSignal.any([lifetime, answerTimeout(opened.provider.clock, MAX_READ_MS)]) };
      const { users } = run.platform;
      const [admin, platform, changedHostKeys] = await Promise.all([
        users?.readAdmin(run),
        canAnswer(cluster) ? (users?.observe(run) ?? NO_USERS) : NO_ANSWER,
        findChangedHostKeys(run, cluster),
      ]);
      if (lifetime.aborted) return;
      const { seenAt, userCount, registration, isLoginValid } = { ...before, ...platform };
      this.#seen.set(cluster.id, {
        ...(admin === undefined ? {} : { admin }),
        ...(admin === undefined || isLoginValid === undefined ? {} : { isLoginValid }),
        ...(userCount === undefined ? {} : { userCount }),
        ...(registration === undefined ? {} : { registration }),
        changedHostKeys,
        ...(platform.isComplete ? { seenAt: realTime.now() } : seenAt === undefined ? {} : { seenAt }),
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
    // The cluster may have been destroyed during the read.
    if (this.parts.clusterStore.get(cluster.id) === undefined) await this.#forget(cluster.id);
    else if (differ(before, after)) this.parts.changed();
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
const markOf = ({ state, platform }: ClusterSnapshot): string | undefined =>
  state === 'creating' || state === 'destroying' ? undefined : `${state} ${platform?.state ?? ''}`;

/** Without quorum, each call would wait for its deadline on every node. */
const canAnswer = ({ state }: ClusterSnapshot): boolean => state !== 'noQuorum' && state !== 'unreachable';

const differ = (before: SecuritySeen | undefined, after: SecuritySeen): boolean =>
  JSON.stringify({ ...before, seenAt: 0 }) !== JSON.stringify({ ...after, seenAt: 0 });

const NO_ANSWER: UsersSeen = { isComplete: false };
const NO_USERS: UsersSeen = { isComplete: true };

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

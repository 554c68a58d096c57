import { ownerName } from '../provision/owner';
import { ClusterError } from '../model/errors';
import type { Billed, UnknownCluster } from '../model/cluster/requests';
import { type ProviderName, providersWithToken } from '../model/machines/providers';
import { partOf, type Cloud } from '../ports/cloud';
import type { Disposable, Log } from '../ports/host';
import type { UserTime } from '../watch/pollInterval';
import { SharedReads } from '../watch/sharedReads';
import { WatchedLoop } from '../watch/watchedLoop';
import { billedFor, taggedClusters } from './billed';

const INTERVAL_MS = 60_000;
/** Longer than the interval: a destroyed cluster may stay in the account's lists for a moment. */
const SETTLE_MS = 2 * 60_000;
const MAX_REFRESH_MS = 5_000;

interface Deps {
  /** Undefined if no token is stored. Then there is nothing to check, and the user is not asked. */
  openCloud(provider: ProviderName): Promise<Cloud | undefined>;
  /** The ids of all journals on this computer. */
  idsHere(): Promise<readonly string[]>;
  readonly time: UserTime;
  readonly log: Log;
  onDidChange(): void;
}

interface Finding {
  readonly provider: ProviderName;
  readonly foundIn: string;
  readonly clusters: readonly Billed[];
}

/** Finds clusters in the account that have no journal on this computer: they were created on another one and are still billed. */
export class UnknownClusters implements Disposable {
  /** By owner, so that clusters of the previous token stay listed. */
  readonly #found = new Map<string, Finding>();
  /** When a cluster was last on this computer. */
  readonly #here = new Map<string, number>();
  readonly #lifetime = new AbortController();
  /** For each vendor, the owner that its stored token shows, if known. */
  readonly #owners = new Map<ProviderName, string>();
  /** The list that listeners have seen. */
  #announced = '[]';
  readonly #loop = new WatchedLoop((signal) => this.#run(signal));
  readonly #reads = new SharedReads();
  #checkedAt = -Infinity;

  constructor(private readonly deps: Deps) {}

  list(): readonly UnknownCluster[] {
    return [...this.#found].flatMap(([owner, { provider, foundIn, clusters }]) =>
      clusters.map((cluster) => ({
        ...cluster,
        provider,
        foundIn,
        isWithinReach: owner === this.#owners.get(provider),
      })),
    );
  }

  /** @throws ClusterError wrongAccount if the cluster was found in another account than that of the current token */
  async ensureReach(clusterId: string): Promise<void> {
    const findUnreachable = (): UnknownCluster | undefined =>
      this.list().find((cluster) => cluster.clusterId === clusterId && !cluster.isWithinReach);
    if (findUnreachable() === undefined) {
      return;
    }
    await this.refresh(); // The token may be a new one.
    const unreachable = findUnreachable();
    if (unreachable !== undefined) {
      throw new ClusterError(
        `Cluster ${clusterId} is in ${unreachable.foundIn}, but the stored token is for another team or account. Set a token for ` +
          'that team, or for that account if it has no team.',
        { code: 'wrongAccount', remedy: 'setToken' },
      );
    }
  }

  /** Removes a cluster that was imported or destroyed here, even if an older reply still lists it. */
  forget(clusterId: string): void {
    this.#here.set(clusterId, this.deps.time.now());
    this.#forgetOurs();
    this.#announce();
  }

  /** Checks the account now, then every minute until the last handle is disposed. */
  watch(): Disposable {
    return this.#loop.watch();
  }

  /** Checks the account now. Resolves after a few seconds at most; a slow check continues. Never rejects. */
  async refresh(): Promise<void> {
    this.#reads.expire();
    const finished = new AbortController();
    void this.#check().then(() => finished.abort());
    await this.deps.time.sleep(MAX_REFRESH_MS, AbortSignal.any([finished.signal, this.#lifetime.signal]));
  }

  dispose(): void {
    this.#loop.dispose();
    this.#lifetime.abort();
  }

  async #run(signal: AbortSignal): Promise<void> {
    await this.#check();
    while (!signal.aborted) {
      // A refresh in between resets the interval.
      const restMs = this.#checkedAt + INTERVAL_MS - this.deps.time.now();
      if (restMs > 0) await this.deps.time.sleep(restMs, signal);
      else await this.#check();
    }
  }

  #check(): Promise<void> {
    return this.#reads.run('account', async () => {
      for (const provider of providersWithToken()) {
        try {
          await this.#checkOnce(provider);
        } catch (error) {
          // The last result stays, unless the token is invalid.
          if (ClusterError.is(error, 'tokenRejected', 'tokenMissing')) this.#owners.delete(provider);
          this.deps.log.debug(`Can't look for clusters of other computers: ${String(error)}`);
        }
      }
      this.#checkedAt = this.deps.time.now();
      this.#announce();
    });
  }

  async #checkOnce(provider: ProviderName): Promise<void> {
    const { signal } = this.#lifetime;
    signal.throwIfAborted();
    await this.#noteHere();
    const cloud = await this.deps.openCloud(provider);
    if (cloud === undefined) {
      this.#owners.delete(provider);
      return;
    }
    const account = await partOf({ cloud }, 'account').getAccount(signal);
    const ids = (await taggedClusters(cloud, signal)).filter((id) => !this.#isOurs(id));
    const billed = await Promise.all(ids.map((id) => billedFor(cloud, { id }, signal)));
    // Checked again: a journal is written before the account has any resource.
    await this.#noteHere();
    // A team owns its machines, whichever member's token shows them.
    const owner = `${provider}/${account.team?.uuid ?? account.uuid}`;
    const clusters = billed.filter(({ machines }) => machines > 0);
    // Some tokens show no team, so one team may have two entries.
    this.#keep(({ clusterId }) => clusters.every((found) => found.clusterId !== clusterId));
    this.#found.set(owner, { provider, foundIn: ownerName(account), clusters });
    this.#owners.set(provider, owner);
    this.#forgetOurs();
  }

  async #noteHere(): Promise<void> {
    const now = this.deps.time.now();
    for (const id of await this.deps.idsHere()) {
      this.#here.set(id, now);
    }
  }

  #isOurs(clusterId: string): boolean {
    const at = this.#here.get(clusterId);
    return at !== undefined && this.deps.time.now() - at < SETTLE_MS;
  }

  #forgetOurs(): void {
    this.#keep(({ clusterId }) => !this.#isOurs(clusterId));
  }

  #keep(isWanted: (cluster: Billed) => boolean): void {
    for (const [owner, { provider, foundIn, clusters }] of this.#found) {
      this.#found.set(owner, { provider, foundIn, clusters: clusters.filter(isWanted) });
    }
  }

  #announce(): void {
    const shown = JSON.stringify(this.list());
    if (shown !== this.#announced && !this.#lifetime.signal.aborted) {
      this.#announced = shown;
      this.deps.onDidChange();
    }
  }
}

/** Notes when the cluster has lost something that apps depend on. The errors of such a time say nothing about a release. */
import type { ClusterView } from './clusterView';
import type { Peers } from './peers';
import type { AppRecord } from './appRecord';
import { MINUTE } from '../system/timing';

/** The time that a failover takes, and in which apps connect again. */
const RECOVERY_MS = MINUTE;

interface Cluster {
  readonly peers: Peers;
  readonly view: ClusterView;
}

/** The nodes that answer, and their primary of the database. */
const listParts = (peers: Peers): string[] =>
  peers.living.flatMap((address) =>
    peers.lastReport(address)?.database?.primary === undefined ? address : [address, `database on ${address}`],
  );

/** The primary of each Redis, with the app that it belongs to. */
const listRedisPrimaries = ({ peers, view }: Cluster): (readonly [string, string])[] =>
  (view.known.state.redis?.stores ?? []).flatMap(({ id, app }) =>
    peers.living
      .filter((address) => peers.lastReport(address)?.redis?.copies[id]?.own?.isPrimary)
      .map((address) => [`${id} on ${address}`, app] as const),
  );

export class Outages {
  readonly #startedAt = Date.now();
  #parts: readonly string[] = [];
  #lostAt = -Infinity;
  #withoutDatabaseAt = -Infinity;
  #redisPrimaries = new Map<string, string>();
  /** By app. */
  readonly #redisLostAt = new Map<string, number>();

  /** Every node calls it every few seconds, because an outage may make it the leader. */
  note(cluster: Cluster): void {
    const { peers, view } = cluster;
    const parts = listParts(peers);
    if (!view.hasQuorum || this.#parts.some((part) => !parts.includes(part))) this.#lostAt = Date.now();
    if (peers.living.every((address) => peers.lastReport(address)?.database?.primary === undefined))
      this.#withoutDatabaseAt = Date.now();
    this.#parts = parts;

    const primaries = new Map(listRedisPrimaries(cluster));
    for (const [primary, app] of this.#redisPrimaries)
      if (!primaries.has(primary)) this.#redisLostAt.set(app, Date.now());
    this.#redisPrimaries = primaries;
  }

  /** Since when this agent knows that the app has had no outage. After a reboot, it does not know what came before. */
  calmSince(app: AppRecord): number {
    return Math.max(this.#startedAt, this.endFor(app));
  }

  /** When the last outage is over for this app. That may be in the future. */
  endFor({ name, database }: AppRecord): number {
    const lostAt = Math.max(this.#lostAt, this.#redisLostAt.get(name) ?? -Infinity);
    return Math.max(lostAt + RECOVERY_MS, database === undefined ? -Infinity : this.#withoutDatabaseAt);
  }
}

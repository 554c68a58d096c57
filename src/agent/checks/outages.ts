/** Notes when the cluster has lost something that apps depend on. The errors of such a time say nothing about a release. */
import type { Agent } from '../apps/agent';
import type { Peers } from '../cluster/peers';
import type { AppRecord } from '../cluster/records';
import { MINUTE } from '../system/timing';

/** The time that a failover takes, and in which apps connect again. */
const RECOVERY_MS = MINUTE;

/** The nodes that answer, and their primaries of the database and of each Redis. */
const listParts = (peers: Peers): string[] =>
  peers.living.flatMap((address) => {
    const { database, redis } = peers.lastReport(address) ?? {};
    const primaries = Object.entries(redis?.copies ?? {}).flatMap(([id, { own }]) => (own?.isPrimary ? id : []));
    if (database?.primary !== undefined) primaries.push('database');
    return [address, ...primaries.map((name) => `${name} on ${address}`)];
  });

export class Outages {
  #parts: readonly string[] = [];
  #lostAt = -Infinity;
  #withoutDatabaseAt = -Infinity;

  /** Every node calls it every few seconds, because an outage may make it the leader. */
  note({ peers, view }: Agent): void {
    const parts = listParts(peers);
    if (!view.hasQuorum || this.#parts.some((part) => !parts.includes(part))) this.#lostAt = Date.now();
    if (peers.living.every((address) => peers.lastReport(address)?.database?.primary === undefined))
      this.#withoutDatabaseAt = Date.now();
    this.#parts = parts;
  }

  /** When the last outage is over for this app. That may be in the future. */
  endFor({ database }: AppRecord): number {
    return Math.max(this.#lostAt + RECOVERY_MS, database === undefined ? -Infinity : this.#withoutDatabaseAt);
  }
}

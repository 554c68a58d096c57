import type { DropletStatus } from '../model/cloud';
import type { PriceHistory } from '../model/cost';
import type { Exposure } from '../model/exposure';
import type { NodeVitals } from '../model/snapshot';
import type { Member } from '../model/members';
import type { UnitsSeen } from '../ports/unitWatch';
import type { Role } from '../ports/votes';

/**
 * The observed state of one cluster, as plain JSON that is also the content of the cache file. Times called `…At` are this
 * computer's, times called `…On` the provider's, which may run faster.
 */
export interface Observation {
  readonly droplets: readonly DropletSeen[];
  readonly cloudSeenAt?: number;
  readonly cloudProblem?: string;
  /** Absent until the firewalls have been read. */
  readonly exposure?: Exposure;
  /** The cluster's firewall lacks the rules by which the nodes reach each other. */
  readonly areNodesSeparated?: boolean;
  /** Names of deleted nodes that a droplet without the tag has, and when they were read. Not cached. */
  readonly untaggedNamesakes?: readonly string[];
  readonly namesakesAt?: number;
  /** By droplet id. */
  readonly nodes: Readonly<Record<string, NodeSeen>>;
  /** The configured members, as last read. */
  readonly members: readonly Member[];
  readonly units?: UnitsSeen;
  /** When the units of the whole cluster were last read, and the number of failed checks since then. */
  readonly unitsAt?: number;
  readonly missedLooks?: number;
  /** The platform's domain. Not cached: without an answer, the journal's counts. */
  readonly domain?: string;
  /** True for a state from the cache or from an unfinished first check. It is shown as last known. */
  readonly isRemembered: boolean;
}

export interface DropletSeen extends PriceHistory {
  readonly id: number;
  readonly name: string;
  readonly status: DropletStatus | 'gone';
  readonly hasTag: boolean;
  readonly tags?: readonly string[];
  readonly createdOn: number;
  /** When the provider last listed it. A deleted droplet costs nothing after that. */
  readonly listedOn: number;
  /** When it was first found deleted. */
  readonly goneOn?: number;
  /** Since when it has been active. A booting droplet gets some minutes to answer. */
  readonly activeOn?: number;
  readonly priceHourly: number;
  readonly priceMonthly: number;
  readonly publicAddress?: string;
  readonly privateAddress?: string;
}

export interface NodeSeen {
  readonly isAnswering: boolean;
  readonly seenAt?: number;
  readonly seenOn?: number;
  /** Why it does not answer, in one sentence. */
  readonly failure?: string;
  /** It answers with another host key, as a rebuilt droplet does. */
  readonly hasOtherHostKey?: boolean;
  readonly machineId?: string;
  readonly vote?: VoteSeen;
  readonly vitals?: NodeVitals;
  readonly vitalsAt?: number;
}

export interface VoteSeen extends Partial<Role> {
  /** True if the member answers. */
  readonly isUp: boolean;
  /** Number of consecutive checks in which the member had no quorum. 1 as long as an election may take. 0: it has quorum. */
  readonly unhealthyLooks: number;
  /** The time of the first of these checks, in the provider's time. */
  readonly unhealthySince?: number;
  /** The first answer since which it has had quorum, or has had none. Not cached. */
  readonly sinceAt?: number;
  /** When it was last asked. Not cached. */
  readonly askedAt?: number;
}

export const NOTHING_SEEN: Observation = { droplets: [], nodes: {}, members: [], isRemembered: true };

/** Undefined while the provider does not answer: the droplet may have been powered on or off. Only a deletion is final. */
export function currentStatus(
  { droplets, cloudProblem }: Observation,
  dropletId: number,
): DropletSeen['status'] | undefined {
  const status = droplets.find(({ id }) => id === dropletId)?.status;
  return cloudProblem === undefined || status === 'gone' ? status : undefined;
}

export function without<T extends object, K extends keyof T>(value: T, key: K): Omit<T, K> {
  const copy = { ...value };
  Reflect.deleteProperty(copy, key);
  return copy;
}

/** Merges new data about a node into the state. An earlier failure is removed. */
export function withNode(seen: Observation, node: { readonly dropletId: number }, news: NodeSeen): Observation {
  const known: NodeSeen = seen.nodes[node.dropletId] ?? { isAnswering: false };
  const before = without(without(known, 'failure'), 'hasOtherHostKey');
  return { ...seen, nodes: { ...seen.nodes, [node.dropletId]: { ...before, ...news } } };
}

import type { DropletStatus } from '../model/cloud';
import type { PriceHistory } from '../model/cost';
import type { Exposure } from '../model/exposure';
import type { NodeVitals } from '../model/snapshot';
import type { DesiredState, FleetMachine, UnitInstance } from '../../platforms/deis/model/units';
import type { EtcdMember } from '../../platforms/deis/clients/etcdApi';
import type { Crashes } from '../../platforms/deis/watch/crashes';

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
  /** The configured etcd members, as last read. */
  readonly members: readonly EtcdMember[];
  readonly fleet?: FleetSeen;
  /** The platform's domain in etcd. Not cached: without an answer, the journal's counts. */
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
  readonly etcd?: EtcdSeen;
  readonly vitals?: NodeVitals;
  readonly vitalsAt?: number;
}

export interface EtcdSeen {
  /** True if etcd answers. */
  readonly isUp: boolean;
  readonly memberId?: string;
  /** The id of the leader that this member follows. */
  readonly leaderId?: string;
  /** Number of consecutive checks in which the member had no quorum. 1 as long as an election may take. 0: it has quorum. */
  readonly unhealthyLooks: number;
  /** The time of the first of these checks, in the provider's time. */
  readonly unhealthySince?: number;
  /** The first answer since which it has had quorum, or has had none. Not cached. */
  readonly sinceAt?: number;
  /** When it was last asked. Not cached. */
  readonly askedAt?: number;
}

export interface UnitSeen {
  readonly name: string;
  readonly desiredState: DesiredState;
  readonly isGlobal: boolean;
  /** A global unit runs where each of these keys has one of the values. */
  readonly requires: Readonly<Record<string, readonly string[]>>;
  /** Another unit may keep it off a machine, so a missing instance is no failure. */
  readonly hasConflicts: boolean;
}

/** Since when fleet is bringing a unit to a machine, in the provider's time, by unit and machine. */
export type Arrivals = Readonly<Record<string, number>>;

export interface FleetSeen {
  readonly machines: readonly FleetMachine[];
  readonly units: readonly UnitSeen[];
  readonly instances: readonly UnitInstance[];
  readonly crashes?: Crashes;
  /** Not cached. */
  readonly arrivals?: Arrivals;
  /** The wanted number of routers, from etcd. Only read while there are fewer routers than nodes. */
  readonly routerCount?: number;
  readonly seenAt: number;
  /** Number of failed checks since then. */
  readonly missedLooks: number;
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

/** True after two failed checks. One slow check is normal. */
export const isOutdated = (fleet: FleetSeen): boolean => fleet.missedLooks >= 2;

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

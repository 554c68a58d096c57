import type { GenericSchema } from 'valibot';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { Journal } from '../model/cluster/journal';
import type { ClusterSnapshot, NodeSnapshot, NodeUpkeep } from '../model/cluster/snapshot';
import type { NodeConnection } from './nodeConnection';

/** What a platform has read about its units, as plain JSON. It adds fields of its own. */
export interface UnitsSeen {
  /** The machines that take part in the cluster now. */
  readonly machines: readonly { readonly id: string; readonly primaryIp: string }[];
}

export interface Arrival {
  /** This computer's time. */
  readonly at: number;
  /** The provider's time. */
  readonly on: number;
  /** Machines that are off or don't answer. */
  readonly away: readonly string[];
}

/** One read through one node. */
export interface UnitReading<Seen> {
  readonly spec: ClusterSpec;
  readonly node: Pick<NodeSnapshot, 'instanceId' | 'machineId'>;
  readonly connection: NodeConnection;
  readonly signal: AbortSignal;
  readonly before: Seen | undefined;
  /** Stores an answer. Other reads run at the same time, so `change` gets the latest state. */
  update(change: (seen: Seen | undefined, arrival: Arrival) => Seen): void;
}

export interface UnitView {
  readonly spec: ClusterSpec;
  readonly journal?: Readonly<Partial<Journal>>;
  /** As the cluster has it, where the owner may have changed it. */
  readonly domain?: string;
  /** The setup or destroy that is running. */
  readonly activity?: 'creating' | 'destroying';
  readonly nodes: readonly NodeSnapshot[];
  /** Whether the answer of `readCluster` is recent, and the cluster has had quorum since. */
  readonly isCurrent: boolean;
  /** True if nothing has been checked for a while. */
  readonly isRemembered: boolean;
}

export interface Units extends Required<
  Pick<ClusterSnapshot, 'units' | 'processes' | 'missingUnits' | 'missingRows' | 'lostUnits'>
> {
  readonly platform?: ClusterSnapshot['platform'];
  readonly guideSteps?: ClusterSnapshot['guideSteps'];
  /** Set if the only loss is this unit, which a user has stopped. */
  readonly stoppedUnit?: string | undefined;
  readonly database?: ClusterSnapshot['database'];
  readonly backups?: ClusterSnapshot['backups'];
  readonly redis?: ClusterSnapshot['redis'];
  readonly alerts?: ClusterSnapshot['alerts'];
  readonly apps?: Pick<ClusterSnapshot, 'failingApps' | 'recoveredApps' | 'appWarnings'> | undefined;
  readonly production?: ClusterSnapshot['production'];
  /** False if the states of all units are old. */
  readonly isCurrent: boolean;
  /** Whether the platform's services exist, as far as it is known. */
  readonly isInstalled: boolean;
  /** The worst problem, in one short sentence. */
  readonly trouble?: string | undefined;
  /** By instance id. */
  readonly upkeep?: ReadonlyMap<number, NodeUpkeep>;
  /** The value of `NodeSnapshot.notIn` for each node that has one, with the same keys as `upkeep`. */
  readonly outsiders?: ReadonlyMap<number, string>;
  /** What Repair Cluster would restore. Each text begins with the name of a node or a unit. */
  readonly losses: readonly string[];
}

/** Tells what runs where. When to ask, and through which node, is decided by the caller. */
export interface UnitWatch<Seen extends UnitsSeen = UnitsSeen> {
  /** Validates what an earlier window has stored. */
  readonly schema: GenericSchema<unknown, Seen>;
  /** The reverse of `schema`, if the stored form differs. */
  toStored?(seen: Seen): unknown;
  /** Called for one node with quorum. If it rejects, it is called for the next one. */
  readCluster(reading: UnitReading<Seen>): Promise<void>;
  /** Called for every node that answers. */
  readNode(reading: UnitReading<Seen>): Promise<void>;
  /** Since when a unit runs on the node, by the node's clock. */
  readStart?(node: NodeConnection, unit: string, signal: AbortSignal): Promise<number | undefined>;
  /** A pure function. */
  describe(seen: Seen | undefined, view: UnitView): Units;
}

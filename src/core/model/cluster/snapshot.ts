import type { AppWarning } from '../apps/checks';
import type { ActiveFault } from '../../../../practice/src/protocol';
import type { RedisSnapshot } from '../data/redis';
import type { AbilityFields } from './abilities';
import type { BackupStatus } from '../data/backups';
import type { PlatformName } from './cluster';
import type { Exposure } from './exposure';
import type { GuideStep } from './guideSteps';
import type { DatabaseSnapshot } from '../data/database';
import type { Process } from '../apps/processes';
import type { ProductionStatus } from './production';
import type { ProviderName } from '../machines/providers';
import type { AlertStatus } from './alerts';

/** Everything that the tree shows, as plain JSON. API callers get it through `toPublicSnapshot`. */
export type ClusterState =
  | 'creating'
  | 'setupStopped'
  | 'healthy'
  | 'degraded'
  | 'atRisk'
  | 'noQuorum'
  | 'unreachable'
  | 'destroying'
  | 'unknown';

export type NodeState = 'missing' | 'new' | 'booting' | 'ready' | 'unreachable' | 'off' | 'gone';

export interface NodeVitals {
  readonly memoryTotalMb: number;
  readonly memoryAvailableMb: number;
  readonly swapTotalMb: number;
  readonly swapUsedMb: number;
  readonly diskTotalMb: number;
  readonly diskFreeMb: number;
  /** The load average of the last minute. Absent if it could not be read. */
  readonly load?: number;
}

/** `member`: it answers, but reports no quorum. `proxy`: it answers, but is not a member. */
export type Vote = 'leader' | 'follower' | 'member' | 'proxy' | 'down' | 'unknown';

/** How stored timelines say that a node answers, but its member does not. */
export const MEMBER_DOWN = 'etcdDown';

/** What a node needs from its owner, or is busy with. */
export interface NodeUpkeep {
  readonly isRebootDue?: true;
  /** `since` is in milliseconds since the epoch. */
  readonly updateFailure?: { readonly since: number; readonly reason: string };
  /** The automatic updates leave out what would erase an app's data. */
  readonly areUpdatesWaiting?: true;
  /** Why the program that votes can't start on it. */
  readonly startFailure?: string;
  /** The platform's program on the node is not the one that comes with the extension. */
  readonly isAgentOld?: true;
  /** New settings wait for Update Nodes, because applying them would interrupt apps. */
  readonly areSettingsDue?: true;
  readonly isDiskFull?: true;
  /** Why it takes no processes. `owner`: it was drained by hand. */
  readonly drainedFor?: 'updates' | 'reboot' | 'leave' | 'owner';
}

export interface NodeSnapshot {
  readonly name: string;
  /** The id of its machine at the provider. */
  readonly instanceId: number;
  readonly state: NodeState;
  readonly publicAddress?: string;
  readonly privateAddress?: string;
  readonly vote: Vote;
  /** The node answers, but its member can't reach enough others, so nothing can be changed through it. */
  readonly lacksQuorum?: boolean;
  /** The machine has the name of a member, but is another machine. Replace Node makes it a member. */
  readonly isNoMember?: boolean;
  /** The name of the scheduler that the node has left. The node still votes, but runs nothing. */
  readonly notIn?: string;
  /** The id by which the platform's scheduler knows the node. */
  readonly machineId?: string;
  readonly vitals?: NodeVitals;
  /** Absent: nothing, or the node does not answer. */
  readonly upkeep?: NodeUpkeep;
  /** When the node last answered, in milliseconds since the epoch. Absent: never. */
  readonly seenAt?: number;
  /** One sentence, when something is wrong. */
  readonly problem?: string;
}

export interface StepSnapshot {
  readonly id: string;
  readonly title: string;
  readonly state: 'pending' | 'running' | 'done' | 'failed';
  readonly detail?: string;
}

export interface PlatformSnapshot {
  readonly state: 'notInstalled' | 'stopped' | 'incomplete' | 'complete';
  /** Units that belong to the platform but are not installed. */
  readonly missing: readonly string[];
  /** Units that are installed but not launched. */
  readonly stopped: readonly string[];
}

/** The votes of the members. */
export interface QuorumSnapshot {
  /** Configured members, including dead ones. */
  readonly members: number;
  /** Members that answer and reach the majority. Without quorum: members that answer. */
  readonly up: number;
  /** Members that must be up for a change. */
  readonly needed: number;
  /** How many more members may fail before nothing can be changed, or before the database has too few copies. */
  readonly mayFail: number;
  /** True if a member reports quorum. False when quorum is lost, and during an election, when `up` reaches `needed`. */
  readonly isHeld: boolean;
}

export interface CostSnapshot {
  readonly hourly: number;
  readonly monthly: number;
  readonly sinceCreation: number;
  /** True if `sinceCreation` contains a size or a time that the account does not tell. Absent: false. */
  readonly isEstimate?: boolean;
  /** True until the account has been read. The prices are 0 then, but the machines may be billed. Absent: false. */
  readonly isUnknown?: boolean;
}

/** The one address of a cluster, which moves to a healthy node. */
export interface ReservedIpSnapshot {
  readonly address: string;
  /** `elsewhere`: at a machine outside the cluster. `unknown`: the provider has not answered. */
  readonly state: 'assigned' | 'moving' | 'unassigned' | 'elsewhere' | 'deleted' | 'unknown';
  /** The node that has it. */
  readonly node?: string;
  /** True if the cluster moves it when its node dies. Otherwise only the extension does. */
  readonly movesByItself: boolean;
  /** Why the cluster can't move it with the token that it was given. */
  readonly tokenProblem?: string;
}

/** A unit on one machine, with systemd's three states. */
export interface UnitInstance {
  readonly name: string;
  readonly machineId: string;
  readonly load: string;
  readonly active: string;
  readonly sub: string;
  readonly hash: string;
}

export interface ObservedUnit extends UnitInstance {
  readonly node?: string;
  readonly isGlobal: boolean;
  readonly isStale: boolean;
  /** Why the unit is unavailable, if the platform runs without it. */
  readonly unavailable?: string;
  /** Since when the unit keeps crashing, in milliseconds since the epoch. It may be running at the moment. */
  readonly restartingSince?: number;
  /** It has restarted, but has not run for long enough to tell whether it stays up. */
  readonly isRecovering?: boolean;
  /** It has just been loaded on this node and is about to start. */
  readonly isMoving?: boolean;
}

/** What a platform calls the things that it runs. */
export interface UnitNames {
  /** As in "so units can't be changed or moved". */
  readonly work: 'units' | 'processes';
  /** The name of a router's unit, up to `@` or `.`. */
  readonly router: string;
  /** Short names of the units that run once and that users miss when they stop, by unit. */
  readonly keyUnits?: Readonly<Record<string, string>>;
  /** Units with an instance on each node, for the time when none of them runs. */
  readonly globalUnits?: readonly string[];
  /** The unit that gives a node its swap. */
  readonly swapUnit?: string;
  /** What each unit does, if every node runs the same ones and none of them moves. */
  readonly nodeParts?: Readonly<Record<string, string>>;
}

/** The platform that a cluster runs: its words, and what it can do. */
export interface Software extends UnitNames, AbilityFields {
  readonly name: PlatformName;
  readonly title: string;
  /** The program whose members vote. */
  readonly consensus: string;
  /** The ports of its routers. */
  readonly publicPorts: readonly number[];
}

/** Nodes that get too little processor time. */
export interface Overload {
  /** For a summary: "deis-2 is overloaded". */
  readonly fact: string;
  /** Full sentences, with what to do. */
  readonly problem: string;
  /** The overloaded nodes that have stopped answering or voting. */
  readonly failing: readonly string[];
}

/** The overload, if it explains a failure. A cluster that is merely busy is still healthy. */
export const harmfulOverload = ({ overload }: { readonly overload?: Overload | undefined }): Overload | undefined =>
  overload?.failing.length === 0 ? undefined : overload;

export interface ClusterSnapshot {
  readonly id: string;
  readonly name: string;
  readonly provider: ProviderName;
  readonly software: Software;
  readonly state: ClusterState;
  /** The sentence beside the state, such as "4 of 5 etcd members are up; 1 more may fail". */
  readonly summary: string;
  /** The worst problem apart from members that are down, such as "3 units failed". It is part of the summary. Absent: none. */
  readonly trouble?: string;
  readonly overload?: Overload;
  /** After a destroy that has not finished: "partly deleted, still billed". It begins the summary. */
  readonly partlyDeleted?: string;
  /** The apps whose processes or requests fail. They don't change `state`. Absent: none. */
  readonly failingApps?: readonly string[];
  /** The apps whose requests failed a moment ago, and are answered again. Absent: none. */
  readonly recoveredApps?: readonly string[];
  /** What the checks have found in the running apps, unless it is dismissed. Absent: nothing. */
  readonly appWarnings?: readonly (AppWarning & { readonly app: string })[];
  readonly domain?: string;
  /** Absent: the cluster has none. */
  readonly reservedIp?: ReservedIpSnapshot;
  /** Absent while no member answers, unless too many nodes are known to be off. */
  readonly quorum?: QuorumSnapshot;
  /** Absent until the first Add Database. */
  readonly database?: DatabaseSnapshot;
  /** Absent: backups are not set up. `database` has them too, if the cluster has one. */
  readonly backups?: BackupStatus;
  /** One for each app that has a Redis. Absent until the first Add Redis. */
  readonly redis?: readonly RedisSnapshot[];
  /** Absent while alerts are off. */
  readonly alerts?: AlertStatus;
  /** Absent if the platform or its agents don't report it. */
  readonly production?: ProductionStatus;
  readonly nodes: readonly NodeSnapshot[];
  readonly units: readonly ObservedUnit[];
  /** The processes of all apps. Absent: none. */
  readonly processes?: readonly Process[];
  /** Launched units without an instance: no node fits, or they are not scheduled yet. */
  readonly missingUnits: readonly string[];
  /** Units outside the platform that are no longer installed, such as `swapon.service`. Absent: none. */
  readonly lostUnits?: readonly string[];
  /** Machines on which a global unit should run but has no instance, though it runs elsewhere. */
  readonly missingRows?: readonly { readonly name: string; readonly machineId: string; readonly node?: string }[];
  /** When the units were last read, in milliseconds since the epoch. Absent while they are current or were never read. */
  readonly unitsSeenAt?: number;
  /** Absent if no platform is expected, while a setup or destroy runs, and until the units have been read. */
  readonly platform?: PlatformSnapshot;
  readonly steps: readonly StepSnapshot[];
  /** Present while the user takes the guide's steps one by one. Empty until fleet has been read. */
  readonly guideSteps?: readonly GuideStep[];
  /** The unit that Start Unit would start, if that is all that `problem` asks for. */
  readonly stoppedUnit?: string;
  readonly cost: CostSnapshot;
  /** What the cloud firewall leaves open to the Internet, as last read. Absent: never read. */
  readonly exposure?: Exposure;
  /** Simulated failures that affect the cluster. Absent: none. */
  readonly faults?: readonly ActiveFault[];
  readonly seenAt?: number;
  readonly problem?: string;
  /** True if Repair Cluster can restore something. */
  readonly isRepairable?: boolean;
}

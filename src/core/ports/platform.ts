import type { AppSettingsSupport, Deployer, GitServer, Https, PlatformApps, ScheduledJobs } from './apps';
import type { RedisService } from './redis';
import type { PlatformTraits } from './platformTraits';
import type { Installation, Settings, Units, Users } from './admin';
import type { NodeConnection } from './nodeConnection';
import type { ReservedIpMover, Membership, NodeUpdates, Recovery, Repairs } from './nodes';
import type { RosterStore } from './access';
import type { Run, Step } from './step';
import type { UnitWatch } from './units';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { UnitInstance } from '../model/cluster/snapshot';
import type { Databases } from './database';
import type { Process } from '../model/apps/processes';
import type { SharedFolders } from './folders';
import type { AppChecks } from './checks';
import type { Alerts } from './alerts';
import type { Production } from './production';
import type { PlainRequestSender } from './plainRequests';
import type { LogFilter, FoundLines } from '../model/apps/traffic';

/** Makes machines a cluster that runs apps. What a platform lacks is absent, and so are its commands. */
export interface Platform extends PlatformTraits {
  // Create
  /** The steps of a setup, the user data, and what to wait for after a boot. */
  readonly setup: PlatformSetup;

  // Watch
  /** What runs where, and what is wrong with it. */
  readonly watch: UnitWatch;

  // Change nodes
  /** Replace, Add and Remove Node. */
  readonly members: Membership;
  /** Keeps the list of nodes in the cluster, for other computers. */
  readonly roster?: RosterStore;
  /** Recover Quorum, after most nodes are lost. */
  readonly recovery: Recovery;
  /** What Repair Cluster restores besides the provider's parts. */
  readonly repairs: Repairs;
  /** Update Nodes. */
  readonly updates?: NodeUpdates;
  /** Lets the cluster move its reserved IP. */
  readonly reservedIpMover?: ReservedIpMover;
  /** What a fault drill measures besides the visitor and the routers. */
  readonly drill: DrillSupport;

  // Apps
  /** List, create, scale, configure, roll back, destroy; logs and commands; the rules for names and values. */
  readonly apps: PlatformApps;
  /** Memory limits, health checks and the routers' options. */
  readonly appSettings?: AppSettingsSupport;
  /** The nodes count requests, and keep logs that can be searched. */
  readonly traffic?: { searchLogs(run: Run, app: string, filter: LogFilter): Promise<FoundLines> };
  /** The nodes look at what running apps write and answer. */
  readonly checks?: AppChecks;
  readonly scheduledJobs?: ScheduledJobs;
  readonly sharedFolders?: SharedFolders;
  /** Builds and releases. */
  readonly deployer: Deployer;
  /** `git push` with the users' own keys. */
  readonly git?: GitServer;
  /** Certificates for the domains of apps. */
  readonly https?: Https;
  /** A replicated PostgreSQL database for each app. */
  readonly databases?: Databases;
  readonly redis?: RedisService;
  readonly alerts?: Alerts;
  /** Remembers what the row "Ready for production" can't observe. */
  readonly production?: Production;
  /** Serves `operator.ask`. */
  readonly plainRequests?: PlainRequestSender;

  // Manage the platform itself
  /** Its domain. */
  readonly settings?: Settings;
  /** Install, start, stop and uninstall it. */
  readonly installation?: Installation;
  /** Start, stop and read single units. */
  readonly units?: Units;
  /** Its administrator and users. */
  readonly users?: Users;
  /** Called when a user opens a shell on a node. The shell does not wait for it. */
  prepareShell?(node: NodeConnection): Promise<void>;
}

/** A run with the whole platform. */
export type PlatformRun = Run & { readonly platform: Platform };

/** The platform's part of a setup, in the order in which it runs. The steps for the machines come from core. */
export interface PlatformSetup {
  /** Steps that run before anything is created. */
  first?(spec: ClusterSpec): Step[];
  /** Steps that make what the user data needs. */
  beforeMachines?(spec: ClusterSpec): Step[];
  /** What a new machine runs at its first boot. It installs the host key and the user that the first login needs. */
  userData(run: Run): Promise<string>;
  /** From the first login until all nodes vote. */
  form(spec: ClusterSpec): Step[];
  /** From there until apps can be deployed. The public ports are opened afterwards. */
  install(spec: ClusterSpec): Step[];
  /** The public ports that must answer on every node once they are open. */
  answeringPorts(run: Run): Promise<readonly number[]>;
  /** What a node must be again after a power-on or a reboot. */
  readonly afterBoot: {
    readonly votes: BootCondition;
    /** Skipped while too few nodes are up for a quorum. */
    readonly withQuorum: readonly BootCondition[];
  };
}

export interface BootCondition {
  readonly id: string;
  title(nodeName: string): string;
  holds(run: Run, nodeName: string): Promise<boolean>;
}

/** A part of the platform that is asked once a second, through a node that stays on. */
export interface DrillProbe {
  /** `part` in the result of a drill. */
  readonly id: string;
  readonly title: string;
  /** Requests at once. An SSH connection has eight channels. */
  readonly maxWaiting: number;
  isUp(run: Run, node: NodeConnection): Promise<boolean>;
}

export interface StoredDataState {
  /** Why another failure may lose data. */
  readonly weakness?: string;
  /** If so, the drill pauses it. A pause that the user has set is left alone. */
  readonly isRebalancingOn: boolean;
}

/** Where a platform keeps data in several copies. */
export interface DrillStorage {
  readonly name: string;
  check(run: Run): Promise<StoredDataState>;
  /** Keeps the storage from copying the data of nodes that are off to the others. */
  pauseRebalancing(run: Run): Promise<void>;
  /** Resolves with whether it succeeded. */
  resumeRebalancing(run: Run): Promise<boolean>;
  /** How much of the data has all its copies. Null: no answer. Undefined: this cluster has no storage. */
  readPercent(run: Run): Promise<number | null | undefined>;
}

/** What a fault drill measures besides the visitor and the routers. */
export interface DrillSupport {
  /** How long a drill takes, at least and at most. */
  readonly minutes: readonly [number, number];
  readonly probes: readonly DrillProbe[];
  /** The report's sentence on how the probes and the moves were measured. */
  readonly method: string;
  /** What runs now, as one node sees it. The names are those of the snapshot. */
  listRunning(
    run: Run,
    node: NodeConnection,
  ): Promise<{ units: readonly UnitInstance[]; processes: readonly Process[] }>;
  /** For a part of the platform that runs on one node: "database", and how much its loss interrupts. An app's process counts 3. */
  readonly describeUnit?: (unit: string) => { readonly role: string; readonly weight: number } | undefined;
  readonly storage?: DrillStorage;
}

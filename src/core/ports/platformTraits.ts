import type { Bootstrap, ClusterSpec, PlatformName } from '../model/cluster/cluster';
import type { PlatformPorts } from '../model/cluster/exposure';
import type { UnitNames } from '../model/cluster/snapshot';
import type { NodeConnection } from './nodeConnection';
import type { Member } from '../model/quorum';
import type { Image, ImageRef, Size } from '../model/machines/cloud';
import type { Obstacle, Verdict } from '../model/obstacles';
import type { ProviderName } from '../model/machines/providers';
import type { Finding } from './provider';
import type { ServerSoftware } from './servers';

/** What every step may ask of the cluster's platform. `Platform` adds the steps themselves. */
export interface PlatformTraits {
  readonly name: PlatformName;
  /** "Deis V1". */
  readonly title: string;
  /** The program whose members vote, as messages name it: "3 of 5 … members are up". */
  readonly consensus: string;
  /** The domain and the routers. */
  readonly routing: Routing;
  readonly votes: Votes;
  readonly unitNames: UnitNames;
  /** What it suggests, checks and tells before machines are created. */
  readonly planning: Planning;
  /** What may be open in the firewall. */
  readonly ports: PlatformPorts;
}

/** How requests find apps. Any node can be asked. */
export interface Routing {
  /** Apps answer at APP.domain. Undefined: the cluster has no domain yet. */
  readDomain(node: NodeConnection, signal: AbortSignal): Promise<string | undefined>;
  /** The private addresses of the nodes with a router, and the apps with a process. Needs no login. */
  readRunning(node: NodeConnection, signal: AbortSignal): Promise<{ routers: string[]; apps: string[] }>;
  /** The platform's own API behind the routers. */
  readonly api?: PlatformApi;
}

export interface PlatformApi {
  /** It answers at NAME.domain. */
  readonly name: string;
  /** As it is named within a sentence. */
  readonly title: string;
  /** A request without a login, and the status by which the API is told from other servers. */
  readonly check: { readonly path: string; readonly status: number };
}

export interface Role {
  readonly memberId: string;
  /** The member that this one follows, or itself. A member that hangs or has lost quorum may still name one. */
  readonly leaderId?: string;
  /** Since when it follows that leader, by the node's clock, in milliseconds since the epoch. */
  readonly leaderSince?: number;
  /** True if it knows that it reaches too few members for an election. */
  readonly isCutOff?: boolean;
}

/** The members that decide by majority. Each call asks one node, and rejects if its member is down. */
export interface Votes {
  /** Whether the node's member reaches the majority. False during an election. */
  hasQuorum(node: NodeConnection, signal?: AbortSignal): Promise<boolean>;
  /** Answers at once, also without quorum. */
  readRole(node: NodeConnection, signal?: AbortSignal): Promise<Role>;
  /** Includes dead members. Without quorum the list may be outdated. */
  listMembers(node: NodeConnection, signal?: AbortSignal): Promise<Member[]>;
  /** How long the members may be without a leader although enough of them are up. */
  electionMs(spec: ClusterSpec): number;
}

/** The platform's part in the suggestion, the preflight and the plan document. Nothing here makes a request. */
export interface Planning {
  /** The provider's images that nodes can run, best first. The last is always offered. */
  readonly images: readonly string[];
  /** It is suggested in place of the provider's `defaultSize`. */
  readonly sizeSlug?: string;
  readonly minDiskGb: number;
  suggest(provider: ProviderName, image: ImageRef, size: Size | undefined): Suggested;

  /** Checks the provider and the values that only this platform reads. */
  checkValues(spec: ClusterSpec): Obstacle[];
  /** Checks a size with enough disk. */
  checkSize(size: Size, spec: ClusterSpec): Obstacle[];
  /** Checks that nodes can run the image. `advice` names one that works. */
  checkImage(image: Image, advice: string): Obstacle[];
  readonly downloads?: Downloads;
  /** Absent: the platform does not run on servers of the user. */
  readonly onServers?: ServerSoftware;

  describe(spec: ClusterSpec): PlanTexts;
}

export interface Suggested {
  /** The name of the nodes' operating system: "Debian 13". */
  readonly baseTitle: string;
  readonly bootstrap: Bootstrap;
  /** Absent: that of the settings. */
  readonly swapSizeMb?: number;
}

/** By name. */
export interface Findings {
  readonly images: ReadonlyMap<string, Finding>;
  readonly files: ReadonlyMap<string, Finding>;
}

/** The images and files that the nodes download. The preflight checks that they still exist. */
export interface Downloads {
  images(spec: ClusterSpec): readonly { readonly name: string }[];
  files(spec: ClusterSpec): readonly { readonly name: string; readonly url: string }[];
  evaluate(found: Findings, spec: ClusterSpec): Verdict[];
  /** The images that were found at another registry, as the journal keeps them. */
  elsewhere(found: Findings, spec: ClusterSpec): Record<string, string>;
}

/** In markdown, as parts of the plan document. */
export interface PlanTexts {
  /** What the user must know before all else. */
  readonly caveat: string;
  readonly baseTitle: string;
  /** What fills the disk, as the end of a sentence. */
  readonly diskUse: string;
  /** More rows for the table of resources. */
  readonly resources: readonly (readonly [string, string])[];
  /** Who votes, in the plural: "managers". */
  readonly voters: string;
  /** What happens when a node fails. */
  readonly failures: readonly string[];
  /** The calls after the machines are created. */
  readonly calls: readonly string[];
  /** What the public ports are for, as the end of a sentence and as sentences of their own. */
  readonly portUse: { readonly inPlan: string; readonly inQuestion: string };
  readonly afterwards: readonly string[];
}

import type { PlatformSetup } from './platformSetup';
import type { AppSettingsSupport } from './appSettings';
import type { Deployer } from './deployer';
import type { Https } from './https';
import type { GitServer } from './gitServer';
import type { PlatformApps } from './platformApps';
import type { PlatformTraits } from './platformTraits';
import type { Settings } from './settings';
import type { Installation } from './installation';
import type { Units } from './units';
import type { Users } from './users';
import type { NodeConnection } from './nodeConnection';
import type { DrillSupport } from './drillSupport';
import type { Membership } from './membership';
import type { Recovery } from './recovery';
import type { Repairs } from './repairs';
import type { Run } from './step';
import type { UnitWatch } from './unitWatch';
import type { NodeUpdates } from './nodeUpdates';
import type { AddressMover } from './addressMover';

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
  /** Recover Quorum, after most nodes are lost. */
  readonly recovery: Recovery;
  /** What Repair Cluster restores besides the provider's parts. */
  readonly repairs: Repairs;
  /** Update Nodes. */
  readonly updates?: NodeUpdates;
  /** Lets the cluster move its reserved IP. */
  readonly addressMover?: AddressMover;
  /** What a fault drill measures besides the visitor and the routers. */
  readonly drill: DrillSupport;

  // Apps
  /** List, create, scale, configure, roll back, destroy; logs and commands; the rules for names and values. */
  readonly apps: PlatformApps;
  /** Memory limits, health checks and the routers' options. */
  readonly appSettings?: AppSettingsSupport;
  /** Builds and releases. */
  readonly deployer: Deployer;
  /** `git push` with the users' own keys. */
  readonly git?: GitServer;
  /** Certificates for the domains of apps. */
  readonly https?: Https;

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

import type { PlatformSetup } from './platformSetup';
import type { Deployer } from './deployer';
import type { PlatformApps } from './platformApps';
import type { PlatformTraits } from './platformTraits';
import type { Run } from './step';

/** Makes machines a cluster that runs apps. What a platform lacks is absent, and so are its commands. */
export interface Platform extends PlatformTraits {
  // Create
  /** The steps of a setup, the user data, and what to wait for after a boot. */
  readonly setup: PlatformSetup;

  // Watch

  // Change nodes

  // Apps
  /** List, create, scale, configure, roll back, destroy; logs and commands; the rules for names and values. */
  readonly apps: PlatformApps;
  /** Builds and releases. */
  readonly deployer: Deployer;

  // Manage the platform itself
}

/** A run that knows the whole platform. */
export type PlatformRun = Run & { readonly platform: Platform };

import type { ClusterSpec } from '../model/cluster';
import type { PlatformVerb } from '../model/requests';
import type { Step } from './step';

/** A platform that the user can install, start, stop and uninstall on running nodes. */
export interface Installation {
  /** With the steps that they depend on. */
  steps(verb: PlatformVerb): Step[];
  /** @throws ClusterError invalidInput if the cluster has no swap */
  swapSteps(spec: ClusterSpec): Step[];
  /** What an installation of this release pulls, downloads and starts. */
  parts(release: string): InstalledParts;
}

export interface InstalledParts {
  readonly images: readonly string[];
  readonly urls: readonly string[];
  readonly units: readonly string[];
}

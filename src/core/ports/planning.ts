import type { Image, ImageRef, Size } from '../model/cloud';
import type { Bootstrap, ClusterSpec, ProviderName } from '../model/cluster';
import type { Obstacle, Verdict } from '../model/obstacles';
import type { Finding } from './outside';
import type { ServerSoftware } from './servers';

/** The platform's part in the suggestion, the preflight and the plan document. Nothing here makes a request. */
export interface Planning {
  /** The provider's images that nodes can run, best first. The last is always offered. */
  readonly images: readonly string[];
  /** Suggested where it is offered. Elsewhere, the cheapest size with enough disk is. */
  readonly sizeSlug: string;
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
  /** Of the system on the nodes: "Debian 13". */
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

/** What the nodes download, and may be gone. */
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

import type { NetworkChoice } from '../machines/servers';
import type { Account, Region, Size } from '../machines/cloud';
import type { ClusterSpec } from './cluster';
import type { Approver } from '../gate';
import type { ActiveFault } from '../../../../practice/src/protocol';
import type { Obstacle } from '../obstacles';
import type { ProviderName } from '../machines/providers';

export interface StepProgress {
  /** Present if the step belongs to a plan. */
  readonly stepId?: string;
  /** How far the step is: "3 of 5". */
  readonly detail?: string | undefined;
}

export const describeProgress = (step: string, { detail }: StepProgress = {}): string =>
  detail === undefined ? step : `${step}: ${detail}`;

/** Cancellation and progress of a long operation. */
export interface OperationContext {
  readonly signal: AbortSignal;
  /** `step` says in a few words what is being done. `fraction` is the part that is done, 0 to 1, if known. */
  report(step: string, fraction?: number, progress?: StepProgress): void;
  /** Called with the id of the new cluster, before there are machines. */
  readonly onCreated?: (clusterId: string) => void;
  /** Destroy Cluster and a resumed node change call it with advice for each thing that they leave behind on a server or in the account. */
  readonly onLeft?: (note: string) => void;
  /** Destroy Cluster asks this when it could not undo its changes on servers of the user. Undefined cancels. Absent: `forget`. */
  readonly onNotUndone?: (reasons: readonly string[]) => Promise<'retry' | 'forget' | undefined>;
  /** Answers the gate when the operation changes an app. Absent: a refusal fails the operation. */
  readonly approver?: Approver | undefined;
  /** Without it, a destroy refuses a cluster that has databases or a Redis. */
  readonly deleteDatabases?: boolean;
}

/** What the provider offers for a new cluster, without what the platform can't use. */
export interface Choices {
  readonly account?: Account;
  /** Names of all machines in the account; empty if the token may not list them. */
  readonly machineNames: readonly string[];
  /** Available regions that support user data (`metadata`). */
  readonly regions: readonly Region[];
  /** Available sizes, cheapest first. */
  readonly sizes: readonly Size[];
  /** The platform's first choice among the images that are offered. */
  readonly image: string;
  readonly minDiskGb: number;
}

/** Values for a new cluster that come from an argument, a changed setting or an answer. */
export type Preferences = Partial<Pick<ClusterSpec, 'image' | 'regionSlug' | 'sizeSlug' | 'bootstrap'>>;

export interface Suggestion {
  /** Includes the values that the platform or the provider sets itself. */
  readonly chosen: Required<Preferences> & Partial<Pick<ClusterSpec, 'swapSizeMb'>>;
  /** The name of the nodes' operating system: "Debian 13". */
  readonly baseTitle: string;
}

/** Machines of one cluster that are billed, as the account lists them. */
export interface Billed {
  readonly clusterId: string;
  readonly machines: number;
  readonly hourly: number;
  readonly monthly: number;
}

/** A billed cluster without records on this computer: it was created on another one. */
export interface UnknownCluster extends Billed {
  readonly provider: ProviderName;
  /** `the account ann@example.com in the team Blue`. */
  readonly foundIn: string;
  /** False if the stored token is for another account or team. The cluster can't be destroyed from here then. */
  readonly isWithinReach: boolean;
}

/** The user's own SSH key: RSA, in PEM or OpenSSH format. Without one, a new key is generated. */
export interface OwnKey {
  readonly privateKey: string;
  readonly passphrase?: string;
}

/** A preview of a new cluster. Making it changes nothing. `markdown` is the document shown to the user. */
export interface PlanPreview {
  readonly obstacles: readonly Obstacle[];
  readonly markdown: string;
  readonly hourly: number;
  readonly monthly: number;
  /** What the user may leave closed in the firewall: "80 and 443", and what for. Absent: there is no such choice. */
  readonly ports?: { readonly list: string; readonly purpose: string };
  readonly networkChoice?: NetworkChoice;
  /** An obstacle is the platform's own: another platform may work. */
  readonly isPlatformRuledOut: boolean;
}

/** A simulated failure and its provider: two practice clouds may use the same machine ids. */
export interface SimulatedFailure extends ActiveFault {
  readonly provider: ProviderName;
}

/** The effect of a power-off on the quorum. */
export interface PowerOffForecast {
  readonly membersUpAfter: number;
  readonly members: number;
  /** How many more members may fail afterwards. Negative: the quorum would be lost. */
  readonly remainingTolerance: number;
  /** Also true if the quorum is already lost or its state is unknown. */
  readonly breaksQuorum: boolean;
  /** No member answers. */
  readonly isUnknown?: true;
  /** The quorum holds, but too few copies of the database remain. `breaksQuorum` is true then. */
  readonly endangersData?: true;
  /** With `endangersData`: the copies are those of a Redis. */
  readonly endangersRedis?: true;
  readonly sentence: string;
}

/** Options of a power-off or reboot. */
export interface PowerDecision {
  /** Continue even if the cluster may lose its quorum. */
  readonly breakQuorum: boolean;
}

export type PlatformVerb = 'configure' | 'install' | 'start' | 'stop' | 'uninstall';

export type PowerVerb = 'power_off' | 'power_on' | 'reboot';

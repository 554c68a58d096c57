import type { ClusterStore } from './clusterStore';
import type { DeployTools, UserTools } from '../ports/programs';
import type { OpenSshReader } from '../ssh/keys/privateKey';
import type { OperationRunner } from './operationRunner';
import type { Account } from '../model/machines/cloud';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { ProviderName } from '../model/machines/providers';
import type { RunningOperations } from '../steps/runningOperations';
import type { StepSettings } from '../ports/step';
import type { Log, SecretStore } from '../ports/host';
import type { Provider, SpeedApi } from '../ports/provider';
import type { Observer } from '../watch/tracked';
import type { Platform } from '../ports/platform';
import type { Cloud } from '../ports/cloud';

export interface OperatorDeps {
  /** Opens the provider with the current settings. Rejects with tokenMissing, for example. */
  openProvider(name: ProviderName): Promise<Provider>;
  platformOf(spec: Pick<ClusterSpec, 'platform'>): Platform;
  /** False for a provider that can't have clusters, because it was never used here. */
  mayHaveClusters?(name: ProviderName): boolean;
  /** The speed of a practice cloud, which is not opened for it. Undefined: the provider's time is real. */
  speedOf?(name: ProviderName): SpeedApi | undefined;
  /** Reads the account of a token that is not stored. */
  accountOf(name: ProviderName, token: string, signal?: AbortSignal): Promise<Account>;
  /** A vendor with a token that is not stored, and the address of its API. */
  withToken?(name: ProviderName, token: string): { readonly cloud: Cloud; readonly apiUrl: string };
  /** Reads a key in OpenSSH's own format. */
  readonly readOpenSshKey?: OpenSshReader;
  /** Reads folders and runs git for a deploy. */
  readonly deployTools: DeployTools;
  /** Reads and changes the user's ~/.ssh and repositories, for Add Git Remote. */
  readonly userTools: UserTools;
  /** Read again for each operation. */
  settings(): StepSettings;
  readonly storageFolder: string;
  readonly secrets: SecretStore;
  readonly log: Log;
  readonly observer: Observer;
}

/** Shared by the files that implement parts of `Operator`. */
export interface OperatorParts {
  readonly deps: OperatorDeps;
  readonly clusterStore: ClusterStore;
  readonly operations: RunningOperations;
  readonly runner: OperationRunner;
  /** Returns the default platform for an unknown cluster. Opening that cluster then reports the error. */
  platformOf(clusterId: string): Platform;
  /** Makes the tree read everything again. */
  changed(): void;
  /** @throws ClusterError notFound */
  snapshotOf(clusterId: string): ClusterSnapshot;
}

import type { ClusterSnapshot } from '../../core/model/snapshot';
import type { DeploySource, PlannedDeploy } from '../../core/ports/apps';
import type { WindowsScripts } from '../../core/deploy/diagnosis/windowsScripts';
import type { MayErase } from '../../core/model/diskLoss';

export interface AppSource {
  readonly app: string;
  readonly source: DeploySource;
}

/** What is deployed, once all questions that come before the build are answered. */
export interface Deployment extends AppSource {
  readonly cluster: ClusterSnapshot;
  /** What the user has pointed at, if a plan may name another source. */
  readonly origin?: DeploySource;
  /** Present if the deploy builds before it releases. The folder's own app is the last. */
  readonly planned?: PlannedFolder;
  /** Reads the folder again, for another try. Undefined: cancelled. */
  readonly repeat?: () => Promise<Deployment | undefined>;
  /** Call it when the deploy has ended. Resolves with another deploy if the user adds what is new. */
  readonly mentionNewNeeds?: () => Promise<Deployment | undefined>;
}

export interface PlannedFolder {
  readonly deploys: readonly PlannedDeploy[];
  /** Call it when all builds have passed. It adds the stores of the plan, and keeps the plan. */
  readonly beforeRelease: (mayErase: MayErase) => Promise<void>;
}

/** What another try does differently for the app that has failed. */
export interface Again {
  /** The user is asked for the port again. */
  readonly port?: boolean;
  readonly counts?: Readonly<Record<string, number>>;
  readonly windowsScripts?: WindowsScripts | undefined;
  /** The deploy offers to apply the schema, even if that seems to be the same. */
  readonly asksForSchema?: boolean;
}

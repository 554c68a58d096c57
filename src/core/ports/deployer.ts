import type { ValueUse } from '../model/buildValues';
import type { OperationContext } from '../model/requests';
import type { DeployTools } from './deployTools';
import type { Run } from './step';

/** For the registry of a private image. */
export interface RegistryLogin {
  readonly username: string;
  readonly password: string;
}

export interface DeployContext extends OperationContext {
  /** Receives the output of docker and git. */
  readonly write: (text: string) => void;
  /** Asks the user when a registry refuses an image. Undefined: cancelled. */
  readonly askForLogin?: (registry: string, image: string) => Promise<RegistryLogin | undefined>;
  /** Lets the user add to the app's build values, `listed`, when the Dockerfile takes others from the configuration. */
  readonly offerBuildValues?: (uses: readonly ValueUse[], listed: readonly string[]) => Promise<void>;
}

/**
 * `docker`: built on a node from its Dockerfile. `git`: pushed to the platform, which builds it. `image`: from a registry. `port` takes the place of
 * each EXPOSE, and `dockerfile` names another file of the folder. `context` is a folder above it that is sent in its place.
 */
export type DeploySource =
  | {
      readonly kind: 'docker';
      readonly folder: string;
      readonly port?: number;
      readonly dockerfile?: string;
      readonly context?: string;
    }
  | { readonly kind: 'git'; readonly folder: string; readonly withChanges: boolean }
  | { readonly kind: 'image'; readonly image: string; readonly port?: number; readonly login?: RegistryLogin };

export interface Deploy extends DeployTools {
  readonly app: string;
  readonly source: DeploySource;
  readonly context: DeployContext;
  readonly readOpenSsh: ((key: string) => string) | undefined;
}

/** Routers send each request to the next process. */
export interface Rotation {
  readonly processes: number;
  /** A library of the app that needs sticky sessions. */
  readonly library?: string;
}

export interface Released {
  /** Absent if the platform could not be asked afterwards. */
  readonly release?: number;
  /** No process is to serve requests. Absent: false. */
  readonly isScaledToZero?: boolean;
  /** Processes run, but the app has no type that serves requests. Absent: false. */
  readonly hasOnlyWorkers?: boolean;
  /** What the user should know of the release. Absent: nothing. */
  readonly warnings?: readonly string[];
  /** Present after the first deploy of an app whose requests rotate. */
  readonly rotation?: Rotation;
}

/** Makes a release of a folder or an image. */
export interface Deployer {
  /** Creates the app if it does not exist. @throws ClusterError buildFailed, with the `line` of the Dockerfile if it is known */
  deploy(run: Run, deploy: Deploy): Promise<Released>;
  /** Requests the app's first page as a visitor. No `status`: no answer. Absent or undefined: the platform can't do that. */
  visit?(run: Run, app: string): Promise<{ readonly status?: number | undefined } | undefined>;
  /** Whether a source of the kind `git` can be built now. Absent: never. */
  canPush?(run: Run): Promise<boolean>;
}

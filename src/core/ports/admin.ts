import type { Run, Step } from './step';
import type { ClusterSpec } from '../model/cluster/cluster';
import type { GuideStepId } from '../model/cluster/guideSteps';
import type { PlatformVerb } from '../model/cluster/requests';
import type { RegistrationMode } from '../model/cluster/credentials';

export interface SettingValues {
  readonly domain?: string;
  /** PEM. The key with which the platform itself logs in to the nodes. */
  readonly privateKey?: string;
}

/** What Configure Platform reads and changes. */
export interface Settings {
  /** If the cluster has no domain yet, this is the domain that it would get. */
  read(run: Run): Promise<SettingValues & { readonly domain: string }>;
  /** Values that are not given stay; missing ones are filled in. */
  steps(changes: SettingValues): Step[];
  /** Whether the platform has a `privateKey`. */
  readonly hasKey: boolean;
}

/** A platform that the user can install, start, stop and uninstall on running nodes. */
export interface Installation {
  /** The steps of the command, including the steps that they depend on. */
  steps(verb: PlatformVerb): Step[];
  /** @throws ClusterError invalidInput if the cluster has no swap */
  swapSteps(spec: ClusterSpec): Step[];
  /** @throws ClusterError invalidInput if an earlier step is missing, with that step as its remedy */
  refuseEarly(run: Run, step: GuideStepId): Promise<void>;
  /** What an installation of this release pulls, downloads and starts. */
  parts(release: string): InstalledParts;
}

export interface InstalledParts {
  readonly images: readonly string[];
  readonly urls: readonly string[];
  readonly units: readonly string[];
}

export type UnitVerb = 'start' | 'stop' | 'restart';

/** Units that the user can control one by one. */
export interface Units {
  /** Rejects if no unit can be changed now. */
  check(run: Run): Promise<void>;
  /** `nodes`: where the unit is restarted. */
  steps(verb: UnitVerb, subject: { readonly unit: string; readonly nodes: readonly string[] }): Step[];
  readFile(run: Run, unit: string): Promise<string>;
}

export interface Login {
  readonly username: string;
  readonly password: string;
}

export interface UserRequest {
  readonly username: string;
  readonly email: string;
  /** Absent: generated. */
  readonly password?: string;
}

/** What a new user needs to log in. */
export interface Invitation extends Login {
  /** `http://deis.example.com`. Absent while the platform has no domain. */
  readonly address?: string;
  /** For a terminal. It asks for the password. */
  readonly command?: string;
}

export interface UsersSeen {
  readonly registration?: string;
  readonly userCount?: number;
  readonly isLoginValid?: boolean;
  /** Everything has answered. */
  readonly isComplete: boolean;
}

type Secrets = Pick<Run, 'clusterId' | 'secrets'>;

/** The accounts of a platform on which users log in. */
export interface Users {
  /** Registers the administrator if there is none. */
  readonly adminSteps: readonly Step[];
  /** Resolves when the platform refuses strangers who register. It asks the platform, whatever the journal says. */
  closeRegistration(run: Run): Promise<void>;
  /** The name of the administrator that this computer knows. */
  readAdmin(run: Secrets): Promise<string | undefined>;
  /** Rejects with loginRejected if this computer does not know the administrator. */
  readLogin(run: Secrets): Promise<Login>;
  /** Checks the login and stores it. Rejects with loginRejected, also for a user who is no administrator. */
  logIn(run: Run, login: Login): Promise<void>;
  /** Rejects with invalidInput if the name is taken. */
  add(run: Run, user: UserRequest): Promise<Invitation>;
  /** Ends when the platform follows the new mode. */
  registrationStep(mode: RegistrationMode): Step;
  observe(run: Run): Promise<UsersSeen>;
}

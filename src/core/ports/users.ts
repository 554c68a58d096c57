import type { RegistrationMode } from '../model/registrationModes';
import type { Run, Step } from './step';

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

import type { App, AppProcess, AppRelease } from '../../../core/model/cluster/apps';
import type { NodeConnection } from '../../../core/ports/nodeConnection';

export interface AppKey {
  readonly id: string;
  readonly publicKey: string;
}

export interface ControllerUser {
  readonly username: string;
  readonly email: string;
  readonly isAdmin: boolean;
}

export interface NewUser {
  readonly username: string;
  readonly password: string;
  readonly email: string;
}

/**
 * The REST API of the Deis controller (version 1.7, Deis 1.13), reached over SSH through any node, so that it needs no public port.
 * Rejects with controllerUnavailable, controllerRefused (with the controller's message), loginRejected (401) or badReply.
 */
export interface ControllerApi {
  /** Whether the controller answers requests. */
  isUp(node: NodeConnection, signal?: AbortSignal): Promise<boolean>;
  /** The first user becomes the administrator. `token`: of the administrator, if registration is closed to others. */
  register(
    node: NodeConnection,
    user: NewUser,
    options: { readonly token?: string; readonly signal?: AbortSignal },
  ): Promise<ControllerUser>;
  /** Resolves with the token for `open`. */
  login(node: NodeConnection, username: string, password: string, signal?: AbortSignal): Promise<string>;
  /**
   * Whether anyone may register, or only the owner of the `token`. Asks the controller itself, which needs some seconds to read a
   * changed setting.
   */
  isRegistrationOpen(
    node: NodeConnection,
    options: { readonly token?: string; readonly signal?: AbortSignal },
  ): Promise<boolean>;
  /** Deletes the account that the token belongs to. */
  cancelAccount(node: NodeConnection, token: string, signal?: AbortSignal): Promise<void>;
  /** Makes no call. */
  open(node: NodeConnection, token: string, signal?: AbortSignal): Controller;
}

export interface AppBuild {
  /** With `sha`, an image in the platform's own registry, without the registry's address. Otherwise one that the nodes can pull. */
  readonly image: string;
  readonly sha?: string;
  /** The text of the Dockerfile that the image was built from. */
  readonly dockerfile?: string;
  readonly procfile?: Readonly<Record<string, string>>;
}

/** What a build has made for an app. */
export interface AppImage {
  /** The process types that can be scaled: those of its Procfile, and `cmd` if the image has a command of its own. */
  readonly types: readonly string[];
  /** The versions that run it. None: its release failed. */
  readonly releases: readonly number[];
}

/** The controller for one user. `deploy`, `scale`, `setConfig` and `rollBack` start processes, which may take minutes. */
export interface Controller {
  /** Administrators only. */
  listUsers(): Promise<ControllerUser[]>;

  /** SSH keys of the user, which `git push` needs. */
  listKeys(): Promise<AppKey[]>;
  /** ed25519 is refused; RSA and ECDSA are accepted. */
  addKey(id: string, publicKey: string): Promise<void>;

  listApps(): Promise<App[]>;
  /** Without `id`, the controller chooses a name. */
  createApp(id?: string): Promise<App>;
  destroyApp(app: string): Promise<void>;

  listProcesses(app: string): Promise<AppProcess[]>;
  scale(app: string, structure: Readonly<Record<string, number>>): Promise<void>;

  getConfig(app: string): Promise<Readonly<Record<string, string>>>;
  /** A null removes the variable. Rejects with locked, and changes nothing, while the app is being configured elsewhere. */
  setConfig(app: string, values: Readonly<Record<string, string | null>>): Promise<void>;

  listDomains(app: string): Promise<string[]>;
  addDomain(app: string, domain: string): Promise<void>;
  removeDomain(app: string, domain: string): Promise<void>;

  /** Releases an image. The first release starts one process. */
  deploy(app: string, build: AppBuild): Promise<void>;
  listBuilds(app: string): Promise<AppImage[]>;
  /** Newest first. */
  listReleases(app: string): Promise<AppRelease[]>;
  rollBack(app: string, version: number): Promise<void>;

  readLogs(app: string, lines: number): Promise<string>;
}

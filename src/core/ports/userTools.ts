import type { PublicKey } from '../model/publicKey';

export interface OwnKey extends PublicKey {
  /** Absent: only the ssh-agent has it. */
  readonly file?: string;
  /** ssh tries it without being told: it has a usual name, or is in the ssh-agent. */
  readonly isOffered: boolean;
}

/** The user's own ~/.ssh and ssh-agent. No private key is read. */
export interface UserSsh {
  /** Those that ssh tries by itself come first. */
  listKeys(signal: AbortSignal): Promise<OwnKey[]>;
  /** @throws ClusterError invalidInput */
  readKeyFile(file: string): Promise<PublicKey>;
  /** Makes ~/.ssh/id_ed25519. @throws ClusterError invalidInput if that exists */
  createKey(): Promise<OwnKey>;
  /** Appends the lines that known_hosts lacks, and changes no other. */
  addKnownHosts(lines: readonly string[]): Promise<void>;
}

export interface Repository {
  /** Absent while HEAD is detached. */
  readonly branch?: string;
  /** The addresses of each remote, by its name. */
  readonly remotes: ReadonlyMap<string, readonly string[]>;
}

export interface UserRepositories {
  /** @throws ClusterError invalidInput unless the folder is the top of a repository */
  read(folder: string, signal: AbortSignal): Promise<Repository>;
  setRemote(folder: string, name: string, url: string, signal: AbortSignal): Promise<void>;
}

export interface UserTools {
  readonly ssh: UserSsh;
  readonly repositories: UserRepositories;
}

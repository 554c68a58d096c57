import type { Duplex, Readable } from 'node:stream';
import type { PublicKey } from '../model/publicKey';
import type { History } from '../model/deploys/commit';

/** A folder that is ready to be sent. */
export interface PackedFolder {
  readonly files: number;
  readonly bytes: number;
  /** The files and folders in the archive, with slashes. */
  readonly names: readonly string[];
  /** `Dockerfile` and `.dockerignore`, if they are sent although `.dockerignore` names them. */
  readonly ignored: readonly string[];
  /** The paths of the lines such as `!PATH` with which `.dockerignore` ends. */
  readonly broughtBack: readonly string[];
  isFolder(name: string): boolean;
  /** The same folder with these texts in place of its files. A name without a text is left out. */
  replacing(texts: ReadonlyMap<string, string | undefined>): Promise<PackedFolder>;
  /** The names of the SQLite files in the archive. */
  findDatabases(): Promise<string[]>;
  /** A tar archive that begins with the Dockerfile, or with this text in its place. The files are read while it is sent. */
  open(dockerfile?: string): Readable;
}

/** What the .gitignore files in and above a folder exclude. */
export interface GitIgnored {
  /** For a .dockerignore. */
  readonly lines: readonly string[];
  /** The excluded paths that exist, without those inside an excluded folder. */
  readonly names: readonly string[];
  /** Its repository ignores the folder itself, so only the .gitignore files inside it have counted. */
  readonly isFolderIgnored?: boolean;
}

export interface FolderReader {
  /** Undefined if the folder has no such file. @throws ClusterError invalidInput if it is too large, or a link leads out of the folder */
  readText(folder: string, name: string, maxMb?: number): Promise<string | undefined>;
  /** The path of the file that `readText` reads. */
  locate(folder: string, name: string): Promise<string | undefined>;
  /**
   * Lists what belongs into the archive: everything except `.git` and what `.dockerignore` excludes.
   * @throws ClusterError invalidInput if the folder is too large or has a link that leaves it
   */
  pack(folder: string, signal: AbortSignal): Promise<PackedFolder>;
  /** The names in a folder below `folder`, in order. Empty if there is no such folder. */
  list(folder: string, name: string): Promise<string[]>;
  /** The same without files and links. */
  listFolders(folder: string, name: string): Promise<string[]>;
  /** Changes a file's line ends from CRLF to LF. */
  convertLineEnds(folder: string, name: string): Promise<void>;
  /** `withExcludes` adds what git ignores only on this computer, as by `.git/info/exclude`. `named` are files that count even if they don't exist. */
  translateGitignore(
    folder: string,
    options?: { readonly withExcludes?: boolean; readonly named?: readonly string[] },
  ): Promise<GitIgnored>;
  /** Empty, or a path with a slash at its end. Undefined if the folder is in no repository, or git ignores it. */
  placeInRepository(folder: string): Promise<string | undefined>;
  /** Returns the paths that `.dockerignore` lets into the archive. They need not exist. */
  selectSent(folder: string, names: readonly string[]): Promise<string[]>;
  /** A reader that takes this file, such as `Dockerfile.prod` or `apps/web/Dockerfile`, for the Dockerfile. */
  withDockerfile(name: string | undefined): FolderReader;
}

/** What `git push` would send from a folder. */
export interface GitState {
  /** False: the folder is in no repository, or has not been committed. All files are pushed then. */
  readonly hasCommits: boolean;
  /** Paths with changes that are not committed. */
  readonly changes: readonly string[];
}

export interface GitPush {
  readonly folder: string;
  /** Push the files as they are, not the last commit. Neither changes the user's repository. */
  readonly withChanges: boolean;
  /** The name of the repository on the server: `app.git`. */
  readonly repository: string;
  readonly host: string;
  readonly port: number;
  /** The only accepted host keys, as OpenSSH public key lines. */
  readonly hostKeys: readonly string[];
  /** PEM. It is in a file only while git runs. */
  readonly privateKey: string;
}

/** The user's own git. Rejects with invalidInput if git is missing, too old, or can't read the folder. */
export interface GitClient {
  read(folder: string, signal: AbortSignal): Promise<GitState>;
  /** Looks for the commit `released`, which also counts if it was amended or rebased. Rejects if the folder has no commit. */
  readHistory(folder: string, released: string | undefined, signal: AbortSignal): Promise<History>;
  /** Whether HEAD has an ancestor in common with one of the commits. `unknown`: the clone lacks them all, or is too shallow to tell. */
  sharesHistory(folder: string, commits: readonly string[], signal: AbortSignal): Promise<'yes' | 'no' | 'unknown'>;
  /** The paths in the folder that git tracks. Rejects if it is in no repository. */
  listTracked(folder: string, signal: AbortSignal): Promise<string[]>;
  /** Resolves with the exit code of `git push`. `write` receives its output. */
  push(push: GitPush, signal: AbortSignal, write: (text: string) => void): Promise<number>;
}

export interface DeployTools {
  readonly folders: FolderReader;
  readonly git: GitClient;
}

export interface OwnKey extends PublicKey {
  /** Absent: only the ssh-agent has it. */
  readonly file?: string;
  /** ssh tries it without being told: it has a usual name, or is in the ssh-agent. */
  readonly isOffered: boolean;
}

/** The user's own ~/.ssh and ssh-agent. No private key is read. */
export interface UserSsh {
  /** The keys that ssh tries by default come first. */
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
  /** `lacksTimeLimits`: the user has her own `core.sshCommand`, to which she has to add them. */
  setRemote(folder: string, name: string, url: string, signal: AbortSignal): Promise<{ lacksTimeLimits: boolean }>;
}

/** Accepts clients on 127.0.0.1 until `signal` aborts, and closes each one when `serve` ends. Port 0 is any. Resolves with the port. */
export type ListenOnLoopback = (
  port: number,
  signal: AbortSignal,
  serve: (client: Duplex) => Promise<void>,
) => Promise<number>;

export interface UserTools {
  readonly listen: ListenOnLoopback;
  readonly ssh: UserSsh;
  readonly repositories: UserRepositories;
}

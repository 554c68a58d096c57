import type { PlatformPorts } from '../model/cluster/exposure';
import type { Obstacle } from '../model/obstacles';
import type { ServerLogin } from '../model/machines/serverLogin';
import type { NetworkChoice, NetworkKind } from '../model/machines/servers';
import type { NodeConnection } from './nodeConnection';
import type { Duplex } from 'node:stream';
import type { NamedServer } from '../model/machines/serverNames';

/** What a platform puts on a server of the user. */
export interface ServerSoftware {
  /** Debian packages. Those that a server has already are left as they are. */
  readonly packages: readonly string[];
  /** The packages that are never removed. The others stay only if the user has started to use them. */
  readonly generalPackages: readonly string[];
  /**
   * Identifies what the platform owns in Docker: containers with one of the labels, images of the repositories, and a wrapper of
   * runc.
   */
  readonly docker: {
    readonly labels: readonly string[];
    readonly repository: string;
    readonly stagingRepository: string;
    readonly runtime: string;
  };
  /** The users and groups that packages add and leave behind when they are purged, each with its package. */
  readonly accounts: Readonly<Record<string, string>>;
  /** A bash script that installs the packages in its arguments. */
  readonly setup: string;
  /** The file that the script leaves when it is done. */
  readonly readyFile: string;
  /** The units of these packages that the platform runs. Its own units are named `deis-*`. */
  readonly units: readonly string[];
  /** Where they keep their data. A new server must have none there. */
  readonly dataFolders: readonly string[];
  /** Removes what the platform has added after the packages. Not run if `program` is missing. */
  readonly uninstall: { readonly program: string; readonly command: readonly string[] };
  /** The folders of the platform's own files. */
  readonly ownFolders: readonly string[];
  /** Has the server's copy of the databases, and stays when the server leaves. */
  readonly databaseFolder?: string;
  /** The same for Redis. */
  readonly redisFolder?: string;
  readonly ports: PlatformPorts & {
    readonly privateUdp: readonly number[];
    readonly loopback: readonly number[];
    /** Public ports that a node can do without. If such a port is unavailable, its `unit` must stay stopped. */
    readonly optional: readonly { readonly port: number; readonly purpose: string; readonly unit: string }[];
  };
  /** What the platform changes besides the packages, in markdown. */
  readonly changes: readonly string[];
}

export interface Member {
  readonly login: ServerLogin;
  readonly privateAddress: string;
}

/** A server that has passed the checks. */
export interface FitServer extends Member {
  readonly publicAddress: string;
}

export interface WantedServers {
  readonly logins: readonly ServerLogin[];
  readonly software: ServerSoftware;
  readonly network?: NetworkKind | undefined;
  /** The cluster that one server is to join. It may be the server of the node that is `leaving`. */
  readonly cluster?: { readonly id: string; readonly members: readonly Member[]; readonly leaving?: Member };
}

export interface ServerCheck {
  readonly obstacles: readonly Obstacle[];
  /** In the order of the logins. Empty unless all obstacles are warnings. */
  readonly servers: readonly FitServer[];
  readonly networkChoice?: NetworkChoice;
  /** In markdown: a table of the servers, and every change that will be made to them. */
  readonly table: string;
  readonly changes: readonly string[];
}

/** The private addresses of this node and of all that may reach the cluster's ports. */
export interface Admitted {
  readonly own: string;
  readonly members: readonly string[];
}

/** One server, for one cluster. Each call can be cut off and repeated. */
export interface Server {
  /** `claimed`: it belongs to the cluster, and has a record of what was there before. */
  readStage(): Promise<'free' | 'claimed' | 'installed'>;
  /** Rejects if it belongs to another cluster. */
  claim(privateAddress: string): Promise<void>;
  install(): Promise<void>;
  isProtected(admitted: Admitted): Promise<boolean>;
  /** Keeps the new firewall only if a new login succeeds. Otherwise a timer on the server undoes it. */
  protect(admitted: Admitted): Promise<void>;
  /** What `undo` would leave because the user has come to use it, a sentence each. */
  readKept(): Promise<string[]>;
  /** Undoes all other changes of this cluster, if it has made any. Resolves with what the user must know, a sentence each. */
  undo(): Promise<string[]>;
}

/** Servers that the user has. Nothing creates or deletes them. */
export interface Servers {
  /** Changes nothing. Reports all problems of all servers at once. */
  check(wanted: WantedServers, signal: AbortSignal): Promise<ServerCheck>;
  open(
    node: NodeConnection,
    use: { readonly clusterId: string; readonly login: ServerLogin; readonly software: ServerSoftware },
    signal: AbortSignal,
  ): Server;
}

/** A `Host` of `~/.ssh/config`, and where it leads or why it can't be used. */
export type ConfiguredHost = { readonly name: string } & ({ readonly place: string } | { readonly problem: string });

/** A host key that `known_hosts` does not have. */
export interface UnknownHostKey {
  /** `ada@example.com:2200`. */
  readonly place: string;
  readonly isJumpHost: boolean;
  /** `ssh-ed25519`. */
  readonly type: string;
  /** `SHA256:…`. */
  readonly fingerprint: string;
  /** `known_hosts` trusts a certificate authority for this host. Certificates are not checked. */
  readonly hasAuthority: boolean;
}

/** What a first login may need. An API caller gives fingerprints and a passphrase in advance, and is not asked. */
export interface LoginAnswers {
  /** Host keys that are trusted without a question, of servers and jump hosts. */
  readonly fingerprints?: readonly string[];
  /** The other servers of the cluster. Their jump hosts keep the host keys that were trusted then. */
  readonly earlier?: readonly ServerLogin[];
  /** Rejects if the user does not trust the key. Absent: an unknown key is refused. */
  readonly confirmHostKey?: (key: UnknownHostKey) => Promise<void>;
  /** `attempt` starts at 1. Undefined: the key is left out. */
  readonly askPassphrase?: (keyFile: string, attempt: number) => Promise<string | undefined>;
}

/** SSH logins with the user's own configuration, keys and agent. No file of the user is written. */
export interface ServerLogins {
  listHosts(): Promise<ConfiguredHost[]>;
  /**
   * Resolves the name, verifies every host key on the way and logs in once. Runs nothing on the server.
   * Rejects with invalidInput, sshUnreachable, hostKeyChanged, sshAuthFailed, keyUnusable or wrongPassphrase.
   */
  logIn(server: NamedServer, answers: LoginAnswers, signal: AbortSignal): Promise<ServerLogin>;
  /**
   * A new connection that is not shared, and is closed when disposed: for a server that is no node yet, or to prove that a
   * new login works. Nodes are reached through `NodeGateway`, with `NodeEndpoint.login`.
   */
  connect(login: ServerLogin, signal: AbortSignal): Promise<NodeConnection>;
  /** A TCP connection to a port of the server, from its last jump host or from this computer. Rejects as `Dialer` does. */
  dial(login: ServerLogin, port: number, signal: AbortSignal): Promise<Duplex>;
}

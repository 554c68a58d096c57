import type { Duplex } from 'node:stream';
import type { ServerLogin } from '../model/serverLogin';
import type { NamedServer } from '../model/serverNames';
import type { NodeConnection } from './nodeConnection';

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

/** What a first login may need. A program gives fingerprints and a passphrase in advance, and is not asked. */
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

import type { Duplex, Readable } from 'node:stream';
import type { ServerLogin } from '../model/machines/serverLogin';
import type { Disposable } from './host';
import type { Approver } from '../model/gate';

/** How to log in to a node. Keys are OpenSSH public key lines without comment: `ssh-ed25519 AAAA…`. */
export interface NodeEndpoint {
  readonly clusterId: string;
  readonly name: string;
  readonly address: string;
  /** Must not be empty: the adapter refuses to connect to a node without a known host key. */
  readonly trustedHostKeys: readonly string[];
  /** PEM. With `login`, it is this computer's access key, or empty if it has none. */
  readonly privateKey: string;
  readonly passphrase?: string;
  /** A server of the user: it is reached with this login, instead of as `core`. */
  readonly login?: ServerLogin;
  /** The login tests `privateKey`, so the user's personal keys are not offered to the node. */
  readonly isTrial?: true;
}

export interface ExecOptions {
  readonly stdin?: string;
  /** Long or binary input, instead of `stdin`. */
  readonly stdinStream?: Readable;
  readonly signal?: AbortSignal;
  /** Timeout in provider milliseconds; default 30 000. `Infinity` for a command that follows a log. */
  readonly timeoutMs?: number;
  readonly onStdout?: (text: string) => void;
  /**
   * The command only posts its input to this unix socket, and prints the reply. If a channel to the socket has been opened ahead, the
   * adapter does that itself, and rejects with badReply if the reply breaks off.
   */
  readonly relaysTo?: { readonly socketPath: string; readonly path: string };
}

export interface ExecResult {
  readonly exitCode: number | null;
  readonly signal: string | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface HttpRequest {
  /** A unix socket, a port on the node's own loopback, or a port of another node at its private address. `opensAhead`: more requests follow. */
  readonly target:
    { readonly socketPath: string; readonly opensAhead?: true } | { readonly port: number; readonly address?: string };
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE';
  readonly path: string;
  /** In addition to those for the body. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: { readonly contentType: string; readonly text: string };
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface HttpReply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface ShellChannel extends Disposable {
  write(text: string): void;
  resize(columns: number, rows: number): void;
  onData(listener: (text: string) => void): void;
  /** Called once, with the exit code, or with undefined if the connection was lost. */
  onExit(listener: (exitCode: number | undefined, reason?: string) => void): void;
}

/** The replies that one piece of work has read, so that its platform need not ask again. */
export type Replies = Map<string, Promise<unknown>>;

/** One verified SSH connection with up to 8 parallel channels (OpenSSH allows 10). */
export interface NodeConnection extends Disposable {
  readonly endpoint: NodeEndpoint;
  /** The host key the node showed, as an OpenSSH public key line. */
  readonly hostKey: string;
  readonly isOpen: boolean;
  readonly replies?: Replies | undefined;
  /** That of the work which uses the connection. */
  readonly approver?: Approver | undefined;
  /** Runs a command. The adapter quotes each argument, so callers never build shell strings. */
  exec(command: readonly string[], options?: ExecOptions): Promise<ExecResult>;
  request(request: HttpRequest): Promise<HttpReply>;
  /** Opens a login shell, or runs only `command` in a terminal. */
  openShell(size: { columns: number; rows: number }, command?: readonly string[]): Promise<ShellChannel>;
  /** Connects `client` to an address that the node reaches. Resolves when either side has closed the connection, or `signal` aborts. */
  tunnel(target: { readonly host: string; readonly port: number }, client: Duplex, signal: AbortSignal): Promise<void>;
  onClose(listener: () => void): Disposable;
}

/** Rejects with sshUnreachable, sshAuthFailed, hostKeyChanged or sshClosed. Callers share one connection per node. */
export interface NodeGateway extends Disposable {
  connect(endpoint: NodeEndpoint, signal?: AbortSignal): Promise<NodeConnection>;
  /** Closes the cached connection of a node, if any: after a power-off, a reboot or a changed key. */
  forget(clusterId: string, nodeName: string): void;
}

/** Opens a byte stream to a public address and port of a machine. The practice cloud has its own implementation. */
export interface Dialer {
  connect(address: string, port: number, signal: AbortSignal): Promise<Duplex>;
  /**
   * Whether the machine answers at its SSH port, even with a refusal. The kernel answers at once, also while programs wait
   * for memory. Rejects with the signal's reason.
   */
  probe(address: string, signal: AbortSignal): Promise<boolean>;
  /** The address at which other programs on this computer, such as ssh, reach the port. Absent: the address itself. */
  locate?(
    address: string,
    port: number,
    signal?: AbortSignal,
  ): Promise<{ readonly host: string; readonly port: number }>;
}

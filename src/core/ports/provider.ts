import type { Clock, Disposable } from './host';
import type { Cloud } from './cloud';
import type { Dialer, NodeGateway } from './nodeConnection';
import type { ServerLogins, Servers } from './servers';
import type { ActiveFault, Fault } from '../../../practice/src/protocol';

/** The services of one provider account, opened once and shared. */
export interface Provider {
  readonly clock: Clock;
  /** Steps also use it to check which ports are open to the Internet. */
  readonly dialer: Dialer;
  readonly cloud: Cloud;
  readonly discovery: DiscoveryApi;
  readonly outside: OutsideApi;
  readonly nodes: NodeGateway;
  readonly names: NameApi;
  /** Only if the nodes are containers on this computer. */
  readonly computer?: Computer;
  /** Only if the nodes are servers of the user. */
  readonly logins?: ServerLogins;
  readonly servers?: Servers;
  readonly faults?: FaultApi;
  readonly speed?: SpeedApi;
}

/** The proxy, mirrors, MTU and certificate authorities that the nodes of a cluster should have. */
export interface ComputerNetwork {
  /** Why a setting can't be passed on, and what to do. */
  readonly notes: readonly string[];
  /** The names of the running nodes that have other settings. */
  findOutdated(): Promise<string[]>;
  /** If the node has other settings, its processes restart. */
  applyTo(name: string): Promise<void>;
}

/** The container engine of this computer, on which the nodes run. */
export interface Computer {
  /** Rejects with what is missing. `problem`: why the engine can't hold that many nodes. A computer may have several engines. */
  check(
    nodes: number,
    signal?: AbortSignal,
  ): Promise<{ id: string; title: string; problem: string | undefined; warnings?: readonly string[] }>;
  /** If the node can't boot, powers it off and rejects with its last log lines. */
  checkBoot(tag: string, name: string, signal: AbortSignal): Promise<void>;
  /** For a node that accepts no login: the cause if it is known, and its last log lines. */
  explainNoLogin(tag: string, name: string, signal: AbortSignal): Promise<string>;
  readNetwork(tag: string, signal: AbortSignal): Promise<ComputerNetwork>;
  /** The load average of the last minute, divided by the number of processors. It is always 0 on Windows. */
  loadPerProcessor?(): number;
  /** What the user must know before that many nodes are created, a sentence each. */
  describe(nodes: number): readonly string[];
  /** The port on 127.0.0.1 at which the apps of the node's cluster answer. It never changes. */
  appPort(nodeAddress: string): number | undefined;
  /** Gives the cluster an address on this computer that leads to `port` of any healthy node, for git push. It never changes. */
  openGitPort(
    cluster: { readonly tag: string; readonly nodeAddress: string; readonly port: number },
    signal?: AbortSignal,
  ): Promise<{ readonly host: string; readonly port: number }>;
  /** The proxy at `appPort`. */
  readonly front: {
    /** False if it is gone, or has the configuration of another version. */
    isCurrent(tag: string, signal?: AbortSignal): Promise<boolean>;
    renew(tag: string, signal?: AbortSignal): Promise<void>;
  };
  /** Whether anything with the cluster's tag is left. */
  has(tag: string, signal?: AbortSignal): Promise<boolean>;
  /** Removes all that has the tag, and nothing else. */
  removeAll(tag: string, signal?: AbortSignal): Promise<void>;
  /** The one image of all nodes. */
  readonly image: {
    isBuilt(signal?: AbortSignal): Promise<boolean>;
    build(call: { readonly signal: AbortSignal; readonly onLine: (line: string) => void }): Promise<void>;
    /** The images of this and of earlier versions that no cluster uses. */
    listUnused(signal?: AbortSignal): Promise<readonly string[]>;
    removeUnused(signal?: AbortSignal): Promise<void>;
  };
}

/** The service that hands out discovery URLs, through which new members find each other. Rejects with discoveryFailed. */
export interface DiscoveryApi {
  create(size: number, signal?: AbortSignal): Promise<string>;
  /** Reads the cluster size that is stored for the URL. */
  readSize(url: string, signal?: AbortSignal): Promise<number>;
  /** Names of the members that have registered so far. */
  listMembers(url: string, signal?: AbortSignal): Promise<string[]>;
  /** Rejects if the service does not answer. Creates no URL. */
  check?(signal?: AbortSignal): Promise<void>;
}

/** Names as programs on this computer see them. A practice cloud answers from its simulated domains. */
export interface NameApi {
  /** The addresses of a name. Empty: the name does not exist. Rejects with cloudUnavailable if no name server answers. */
  resolve(name: string, signal: AbortSignal): Promise<readonly string[]>;
  /** Requests a path from the web server at the address, port 80. Resolves with the status; undefined: no answer. */
  ask(
    server: { readonly address: string; readonly host: string; readonly path: string },
    signal: AbortSignal,
  ): Promise<number | undefined>;
}

/** Result of checking a file or image on the Internet. `unknown`: no answer, or a refusal such as 429. */
export type Finding =
  | { readonly state: 'available'; readonly where?: string }
  /** `isOci`: the image exists, but only in the OCI format, which Docker on the nodes can't pull. */
  | { readonly state: 'missing'; readonly isOci?: true }
  | { readonly state: 'unknown'; readonly reason: string };

/**
 * Checks from this computer, without login, what the nodes will download. Only
 * `sha256` downloads a file and can fail; the others reject only if aborted.
 */
export interface OutsideApi {
  /** Looks for an image such as `deis/router:v1.13.4` at Docker Hub, then at quay.io. `where` is its name at quay.io. */
  findImage(image: string, signal?: AbortSignal): Promise<Finding>;
  findFile(url: string, signal?: AbortSignal): Promise<Finding>;
  /** Downloads the file and resolves with its SHA-256 in hex. Rejects with downloadFailed. */
  sha256(url: string, signal?: AbortSignal): Promise<string>;
  /** The address from which the nodes download the file: the same, or the mirror in the settings. */
  urlForNodes(url: string): string;
}

/** Simulated failures. Only practice clouds have them. */
export interface FaultApi {
  list(signal?: AbortSignal): Promise<ActiveFault[]>;
  add(fault: Fault, signal?: AbortSignal): Promise<ActiveFault>;
  /** Ends one failure, or all if `id` is omitted. Succeeds if it has already ended. */
  remove(id?: string, signal?: AbortSignal): Promise<void>;
}

/** How many times faster than real time the provider's time runs; `max`: it jumps to the next event. */
export type Speed = number | 'max';

/** The speed of simulated time. Only practice clouds have one. */
export interface SpeedApi {
  /** As last announced by the practice cloud. Undefined while it is not open. */
  current(): Speed | undefined;
  /** The speed that is really reached while the computer is too busy for `current`. 0: time stands still. */
  slowedTo?(): number | undefined;
  /** Timers and leases keep their remaining time. */
  change(speed: Speed, signal?: AbortSignal): Promise<void>;
  /** Also called when another window has changed it. */
  onDidChange(listener: () => void): Disposable;
}

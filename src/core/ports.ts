import type { Duplex } from 'node:stream';
import type { ControllerApi } from './apps/controllerApi';
import type { DomainRecord, StoredRecord } from './dns/records';
import type {
  Account,
  Droplet,
  DropletAction,
  DropletActionType,
  DropletRequest,
  Firewall,
  FirewallRule,
  FirewallSpec,
  Image,
  ImageRef,
  Region,
  Size,
  SshKey,
} from './model/cloud';
import type { ActiveFault, Fault } from '../../practice/src/protocol';
import type { Disposable, NodeConnection, NodeEndpoint } from './nodeConnection';
import type { DesiredState, FleetMachine, Unit, UnitInstance, UnitOption } from './model/units';

export type * from './nodeConnection';

/** The interfaces that core needs. Adapters implement them; core imports neither vscode nor ssh2 nor an HTTP client. */

/** The provider's time: real for DigitalOcean, scaled by the practice cloud's announced speed. */
export interface Clock {
  /** Milliseconds since the epoch. */
  now(): number;
  /** Rejects with the signal's reason when aborted; the timer is cleared. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** A deadline for one network call: `ms` of provider time, but at least four real seconds. */
  deadline(ms: number, signal?: AbortSignal): Deadline;
  /** Asks the provider for its time, where `now()` is only an estimate. Absent: `now()` is exact. */
  resync?(signal: AbortSignal): Promise<void>;
  /**
   * Waits for `ms` real milliseconds in which a simulated provider could answer: longer while the computer is too busy for it.
   * Resolves early when aborted. Absent: all real time counts.
   */
  waitForAnswer?(ms: number, signal: AbortSignal): Promise<void>;
  /** True while a simulated provider as a whole is silent. A call that fails then says nothing about a node. */
  isHung?(): boolean;
}

export interface Deadline extends Disposable {
  readonly signal: AbortSignal;
  /** True if the deadline aborted the signal, and not the caller. */
  readonly hasPassed: boolean;
}

/** The redactor removes secrets from all lines before they are stored. */
export interface Log {
  debug(message: string): void;
  info(message: string): void;
  warn(message: string): void;
  error(message: string, error?: unknown): void;
}

/** VS Code's SecretStorage, or a map in tests. `secretKeys.ts` builds the keys. */
export interface SecretStore {
  get(key: string): Promise<string | undefined>;
  store(key: string, value: string): Promise<void>;
  delete(key: string): Promise<void>;
}

/**
 * DigitalOcean's API v2. Every call rejects with a ClusterError: tokenMissing, tokenRejected, tokenForbidden, rateLimited,
 * cloudRefused (4xx, with the API's message), cloudUnavailable, badReply, or, for a POST whose reply was lost,
 * outcomeUnknown. Reads are retried; a POST only if the rate limit refused it. `get…` resolves with undefined for 404;
 * `delete…` treats 404 as success.
 */
export interface CloudApi {
  getAccount(signal?: AbortSignal): Promise<Account>;
  /** Counts all droplets in the account, in any state. */
  countDroplets(signal?: AbortSignal): Promise<number>;
  listRegions(signal?: AbortSignal): Promise<Region[]>;
  listSizes(signal?: AbortSignal): Promise<Size[]>;
  getImage(ref: ImageRef, signal?: AbortSignal): Promise<Image | undefined>;

  listSshKeys(signal?: AbortSignal): Promise<readonly SshKey[]>;
  getSshKey(fingerprint: string, signal?: AbortSignal): Promise<SshKey | undefined>;
  createSshKey(name: string, publicKey: string, signal?: AbortSignal): Promise<SshKey>;
  deleteSshKey(id: number, signal?: AbortSignal): Promise<void>;

  /** The names of all tags. They also show clusters that were created on other computers. */
  listTags(signal?: AbortSignal): Promise<string[]>;
  hasTag(name: string, signal?: AbortSignal): Promise<boolean>;
  createTag(name: string, signal?: AbortSignal): Promise<void>;
  /** The tag must exist. Droplets that already have it keep it. */
  tagDroplets(name: string, dropletIds: readonly number[], signal?: AbortSignal): Promise<void>;
  deleteTag(name: string, signal?: AbortSignal): Promise<void>;

  listFirewalls(signal?: AbortSignal): Promise<Firewall[]>;
  getFirewall(id: string, signal?: AbortSignal): Promise<Firewall | undefined>;
  createFirewall(spec: FirewallSpec, signal?: AbortSignal): Promise<Firewall>;
  /** Adds rules. The existing ones stay unchanged; this interface can't replace a rule. */
  addFirewallRules(id: string, inbound: readonly FirewallRule[], signal?: AbortSignal): Promise<void>;
  addFirewallTags(id: string, tags: readonly string[], signal?: AbortSignal): Promise<void>;
  deleteFirewall(id: string, signal?: AbortSignal): Promise<void>;

  /** Reads all pages. Refuses an empty tag, which would mean every droplet in the account. */
  listDropletsByTag(tag: string, signal?: AbortSignal): Promise<Droplet[]>;
  listDropletsByName(name: string, signal?: AbortSignal): Promise<Droplet[]>;
  /** The names of all droplets in the account. */
  listDropletNames(signal?: AbortSignal): Promise<string[]>;
  getDroplet(id: number, signal?: AbortSignal): Promise<Droplet | undefined>;
  createDroplets(request: DropletRequest, signal?: AbortSignal): Promise<Droplet[]>;
  deleteDroplet(id: number, signal?: AbortSignal): Promise<void>;
  actOnDroplet(id: number, type: DropletActionType, signal?: AbortSignal): Promise<DropletAction>;
  getAction(id: number, signal?: AbortSignal): Promise<DropletAction | undefined>;
  /** The latest actions in the account, newest first, at most 200. */
  listActions(signal?: AbortSignal): Promise<DropletAction[]>;
  /** All actions of one droplet. */
  listDropletActions(id: number, signal?: AbortSignal): Promise<DropletAction[]>;

  /** The names of the account's domains. */
  listDomains(signal?: AbortSignal): Promise<string[]>;
  createDomain(name: string, signal?: AbortSignal): Promise<void>;
  /** Undefined if the account has no such domain. */
  listDomainRecords(domain: string, signal?: AbortSignal): Promise<StoredRecord[] | undefined>;
  /** Only A and CNAME. */
  createDomainRecord(domain: string, record: DomainRecord, signal?: AbortSignal): Promise<StoredRecord>;
  deleteDomainRecord(domain: string, id: number, signal?: AbortSignal): Promise<void>;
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

/** The service that hands out discovery URLs (etcd's discovery protocol v2). Rejects with discoveryFailed. */
export interface DiscoveryApi {
  create(size: number, signal?: AbortSignal): Promise<string>;
  /** Reads the cluster size that is stored for the URL. */
  readSize(url: string, signal?: AbortSignal): Promise<number>;
  /** Names of the members that have registered so far. */
  listMembers(url: string, signal?: AbortSignal): Promise<string[]>;
  /** Rejects if the service does not answer. Creates no URL. */
  check?(signal?: AbortSignal): Promise<void>;
}

/** Result of checking a file or image on the Internet. `unknown`: no answer, or a refusal such as 429. */
export type Finding =
  | { readonly state: 'available'; readonly where?: string }
  /** `isOci`: the image exists, but only in the OCI format, which Docker on the nodes can't pull. */
  | { readonly state: 'missing'; readonly isOci?: true }
  | { readonly state: 'unknown'; readonly reason: string };

/**
 * Checks from this computer, without login, what the nodes will download. The addresses are in `bases/sources.ts`. Only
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

/** Opens a byte stream to a public address and port of a droplet. The practice cloud has its own implementation. */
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

/** Rejects with sshUnreachable, sshAuthFailed, hostKeyChanged or sshClosed. Callers share one connection per node. */
export interface NodeGateway extends Disposable {
  connect(endpoint: NodeEndpoint, signal?: AbortSignal): Promise<NodeConnection>;
  /** Closes the cached connection of a node, if any: after a power-off, a reboot or a changed key. */
  forget(clusterId: string, nodeName: string): void;
}

/** fleet's HTTP API through one node. Rejects with fleetUnavailable. */
export interface FleetApi {
  listMachines(node: NodeConnection, signal?: AbortSignal): Promise<FleetMachine[]>;
  listUnits(node: NodeConnection, signal?: AbortSignal): Promise<Unit[]>;
  listInstances(node: NodeConnection, signal?: AbortSignal): Promise<UnitInstance[]>;
  getUnit(node: NodeConnection, name: string, signal?: AbortSignal): Promise<Unit | undefined>;
  /** Pass `options` only for a new unit. Rejects names and states that fleet can't handle. */
  putUnit(
    node: NodeConnection,
    unit: { name: string; desiredState: DesiredState; options?: readonly UnitOption[] },
    signal?: AbortSignal,
  ): Promise<void>;
  deleteUnit(node: NodeConnection, name: string, signal?: AbortSignal): Promise<void>;
}

export interface EtcdMember {
  readonly id: string;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

export interface EtcdSelf {
  readonly id: string;
  readonly name: string;
  /** The member's own claim. A member that hangs or has lost quorum may still claim it. */
  readonly isLeader: boolean;
  /** The id of the leader that this member follows. */
  readonly leaderId?: string;
  /** Since when it leads or follows that leader, by the node's clock, in milliseconds since the epoch. */
  readonly leaderSince?: number;
}

/** The latest data of one member. */
export interface EtcdCopy {
  /** Higher means newer. */
  readonly raftIndex: number;
  /** When fleet last wrote to etcd, which it does every few seconds. Absent: fleet has never written. */
  readonly writtenAt?: number;
}

/** etcd's v2 API through one node. Rejects with etcdUnavailable. */
export interface EtcdApi {
  /** Also false without quorum: a member without a leader answers 503. */
  isHealthy(node: NodeConnection, signal?: AbortSignal): Promise<boolean>;
  /** Lists the configured members, including dead ones. */
  listMembers(node: NodeConnection, signal?: AbortSignal): Promise<EtcdMember[]>;
  /** The new member counts for the quorum at once, before it has started. Rejects if the URL already has a member. */
  addMember(node: NodeConnection, peerUrl: string, signal?: AbortSignal): Promise<EtcdMember>;
  /** Succeeds if the member is already gone. */
  removeMember(node: NodeConnection, id: string, signal?: AbortSignal): Promise<void>;
  /** Works without quorum. */
  getCopy(node: NodeConnection, signal?: AbortSignal): Promise<EtcdCopy>;
  getSelf(node: NodeConnection, signal?: AbortSignal): Promise<EtcdSelf>;
  getKey(node: NodeConnection, key: string, signal?: AbortSignal): Promise<string | undefined>;
  setKey(node: NodeConnection, key: string, value: string, signal?: AbortSignal): Promise<void>;
  /** Succeeds if the key is already gone. */
  deleteKey(node: NodeConnection, key: string, signal?: AbortSignal): Promise<void>;
}

/** The services of one provider account, opened once and shared. */
export interface Provider {
  readonly clock: Clock;
  /** Steps also use it to check which ports are open to the Internet. */
  readonly dialer: Dialer;
  readonly cloud: CloudApi;
  readonly discovery: DiscoveryApi;
  readonly outside: OutsideApi;
  readonly nodes: NodeGateway;
  readonly fleet: FleetApi;
  readonly etcd: EtcdApi;
  readonly controllers: ControllerApi;
  readonly names: NameApi;
  readonly faults?: FaultApi;
  readonly speed?: SpeedApi;
}

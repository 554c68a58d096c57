import type {
  Account,
  Machine,
  MachineAction,
  MachineActionType,
  MachineRequest,
  Firewall,
  FirewallRule,
  FirewallSpec,
  Image,
  ImageRef,
  Region,
  ReservedIp,
  Size,
  SshKey,
} from '../model/machines/cloud';
import type { DomainRecord, StoredRecord } from '../model/machines/dns';
import { invalidInput } from '../model/errors';
import type { EngineSettings } from './engine';
import type { Clock } from './host';

/**
 * The machines, which every provider has.
 *
 * Every call in this file rejects with a ClusterError: tokenMissing, tokenRejected, tokenForbidden, rateLimited, cloudRefused
 * (4xx, with the API's message), cloudUnavailable, badReply, or, for a POST whose reply was lost, outcomeUnknown. Reads are
 * retried; a POST only if the rate limit refused it. `get…` resolves with undefined for 404; `delete…` treats 404 as success.
 */
export interface Machines {
  /** Reads all pages. Refuses an empty tag, which would mean every machine in the account. */
  listMachinesByTag(tag: string, signal?: AbortSignal): Promise<Machine[]>;
  getMachine(id: number, signal?: AbortSignal): Promise<Machine | undefined>;

  /** A provider without `actions` resolves when the action is completed. Without the fact `canPowerOn`, power is that of the node's services. */
  actOnMachine(id: number, type: MachineActionType, signal?: AbortSignal): Promise<MachineAction>;
  /** Changes the processors and the memory of a machine that is off. Its disk stays as it is. */
  resizeMachine?(id: number, sizeSlug: string, signal?: AbortSignal): Promise<MachineAction>;
}

/** A provider has this part if its descriptor has the fact `createsMachines`. */
export interface MachineCreation {
  createMachines(request: MachineRequest, signal?: AbortSignal): Promise<Machine[]>;
  deleteMachine(id: number, signal?: AbortSignal): Promise<void>;
}

interface Accounts {
  getAccount(signal?: AbortSignal): Promise<Account>;
  /** Counts all machines in the account, in any state. */
  countMachines(signal?: AbortSignal): Promise<number>;
  /** The names of all machines in the account. */
  listMachineNames(signal?: AbortSignal): Promise<string[]>;
  listMachinesByName(name: string, signal?: AbortSignal): Promise<Machine[]>;
}

interface Catalogue {
  listRegions(signal?: AbortSignal): Promise<Region[]>;
  listSizes(signal?: AbortSignal): Promise<Size[]>;
  getImage(ref: ImageRef, signal?: AbortSignal): Promise<Image | undefined>;
}

interface SshKeys {
  listSshKeys(signal?: AbortSignal): Promise<readonly SshKey[]>;
  getSshKey(fingerprint: string, signal?: AbortSignal): Promise<SshKey | undefined>;
  createSshKey(name: string, publicKey: string, signal?: AbortSignal): Promise<SshKey>;
  deleteSshKey(id: number, signal?: AbortSignal): Promise<void>;
}

/** Tags as resources of their own. Without them, a machine still has the tags that it was created with. */
interface Tags {
  /** The names of all tags. They also show clusters that were created on other computers. */
  listTags(signal?: AbortSignal): Promise<string[]>;
  hasTag(name: string, signal?: AbortSignal): Promise<boolean>;
  createTag(name: string, signal?: AbortSignal): Promise<void>;
  /** The tag must exist. Machines that already have it keep it. */
  tagMachines(name: string, instanceIds: readonly number[], signal?: AbortSignal): Promise<void>;
  deleteTag(name: string, signal?: AbortSignal): Promise<void>;
}

interface Firewalls {
  listFirewalls(signal?: AbortSignal): Promise<Firewall[]>;
  getFirewall(id: string, signal?: AbortSignal): Promise<Firewall | undefined>;
  createFirewall(spec: FirewallSpec, signal?: AbortSignal): Promise<Firewall>;
  /** Adds rules. The existing ones stay unchanged; this interface can't replace a rule. */
  addFirewallRules(id: string, inbound: readonly FirewallRule[], signal?: AbortSignal): Promise<void>;
  addFirewallTags(id: string, tags: readonly string[], signal?: AbortSignal): Promise<void>;
  deleteFirewall(id: string, signal?: AbortSignal): Promise<void>;
}

/** The record of what was done to machines. */
interface Actions {
  getAction(id: number, signal?: AbortSignal): Promise<MachineAction | undefined>;
  /** The latest actions in the account, newest first, at most 200. */
  listActions(signal?: AbortSignal): Promise<MachineAction[]>;
  /** All actions of one machine. */
  listMachineActions(id: number, signal?: AbortSignal): Promise<MachineAction[]>;
}

interface Domains {
  /** The names of the account's domains. */
  listDomains(signal?: AbortSignal): Promise<string[]>;
  createDomain(name: string, signal?: AbortSignal): Promise<void>;
  /** Undefined if the account has no such domain. */
  listDomainRecords(domain: string, signal?: AbortSignal): Promise<StoredRecord[] | undefined>;
  /** Only A and CNAME. */
  createDomainRecord(domain: string, record: DomainRecord, signal?: AbortSignal): Promise<StoredRecord>;
  deleteDomainRecord(domain: string, id: number, signal?: AbortSignal): Promise<void>;
}

export interface ReservedIps {
  /** How many the account may have. Undefined if it does not tell. */
  getReservedIpLimit(signal?: AbortSignal): Promise<number | undefined>;
  listReservedIps(signal?: AbortSignal): Promise<ReservedIp[]>;
  getReservedIp(address: string, signal?: AbortSignal): Promise<ReservedIp | undefined>;
  /** When the account got this address. Undefined if it does not tell. */
  getReservationTime(address: string, signal?: AbortSignal): Promise<number | undefined>;
  /** The address is always created for a machine, so that it can be found if the reply is lost. A machine can have only one. */
  createReservedIp(instanceId: number, signal?: AbortSignal): Promise<ReservedIp>;
  /** Begins the move. The address is locked until it has ended. */
  assignReservedIp(address: string, instanceId: number, signal?: AbortSignal): Promise<MachineAction>;
  deleteReservedIp(address: string, signal?: AbortSignal): Promise<void>;
}

/** A cloud with every part. */
export type CloudApi = Machines &
  MachineCreation &
  Accounts &
  Catalogue &
  SshKeys &
  Tags &
  Firewalls &
  Actions &
  Domains &
  ReservedIps;

/** A provider has the machines, and each other part whole or not at all. */
export type Cloud = Machines & Partial<CloudApi>;

interface Parts {
  readonly creation: MachineCreation;
  readonly account: Accounts;
  readonly catalogue: Catalogue;
  readonly sshKeys: SshKeys;
  readonly tags: Tags;
  readonly firewalls: Firewalls;
  readonly actions: Actions;
  readonly domains: Domains;
  readonly reservedIps: ReservedIps;
}
export type CloudPart = keyof Parts;

/** For each part, a call that shows whether a provider has it, and its name in a message. */
const PARTS: { readonly [P in CloudPart]: { call: keyof Parts[P] & keyof CloudApi; title: string } } = {
  creation: { call: 'createMachines', title: 'creating or deleting machines' },
  account: { call: 'getAccount', title: 'accounts' },
  catalogue: { call: 'listSizes', title: 'regions and sizes' },
  sshKeys: { call: 'getSshKey', title: 'stored SSH keys' },
  tags: { call: 'hasTag', title: 'tags' },
  firewalls: { call: 'listFirewalls', title: 'cloud firewalls' },
  actions: { call: 'getAction', title: 'a history of actions' },
  domains: { call: 'listDomains', title: 'DNS records' },
  reservedIps: { call: 'listReservedIps', title: 'reserved IPs' },
};

export const offers = <P extends CloudPart>(cloud: Cloud, part: P): cloud is Cloud & Parts[P] =>
  cloud[PARTS[part].call] !== undefined;

/** For code that runs only where the part exists, such as a step that `needs` it. @throws ClusterError invalidInput */
export function partOf<P extends CloudPart>({ cloud }: { readonly cloud: Cloud }, part: P): Cloud & Parts[P] {
  if (offers(cloud, part)) return cloud;
  throw invalidInput(`The provider of this cluster does not support ${PARTS[part].title}.`);
}

/** Where a vendor's API is, and the token for it. */
export interface VendorEndpoint {
  readonly origin: string;
  readonly token: string;
}

/** The API client of a vendor that takes a token. */
export interface VendorClient {
  /** @throws ClusterError invalidInput if a setting has an invalid address */
  origin(settings: EngineSettings): string;
  /** `endpoint` must be called for each request, so that a new token or address takes effect at once. */
  createCloud(parts: { readonly clock: Clock; readonly endpoint: () => Promise<VendorEndpoint> }): Cloud;
}

/** A vendor's two calls for a reserved IP, which the nodes make with a bearer token. Paths are relative to the API's origin. */
export interface ReservedIpCalls {
  readonly vendor: string;
  /** The scope that a move needs. */
  readonly scope: string;
  /** The path of a GET. */
  read(ip: string): string;
  /** Returns undefined if the reply to `read` is not valid. `isLocked` means that a move is in progress. */
  parse(reply: unknown): { readonly instanceId: number | undefined; readonly isLocked: boolean } | undefined;
  /** A POST. */
  assign(ip: string, instanceId: number): { readonly path: string; readonly json: unknown };
}

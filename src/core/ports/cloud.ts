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
} from '../model/cloud';
import type { DomainRecord, StoredRecord } from '../model/dnsRecords';
import { invalidInput } from '../model/errors';

/**
 * The machines, which every provider has. The words are those of DigitalOcean's API v2: a machine is a machine.
 *
 * Every call in this file rejects with a ClusterError: tokenMissing, tokenRejected, tokenForbidden, rateLimited, cloudRefused
 * (4xx, with the API's message), cloudUnavailable, badReply, or, for a POST whose reply was lost, outcomeUnknown. Reads are
 * retried; a POST only if the rate limit refused it. `get…` resolves with undefined for 404; `delete…` treats 404 as success.
 */
export interface Machines {
  /** Reads all pages. Refuses an empty tag, which would mean every machine in the account. */
  listMachinesByTag(tag: string, signal?: AbortSignal): Promise<Machine[]>;
  getMachine(id: number, signal?: AbortSignal): Promise<Machine | undefined>;
  createMachines(request: MachineRequest, signal?: AbortSignal): Promise<Machine[]>;
  deleteMachine(id: number, signal?: AbortSignal): Promise<void>;
  /** A provider without `actions` resolves when the action is completed. Without the fact `canPowerOn`, power is that of the node's services. */
  actOnMachine(id: number, type: MachineActionType, signal?: AbortSignal): Promise<MachineAction>;
  /** Changes the processors and the memory of a machine that is off. Its disk stays as it is. */
  resizeMachine?(id: number, sizeSlug: string, signal?: AbortSignal): Promise<MachineAction>;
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
  tagMachines(name: string, machineIds: readonly number[], signal?: AbortSignal): Promise<void>;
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
  /** Always for a machine, by which it is found if the reply is lost. A machine can have only one. */
  createReservedIp(machineId: number, signal?: AbortSignal): Promise<ReservedIp>;
  /** Begins the move. The address is locked until it has ended. */
  assignReservedIp(address: string, machineId: number, signal?: AbortSignal): Promise<MachineAction>;
  deleteReservedIp(address: string, signal?: AbortSignal): Promise<void>;
}

/** A cloud with every part, such as DigitalOcean. */
export type CloudApi = Machines & Accounts & Catalogue & SshKeys & Tags & Firewalls & Actions & Domains & ReservedIps;

/** A provider has the machines, and each other part whole or not at all. */
export type Cloud = Machines & Partial<CloudApi>;

interface Parts {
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

const FIRST_CALL: { readonly [P in CloudPart]: keyof Parts[P] & keyof CloudApi } = {
  account: 'getAccount',
  catalogue: 'listSizes',
  sshKeys: 'getSshKey',
  tags: 'hasTag',
  firewalls: 'listFirewalls',
  actions: 'getAction',
  domains: 'listDomains',
  reservedIps: 'listReservedIps',
};

export const offers = <P extends CloudPart>(cloud: Cloud, part: P): cloud is Cloud & Parts[P] =>
  cloud[FIRST_CALL[part]] !== undefined;

/** For code that runs only where the part exists, such as a step that `needs` it. @throws ClusterError invalidInput */
export function partOf<P extends CloudPart>({ cloud }: { readonly cloud: Cloud }, part: P): Cloud & Parts[P] {
  if (offers(cloud, part)) return cloud;
  throw invalidInput(`The provider of this cluster has no ${part}.`);
}

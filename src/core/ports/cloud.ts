import type { DomainRecord, StoredRecord } from '../model/dnsRecords';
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
} from '../model/cloud';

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

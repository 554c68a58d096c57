import * as v from 'valibot';
import type {
  Account,
  Machine,
  MachineAction,
  Firewall,
  FirewallRule,
  Image,
  Region,
  Size,
  SshKey,
} from '../../core/model/machines/cloud';

/**
 * Schemas of DigitalOcean's replies and their conversion to the types in `model/cloud.ts`. Unknown fields are ignored. Names
 * and types are from the OpenAPI description; fields that old or restricted tokens omit are optional.
 */

const id = v.pipe(v.number(), v.integer(), v.minValue(1));
const strings = v.optional(v.array(v.string()), []);

const team = v.object({ uuid: v.pipe(v.string(), v.minLength(1)), name: v.optional(v.string(), '') });

export const AccountReply = v.pipe(
  v.object({
    account: v.object({
      uuid: v.pipe(v.string(), v.minLength(1)),
      email: v.string(),
      status: v.picklist(['active', 'warning', 'locked']),
      status_message: v.optional(v.string(), ''),
      email_verified: v.boolean(),
      droplet_limit: v.optional(v.number()),
      team: v.nullish(team),
    }),
  }),
  v.transform(({ account }): Account => ({
    uuid: account.uuid,
    email: account.email,
    status: account.status,
    statusMessage: account.status_message,
    isEmailVerified: account.email_verified,
    ...(account.droplet_limit !== undefined && { machineLimit: account.droplet_limit }),
    ...(account.team != null && { team: account.team }),
  })),
);

const sshKey = v.pipe(
  v.object({ id, name: v.string(), fingerprint: v.string(), public_key: v.string() }),
  v.transform(({ public_key, ...key }): SshKey => ({ ...key, publicKey: public_key })),
);
export const SshKeyReply = v.object({ ssh_key: sshKey });
export const SshKeysReply = v.object({ ssh_keys: v.array(sshKey) });

const region = v.pipe(
  v.object({ slug: v.string(), name: v.string(), available: v.boolean(), features: strings, sizes: strings }),
  v.transform(({ available, sizes, ...rest }): Region => ({ ...rest, isAvailable: available, sizeSlugs: sizes })),
);
export const RegionsReply = v.object({ regions: v.array(region) });

const size = v.pipe(
  v.object({
    slug: v.string(),
    memory: v.number(),
    vcpus: v.number(),
    disk: v.number(),
    price_monthly: v.number(),
    price_hourly: v.number(),
    available: v.optional(v.boolean(), true),
    regions: strings,
  }),
  v.transform((s): Size => ({
    slug: s.slug,
    memoryMb: s.memory,
    vcpus: s.vcpus,
    diskGb: s.disk,
    priceMonthly: s.price_monthly,
    priceHourly: s.price_hourly,
    isAvailable: s.available,
    regionSlugs: s.regions,
  })),
);
export const SizesReply = v.object({ sizes: v.array(size) });

const image = v.pipe(
  v.object({
    id,
    slug: v.nullish(v.string()),
    name: v.string(),
    distribution: v.string(),
    status: v.optional(v.string(), 'available'),
    regions: strings,
    min_disk_size: v.nullish(v.number(), 0),
  }),
  v.transform((i): Image => ({
    id: i.id,
    ...(typeof i.slug === 'string' && { slug: i.slug }),
    name: i.name,
    distribution: i.distribution,
    status: i.status,
    regionSlugs: i.regions,
    minDiskGb: i.min_disk_size,
  })),
);
export const ImageReply = v.object({ image });

const network = v.object({ ip_address: v.string(), type: v.string() });
const droplet = v.pipe(
  v.object({
    id,
    name: v.string(),
    status: v.picklist(['new', 'active', 'off', 'archive']),
    locked: v.boolean(),
    created_at: v.string(),
    region: v.object({ slug: v.string() }),
    size_slug: v.string(),
    disk: v.nullish(v.number()),
    size: v.object({ price_hourly: v.number(), price_monthly: v.number() }),
    // Empty or absent while the droplet is new. The order of the entries has no meaning.
    networks: v.nullish(v.object({ v4: v.optional(v.array(network), []) })),
    vpc_uuid: v.nullish(v.string()),
    tags: strings,
  }),
  v.transform((d): Machine => {
    const addresses = (type: string): string[] =>
      d.networks?.v4.filter((n) => n.type === type).map((n) => n.ip_address) ?? [];
    const publicAddresses = addresses('public');
    const [publicAddress] = publicAddresses;
    const [privateAddress] = addresses('private');
    return {
      id: d.id,
      name: d.name,
      status: d.status,
      isLocked: d.locked,
      createdAt: d.created_at,
      regionSlug: d.region.slug,
      sizeSlug: d.size_slug,
      priceHourly: d.size.price_hourly,
      priceMonthly: d.size.price_monthly,
      ...(d.disk != null && { diskGb: d.disk }),
      ...(publicAddress !== undefined && { publicAddress }),
      ...(publicAddresses.length > 1 && { publicAddresses }),
      ...(privateAddress !== undefined && { privateAddress }),
      ...(d.vpc_uuid != null && { vpcUuid: d.vpc_uuid }),
      tags: d.tags,
    };
  }),
);
export const DropletReply = v.object({ droplet });
export const DropletsReply = v.object({ droplets: v.array(droplet) });
/** For lists of all droplets in the account, only the names are read. */
export const DropletNamesReply = v.object({ droplets: v.array(v.object({ name: v.string() })) });

const action = v.pipe(
  v.object({
    id,
    type: v.string(),
    status: v.picklist(['in-progress', 'completed', 'errored']),
    completed_at: v.nullish(v.string()),
    resource_id: v.nullish(v.number()),
    resource_type: v.nullish(v.string()),
  }),
  v.transform(({ id, type, status, completed_at, resource_id, resource_type }): MachineAction => {
    const completedAt = Date.parse(completed_at ?? '');
    return {
      id,
      type,
      status,
      ...(Number.isNaN(completedAt) ? {} : { completedAt }),
      ...(resource_type === 'droplet' && resource_id != null ? { instanceId: resource_id } : {}),
    };
  }),
);
export const ActionReply = v.object({ action });
export const ActionsReply = v.object({ actions: v.array(action) });

/** `null` if there are none. Load balancers and Kubernetes clusters are ignored. */
const peers = v.nullish(
  v.object({
    addresses: v.nullish(v.array(v.string())),
    tags: v.nullish(v.array(v.string())),
    droplet_ids: v.nullish(v.array(v.number())),
  }),
);
const ruleBase = { protocol: v.string(), ports: v.nullish(v.string(), '0'), action: v.nullish(v.string()) };
const toRule = (rule: { protocol: string; ports: string }, from: v.InferOutput<typeof peers>): FirewallRule => ({
  protocol: rule.protocol,
  // The API returns "all" or "" for rules of other clients; both mean every port.
  ports: rule.ports === 'all' || rule.ports === '' ? '0' : rule.ports,
  ...(from?.addresses != null && { addresses: from.addresses }),
  ...(from?.tags != null && { tags: from.tags }),
  ...(from?.droplet_ids != null && { instanceIds: from.droplet_ids }),
});
const inboundRule = v.object({ ...ruleBase, sources: peers });
const outboundRule = v.object({ ...ruleBase, destinations: peers });
const firewall = v.pipe(
  v.object({
    id: v.string(),
    name: v.string(),
    status: v.picklist(['waiting', 'succeeded', 'failed']),
    tags: v.nullish(v.array(v.string()), []),
    droplet_ids: v.nullish(v.array(v.number()), []),
    inbound_rules: v.nullish(v.array(inboundRule), []),
    outbound_rules: v.nullish(v.array(outboundRule), []),
  }),
  v.transform(({ inbound_rules, outbound_rules, droplet_ids, ...rest }): Firewall => {
    const select = (test: (rule: { action?: unknown }) => boolean) => ({
      inbound: inbound_rules.filter(test).map((rule) => toRule(rule, rule.sources)),
      outbound: outbound_rules.filter(test).map((rule) => toRule(rule, rule.destinations)),
    });
    const allowed = select((rule) => rule.action !== 'deny');
    return { ...rest, instanceIds: droplet_ids, ...allowed, denied: select((rule) => rule.action === 'deny') };
  }),
);
export const FirewallReply = v.object({ firewall });
export const FirewallsReply = v.object({ firewalls: v.array(firewall) });

export const TagReply = v.object({ tag: v.object({ name: v.string() }) });
export const TagsReply = v.object({ tags: v.array(v.object({ name: v.string() })) });

export const DomainReply = v.object({ domain: v.object({ name: v.string() }) });
export const DomainsReply = v.object({ domains: v.array(v.object({ name: v.string() })) });
const domainRecord = v.object({ id, type: v.string(), name: v.string(), data: v.nullish(v.string(), '') });
export const DomainRecordReply = v.object({ domain_record: domainRecord });
export const DomainRecordsReply = v.object({ domain_records: v.array(domainRecord) });

/** The next page and the total number of items of a list. */
export const PageReply = v.object({
  links: v.optional(v.object({ pages: v.optional(v.object({ next: v.optional(v.string()) })) })),
  meta: v.optional(v.object({ total: v.pipe(v.number(), v.integer(), v.minValue(0)) })),
});

/** An error reply. DigitalOcean's support asks for `request_id`. */
export const ErrorReply = v.object({
  id: v.optional(v.string()),
  message: v.string(),
  request_id: v.optional(v.string()),
});

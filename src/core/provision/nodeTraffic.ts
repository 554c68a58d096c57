import { firewallName } from '../model/cluster/names';
import type { Firewall, FirewallRule } from '../model/machines/cloud';
import { clusterTag } from '../model/cluster/cluster';
import { coversMachine, hasPort, isInternet, type Guarded, type PlatformPorts } from '../model/cluster/exposure';

export const PRIVATE_RANGE = /^(10\.|192\.168\.|172\.(1[6-9]|2\d|3[01])\.)/;

/** What the rules of a firewall may name a node by. A machine that is created next has neither id nor address. */
export interface Sender {
  readonly tags: readonly string[];
  readonly id?: number | undefined;
  readonly privateAddress?: string | undefined;
}

/**
 * Whether the cluster's firewall keeps nodes from reaching each other. Users may narrow the rules or allow the traffic in a
 * firewall of their own. Repair Cluster changes only the cluster's firewall, so others are not judged.
 */
export function separatesNodes(
  clusterId: string,
  machines: readonly (Guarded & Sender)[],
  firewalls: readonly Firewall[],
  { peer }: PlatformPorts,
): boolean {
  const own = firewalls.find(({ name }) => name === firewallName(clusterId));
  // Assume that every machine has the cluster's tag, because a missing tag is reported separately.
  const senders = machines.map((machine) => ({ ...machine, tags: [clusterTag(clusterId), ...machine.tags] }));
  const guarded = machines.filter((machine) => own !== undefined && coversMachine(own, machine));
  return guarded.some((machine) => {
    const rules = firewalls.filter((each) => coversMachine(each, machine)).flatMap(({ inbound }) => inbound);
    return ['tcp', 'udp']
      .map((protocol) => rulesFor(protocol, rules, peer))
      .some((between) => !isOpenToAll(between) && !letNodesIn(between, senders));
  });
}

/** The name of a firewall that denies a node one of the platform's ports on another node. */
export function findDenyingFirewall(
  machines: readonly (Guarded & Sender)[],
  firewalls: readonly Firewall[],
  platform: PlatformPorts,
): string | undefined {
  const ports = [platform.peer, ...platform.private.flatMap((service) => service.ports)];
  const blocks = (rule: FirewallRule): boolean =>
    rule.protocol !== 'icmp' &&
    ports.some((port) => hasPort(rule, port)) &&
    (rule.addresses?.includes('0.0.0.0/0') === true || machines.some((machine) => namesNode(rule, machine)));
  return firewalls
    .filter((firewall) => machines.some((machine) => coversMachine(firewall, machine)))
    .find(({ denied }) => denied !== undefined && [...denied.inbound, ...denied.outbound].some(blocks))?.name;
}

/** The rules that affect traffic between the nodes. A TCP rule must include the peer port, while a UDP rule may have any port. */
export const rulesFor = (protocol: string, rules: readonly FirewallRule[], peerPort: number): FirewallRule[] =>
  rules.filter((rule) => rule.protocol === protocol && (protocol !== 'tcp' || hasPort(rule, peerPort)));

/** A rule that is open to the Internet admits the nodes too. That exposure is reported separately. */
const isOpenToAll = (rules: readonly FirewallRule[]): boolean =>
  rules.some(({ addresses = [] }) => addresses.some(isInternet));

export const letNodesIn = (rules: readonly FirewallRule[], nodes: readonly Sender[]): boolean =>
  nodes.every((node) => rules.some((rule) => namesNode(rule, node)));

const namesNode = (rule: FirewallRule, { tags, id, privateAddress }: Sender): boolean =>
  rule.tags?.some((tag) => tags.includes(tag)) === true ||
  (id !== undefined && rule.instanceIds?.includes(id) === true) ||
  rule.addresses?.some(
    (range) =>
      PRIVATE_RANGE.test(range) &&
      (privateAddress === undefined ? prefixOf(range) < 32 : isInRange(privateAddress, range)),
  ) === true;

const prefixOf = (range: string): number => Number(range.split('/')[1] ?? 32);

/** IPv4 only. */
function isInRange(address: string, range: string): boolean {
  const size = 2 ** (32 - prefixOf(range));
  const blockOf = (text: string): number =>
    Math.floor(text.split('.').reduce((sum, part) => sum * 256 + Number.parseInt(part, 10), 0) / size);
  return blockOf(address) === blockOf(range);
}

/** The firewall that a server has already. `exemptions.sh` lets the cluster through it. */
import { obstacle, warning, type Obstacle } from '../../core/model/obstacles';
import { listPorts } from '../../core/model/network';
import type { Facts } from './facts';

const dropRules = (facts: Facts): string[] =>
  [...facts.all('nft'), ...facts.all('iptables')].filter(
    (rule) => /\b(?:drop|reject)\b/i.test(rule) && !/DOCKER|docker0/.test(rule),
  );

export const hasFirewall = (facts: Facts): boolean => facts.one('manager') !== '' || dropRules(facts).length > 0;

/** The ports that a rule closes by their number, for all senders. */
const closedPorts = (facts: Facts): number[] =>
  dropRules(facts)
    .filter((rule) => !/saddr| -s |--match-set| over |-above |! --dport|udp/.test(rule))
    .flatMap((rule) => /dports? (?:\{[^}]*|[\d,]+)/.exec(rule)?.[0].match(/\d+/g) ?? [])
    .map(Number);

/** `needed`: the cluster's TCP ports. */
export function checkFirewall(name: string, facts: Facts, needed: readonly number[]): Obstacle[] {
  if (facts.all('manager').includes('firewalld')) {
    return [
      obstacle(
        `${name} runs firewalld, which does not let other programs add to its rules. Leave it on, and use a server with ufw, nftables or no firewall.`,
      ),
    ];
  }
  if (!hasFirewall(facts)) return [];
  const closed = needed.filter((port) => closedPorts(facts).includes(port));
  const advice =
    closed.length === 0
      ? 'Rules that block a certain address or port, or allow a port only for certain source addresses, also apply to the cluster.'
      : `A rule blocks ${listPorts(closed)}, which the cluster needs. Remove that rule, unless it protects a program of yours.`;
  return [
    warning(`${name} has firewall rules. They stay on, and only the cluster's own traffic is let through. ${advice}`),
  ];
}

import { isIPv4 } from 'node:net';
import { inNetworks } from '../../adapters/net/inNetworks';
import { PRIVATE_NETWORKS } from '../../core/model/network';
import type { Card, Facts } from './facts';
import type { Probed } from './rules';

export const isPrivate = inNetworks(...PRIVATE_NETWORKS);

const MAX_CANDIDATES = 8;
const LEADS_NOWHERE = /^(?:docker|br-[0-9a-f]{12}$|virbr|lxcbr|cni|podman)/;

/** The addresses at which the other servers may reach this one. Addresses on a dedicated interface come first. */
export const privateCards = ({ cards }: Facts): Card[] =>
  cards
    .filter(({ address, name }) => isPrivate(address) && !LEADS_NOWHERE.test(name))
    .toSorted((a, b) => Number(a.isOuter) - Number(b.isOuter))
    .slice(0, MAX_CANDIDATES);

/** Where visitors reach the server. `resolved`: the addresses of the login's host on this computer. */
export function publicAddressOf({ login, facts }: Probed, resolved: readonly string[]): string | undefined {
  const dialled = login.jumps.length > 0 ? [] : resolved.filter((each) => isIPv4(each) && !each.startsWith('127.'));
  const own = facts.cards.toSorted((a, b) => Number(b.isOuter) - Number(a.isOuter)).map(({ address }) => address);
  // Some vendors give a server its public address by NAT only.
  const all = [...dialled.filter((each) => own.includes(each)), ...own, ...dialled];
  return all.find((address) => !isPrivate(address)) ?? dialled[0] ?? own[0];
}

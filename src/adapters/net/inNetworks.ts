import { BlockList, isIPv6 } from 'node:net';

const familyOf = (address: string) => (isIPv6(address) ? 'ipv6' : 'ipv4');

/** A test for addresses. `networks` are written as `10.0.0.0/8`. */
export function inNetworks(...networks: string[]): (address: string) => boolean {
  const list = new BlockList();
  for (const [first = '', bits] of networks.map((network) => network.split('/')))
    list.addSubnet(first, Number(bits), familyOf(first));
  return (address) => list.check(address, familyOf(address));
}

/** The networks of trusted proxies may include the addresses from which apps call a public name. An app must not pass for such a proxy. */
import { BlockList, isIPv4 } from 'node:net';
import { PORTS } from '../../protocol';
import { readIfPresent, RUN_FOLDER } from '../system/files';

export const TRUSTED_LIST = `${RUN_FOLDER}/trusted.list`;
/** Docker's first choice. It stands in until Docker has started. */
const USUAL_BRIDGE = '172.17.0.0/16';

function covers(networks: readonly string[], address: string): boolean {
  const list = new BlockList();
  for (const [first = '', bits = '32'] of networks.map((network) => network.split('/')))
    if (isIPv4(first)) list.addSubnet(first, Number(bits));
  return list.check(address);
}

const firstOf = (network: string): string => network.replace(/\/.*/, '');

/** `routes` is the text of /proc/net/route, which has the bytes of an address in reverse. Node lists no bridge that lacks a port. */
function parseBridge(routes: string): string {
  const [, first, mask] = /^docker0\s+(\w{8})\s+0{8}(?:\s+\S+){4}\s+(\w{8})/m.exec(routes) ?? [];
  if (first === undefined || mask === undefined) return USUAL_BRIDGE;
  const bits = Number.parseInt(mask, 16).toString(2).replaceAll('0', '').length;
  return `${Buffer.from(first, 'hex').reverse().join('.')}/${bits}`;
}

/** The network of Docker's bridge, if a part of it is trusted. */
export async function findTrustedBridge(trusted: readonly string[] = []): Promise<string | undefined> {
  if (trusted.length === 0) return undefined;
  const bridge = parseBridge((await readIfPresent('/proc/net/route')) ?? '');
  const overlaps = covers(trusted, firstOf(bridge)) || trusted.some((network) => covers([bridge], firstOf(network)));
  return overlaps ? bridge : undefined;
}

/**
 * Rules for the packets that containers send. Another node's router would see this node's address. So if that is trusted, this node's
 * router takes the request, and can tell who has sent it.
 */
export async function keepOnNodeRules(members: readonly string[]): Promise<string[]> {
  const trusted = (await readIfPresent(TRUSTED_LIST))?.match(/\S+/g) ?? [];
  if (!members.some((address) => covers(trusted, address))) return [];
  const toRouter = `-p tcp -m multiport --dports ${PORTS.router},${PORTS.https} -m addrtype ! --dst-type LOCAL`;
  return members.map((address) => `-d ${address} ${toRouter} -j REDIRECT`);
}

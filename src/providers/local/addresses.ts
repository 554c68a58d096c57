import { HTTP_PORT, SSH_PORT } from '../../core/model/network';

/**
 * Each cluster has a block: a subnet, and a hundred ports on 127.0.0.1. Ports follow from addresses, so they need no look-up and
 * stay the same when Docker restarts. They are below those that systems give to outgoing connections.
 *
 * Block 3 has 10.213.3.0/24. Apps are at port 20300, git at 20301; the node 10.213.3.10 has SSH at 20310 and its router at 20360.
 */
export const BLOCKS = 100;
export const LOOPBACK = '127.0.0.1';

const PREFIX = '10.213';
const FIRST_PORT = 20_000;
const PORTS_OF_BLOCK = 100;
const FIRST_HOST = 10;
export const MAX_NODES = 40;

/** The ports of a node that are published, each with its distance from the block's first port plus the node's number. */
const OFFSETS = new Map([
  [SSH_PORT, 0],
  [HTTP_PORT, 50],
]);

export const subnetOf = (block: number): string => `${PREFIX}.${block}.0/24`;

/** The address that Docker's machine has in the subnet. */
export const gatewayOf = (block: number): string => `${PREFIX}.${block}.1`;

/** All blocks, and the bridges inside the nodes. */
export const OWN_RANGE = `${PREFIX}.0.0/16`;

export const addressesOf = (block: number): string[] =>
  Array.from({ length: MAX_NODES }, (_, index) => `${PREFIX}.${block}.${FIRST_HOST + index}`);

/** Undefined for an address of no block. */
export function blockOf(address: string): number | undefined {
  const block = Number(address.split('.')[2]);
  return address.startsWith(`${PREFIX}.`) && block < BLOCKS ? block : undefined;
}

export const appPortOf = (block: number): number => FIRST_PORT + block * PORTS_OF_BLOCK;

export const gitPortOf = (block: number): number => appPortOf(block) + 1;

/** The port of `http://APP.localhost:PORT`, from the address of any node of the cluster. */
export function appPortAt(address: string): number | undefined {
  const block = blockOf(address);
  return block === undefined ? undefined : appPortOf(block);
}

export const isAppPort = (port: number): boolean =>
  port >= FIRST_PORT && port < appPortOf(BLOCKS) && port % PORTS_OF_BLOCK === 0;

/** The port on 127.0.0.1 for each published port of the node. Empty for an address that is not a node's. */
export function publishedPorts(address: string): Map<number, number> {
  const block = blockOf(address);
  if (block === undefined || !addressesOf(block).includes(address)) return new Map();
  const first = appPortOf(block) + Number(address.split('.')[3]);
  return new Map([...OFFSETS].map(([port, offset]) => [port, first + offset]));
}

import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { ClusterError } from '../../core/model/errors';
import { addressesOf, appPortOf, blockOf, BLOCKS, gitPortOf, LOOPBACK, publishedPorts, subnetOf } from './addresses';
import { ignoring, type Docker } from './docker';
import { label, nameOf, valueOf, withLabel } from './labels';

const MTU_OPTION = 'com.docker.network.driver.mtu';
const USUAL_MTU = 1_500;

/** The MTU of the user's Docker, if it was lowered, as for a VPN. Docker applies it only to its default bridge. */
export async function readMtu(docker: Docker, signal?: AbortSignal): Promise<number | undefined> {
  const ask = ['network', 'inspect', `--format={{index .Options "${MTU_OPTION}"}}`, 'bridge'];
  const mtu = Number((await docker(ask, { signal }).catch(ignoring(/not found|no such/i)))[0]);
  return mtu > 0 && mtu < USUAL_MTU ? mtu : undefined;
}

/** The blocks to which a route in Linux's /proc/net/route leads. A route that covers all blocks is ignored: none would be better. */
export const routedBlocks = (table: string): number[] =>
  table.split('\n').flatMap((line) => {
    const [, target, , , , , , mask] = line.split(/\s+/).map((hex) => Buffer.from(hex, 'hex').reverse());
    const first = blockOf(target?.join('.') ?? '');
    const length = 256 - (mask?.[2] ?? 0);
    return first === undefined || length >= BLOCKS ? [] : Array.from({ length }, (_, index) => first + index);
  });

/** Gives the cluster's block, and first makes its network if it has none. */
export async function ensureNetwork(docker: Docker, tag: string, signal?: AbortSignal): Promise<number> {
  const [known] = await docker(['network', 'ls', withLabel('cluster', tag), `--format={{${valueOf('block')}}}`], {
    signal,
  });
  if (known !== undefined) return Number(known);

  const ofComputer = Object.values(networkInterfaces()).flatMap((card = []) =>
    card.map(({ address }) => blockOf(address)),
  );
  ofComputer.push(...routedBlocks(await readFile('/proc/net/route', 'utf8').catch(() => '')));
  const mtu = await readMtu(docker, signal);
  for (let block = 0; block < BLOCKS; block += 1) {
    if (ofComputer.includes(block) || !(await hasFreePorts(block))) continue;
    const args = [
      'network',
      'create',
      `--subnet=${subnetOf(block)}`,
      ...(mtu === undefined ? [] : [`--opt=${MTU_OPTION}=${mtu}`]),
      label('cluster', tag),
      label('block', block),
      nameOf(tag),
    ];
    const made = await docker(args, { signal }).catch(ignoring(/overlaps/i));
    if (made.length > 0) return block;
  }
  throw new ClusterError(
    `No subnet is free between ${subnetOf(0)} and ${subnetOf(BLOCKS - 1)}, or their ports from ${appPortOf(0)} are in use. ` +
      'Remove unused networks with "docker network prune", then try again.',
    { code: 'cloudRefused' },
  );
}

async function hasFreePorts(block: number): Promise<boolean> {
  const ports = [
    appPortOf(block),
    gitPortOf(block),
    ...addressesOf(block).flatMap((address) => [...publishedPorts(address).values()]),
  ];
  return (await Promise.all(ports.map(isFree))).every(Boolean);
}

const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, LOOPBACK, () => server.close(() => resolve(true)));
  });

import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { ClusterError } from '../../core/model/errors';
import { addressesOf, appPortOf, blockOf, BLOCKS, gitPortOf, LOOPBACK, publishedPorts, subnetOf } from './addresses';
import { ignoring, type Docker } from './docker';
import { label, nameOf, valueOf, withLabel } from './labels';

/** Gives the cluster's block, and first makes its network if it has none. */
export async function ensureNetwork(docker: Docker, tag: string, signal?: AbortSignal): Promise<number> {
  const [known] = await docker(['network', 'ls', withLabel('cluster', tag), `--format={{${valueOf('block')}}}`], {
    signal,
  });
  if (known !== undefined) return Number(known);

  const ofComputer = Object.values(networkInterfaces()).flatMap((card = []) =>
    card.map(({ address }) => blockOf(address)),
  );
  for (let block = 0; block < BLOCKS; block += 1) {
    if (ofComputer.includes(block) || !(await hasFreePorts(block))) continue;
    const args = [
      'network',
      'create',
      `--subnet=${subnetOf(block)}`,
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

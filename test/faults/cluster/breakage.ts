/** Faults that come from outside: the extension is not told, and repairs nothing. */
import type { Container } from '../../../src/providers/local/containers';
import { containers, docker, faults } from '../../cluster/rig/nodes';
import { fillDisk, freeDisk, giveSmallDisk } from '../../cluster/rig/smallDisk';

export const KINDS = ['kill', 'split', 'reboot', 'full disk'] as const;
export type Kind = (typeof KINDS)[number];

export interface Fault {
  readonly kind: Kind;
  readonly node: Container;
}

const inside =
  ({ container }: Container) =>
  (...command: string[]) =>
    docker(['exec', container, ...command]);

export async function giveSmallDisks(nodes: readonly Container[]): Promise<void> {
  for (const node of nodes) await giveSmallDisk(inside(node));
  await Promise.all(nodes.map(({ id }) => containers.power(id, 'power_cycle')));
}

/** Gives the function that ends them. Nodes that are split off stay together. */
export async function begin(chosen: readonly Fault[], all: readonly Container[]): Promise<() => Promise<unknown>> {
  const nodesOf = (kind: Kind): Container[] => chosen.flatMap((fault) => (fault.kind === kind ? fault.node : []));
  const apart = nodesOf('split').map(({ id }) => id);
  const rest = all.map(({ id }) => id).filter((id) => !apart.includes(id));
  if (apart.length > 0) await faults.add({ kind: 'network-split', groups: [apart, rest] });
  await Promise.all([
    ...nodesOf('kill').map(({ id }) => containers.power(id, 'power_off')),
    ...nodesOf('reboot').map(({ id }) => containers.power(id, 'reboot')),
    ...nodesOf('full disk').map((node) => fillDisk(inside(node))),
  ]);
  return async () => {
    if (apart.length > 0) await faults.remove(undefined);
    await Promise.all([
      ...nodesOf('kill').map(({ id }) => containers.power(id, 'power_on')),
      ...nodesOf('full disk').map((node) => freeDisk(inside(node))),
    ]);
  };
}

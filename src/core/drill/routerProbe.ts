import { nodesWithRouter } from '../model/routers';
import type { ClusterSnapshot } from '../model/snapshot';
import { askRouter, type WebProbe } from './webProbe';

/** Where routers may run, and how many must answer for them to count as recovered. */
export interface RouterSites {
  /** Public addresses of the nodes that stay on. */
  readonly staying: readonly string[];
  readonly leaving: readonly string[];
  /** As many as before, or one on each node that stays on if those are fewer: a node has at most one router. */
  readonly needed: number;
}

export function findRouterSites(
  cluster: Pick<ClusterSnapshot, 'software' | 'nodes' | 'units'>,
  off: readonly string[],
): RouterSites {
  const ready = cluster.nodes.filter(({ state }) => state === 'ready');
  const addressesOf = (isOff: boolean): string[] =>
    ready.filter(({ name }) => off.includes(name) === isOff).flatMap(({ publicAddress }) => publicAddress ?? []);
  const staying = addressesOf(false);
  return { staying, leaving: addressesOf(true), needed: Math.min(nodesWithRouter(cluster).length, staying.length) };
}

/** Asks each router for its health. The nodes that go off are asked only if the others have too few routers. */
export async function areRoutersUp(
  probe: Omit<WebProbe, 'target'>,
  { staying, leaving, needed }: RouterSites,
): Promise<boolean> {
  const countUp = async (addresses: readonly string[]): Promise<number> => {
    const answers = await Promise.all(addresses.map((address) => askRouter(probe, address)));
    return answers.filter((status) => status === 200).length;
  };
  const count = await countUp(staying);
  return count >= needed || count + (await countUp(leaving)) >= needed;
}

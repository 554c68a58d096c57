/** Deploys of one changed line, one after the other. */
import { LIMITS } from '../../../src/protocol/rules';
import type { Contender } from './contender';
import type { Cost } from './cost';
import { deployVersion, median } from './figures';

let version = 0;

export const changeLine = (cluster: Pick<Contender, 'nodes' | 'deploy'>): Promise<Cost> =>
  deployVersion(cluster, ++version);

/** Afterwards each deploy also makes the nodes remove an image. */
export async function fillKeptImages(cluster: Contender): Promise<void> {
  for (let count = 0; count < LIMITS.keptImages; count++) await changeLine(cluster);
}

export async function changeLines(cluster: Contender, count: number): Promise<Cost[]> {
  const costs = [];
  while (costs.length < count) costs.push(await changeLine(cluster));
  return costs;
}

export const medianOf = (costs: readonly Cost[], part: keyof Cost = 'seconds'): number =>
  median(costs.map((cost) => cost[part]));

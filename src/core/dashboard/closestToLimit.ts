import type { NodeSample, Sample } from './sample';

/** From this share on, the user should act. */
const HIGH_SHARE = 0.85;

/**
 * Run on a node, it removes the images of apps that no container uses. Their names begin with the address of the platform's registry. The
 * platform's own images stay, whatever registry they are from: its units need them to move here within minutes.
 */
export const REMOVE_APP_IMAGES = String.raw`docker rmi $(docker images | awk '/^[0-9.]+:5000/ {print $1":"$2}')`;

/** What helps: text for the user, and the command of the extension that does it. */
export type LimitRemedy = 'registerSwap' | 'removeImages' | 'largerSize';

export interface ClosestNode {
  readonly node: string;
  readonly resource: 'disk' | 'memory';
  readonly share: number;
  readonly usedMb: number;
  readonly totalMb: number;
  /** Absent while there is enough left. */
  readonly remedy?: LimitRemedy;
}

/**
 * The node that has the least left of its disk, or of its memory including swap. Undefined without a current sample. `hasSwapUnit`: the
 * cluster was created with swap, so swapon.service can add it to a node that has none.
 */
export function findClosestToLimit(nodes: Sample['nodes'], hasSwapUnit: boolean): ClosestNode | undefined {
  const all = Object.entries(nodes).flatMap(([node, sample]) => limitsOf(sample).map((limit) => ({ node, ...limit })));
  const [closest] = all.sort((a, b) => b.share - a.share);
  if (closest === undefined || closest.share < HIGH_SHARE) return closest;
  if (closest.resource === 'disk') return { ...closest, remedy: 'removeImages' };
  const lacksSwap = hasSwapUnit && nodes[closest.node]?.swapTotalMb === 0;
  return { ...closest, remedy: lacksSwap ? 'registerSwap' : 'largerSize' };
}

function limitsOf(node: NodeSample): Pick<ClosestNode, 'resource' | 'share' | 'usedMb' | 'totalMb'>[] {
  const limits = [
    { resource: 'disk' as const, usedMb: node.diskUsedMb, totalMb: node.diskTotalMb },
    {
      resource: 'memory' as const,
      usedMb: node.memoryUsedMb + node.swapUsedMb,
      totalMb: node.memoryTotalMb + node.swapTotalMb,
    },
  ];
  return limits.filter(({ totalMb }) => totalMb > 0).map((each) => ({ ...each, share: each.usedMb / each.totalMb }));
}

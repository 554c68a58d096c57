import { quorumSize } from '../model/quorum';
import type { ClusterSnapshot, NodeSnapshot, QuorumSnapshot } from '../model/cluster/snapshot';

/** Nodes that reach each other, apart from those that are down. */
export interface Side {
  readonly nodes: readonly NodeSnapshot[];
  /** Members that answer. */
  readonly votes: number;
  readonly hasMajority: boolean;
}

type Cluster = Pick<ClusterSnapshot, 'nodes' | 'quorum' | 'faults' | 'state'>;

/** Whether enough members are up for quorum, but none reports it, because they are electing a leader. */
export const isElecting = ({ quorum, state }: Pick<ClusterSnapshot, 'quorum' | 'state'>): boolean =>
  quorum !== undefined && !quorum.isHeld && quorum.up >= quorum.needed && state !== 'noQuorum';

/** An election does not end the quorum. */
export const hasQuorum = (cluster: Pick<ClusterSnapshot, 'quorum' | 'state'>): boolean =>
  cluster.quorum?.isHeld === true || isElecting(cluster);

/** Whether a simulated network split separates the nodes. */
export const areSplit = (
  { faults = [] }: Pick<ClusterSnapshot, 'faults'>,
  a: Pick<NodeSnapshot, 'instanceId'>,
  b: Pick<NodeSnapshot, 'instanceId'>,
): boolean =>
  faults.some(({ fault }) => {
    if (fault.kind !== 'network-split') return false;
    const [one = -1, other = -1] = [a, b].map(({ instanceId }) =>
      fault.groups.findIndex((group) => group.includes(instanceId)),
    );
    return one !== -1 && other !== -1 && one !== other;
  });

/** Whether the node's member answers. */
export const isVoting = (node: NodeSnapshot): boolean =>
  node.state === 'ready' && ['leader', 'follower', 'member'].includes(node.vote);

/** Whether two members reach each other, as far as it is known. */
export function reach(cluster: Cluster, a: NodeSnapshot, b: NodeSnapshot): boolean {
  if (!isVoting(a) || !isVoting(b) || areSplit(cluster, a, b)) return false;
  if (hasQuorum(cluster)) return (a.lacksQuorum ?? false) === (b.lacksQuorum ?? false);
  return !areAllApart(cluster);
}

/** Whether the simulated network of the cluster is split. */
export const isSplit = (cluster: Pick<ClusterSnapshot, 'nodes' | 'faults'>): boolean =>
  cluster.nodes.some((a) => cluster.nodes.some((b) => areSplit(cluster, a, b)));

/** Whether the node is cut off from all other nodes that still have a machine. */
export const isAlone = (cluster: Pick<ClusterSnapshot, 'nodes' | 'faults'>, node: NodeSnapshot): boolean =>
  cluster.nodes
    .filter(({ state }) => state !== 'gone' && state !== 'missing')
    .every((other) => other.instanceId === node.instanceId || areSplit(cluster, node, other));

/** Enough members answer, but they don't reach each other, and no simulated split says which ones do. */
const areAllApart = (cluster: Cluster): boolean =>
  cluster.state === 'noQuorum' &&
  cluster.quorum !== undefined &&
  cluster.quorum.up >= cluster.quorum.needed &&
  !isSplit(cluster);

/** How many votes count together. */
export function countVotes(cluster: Cluster, { up, needed }: QuorumSnapshot): number {
  // Members that only this computer can't reach still vote.
  if (hasQuorum(cluster)) return Math.max(up, needed);
  if (isSplit(cluster)) return findSides(cluster)[0]?.votes ?? 0;
  return areAllApart(cluster) ? 0 : up;
}

/** The sides of a split network, the largest first. Without a split there is one. */
export function findSides(cluster: Cluster): Side[] {
  const sides: NodeSnapshot[][] = [];
  for (const node of cluster.nodes) {
    const side = sides.find(([first]) => first !== undefined && !areApart(cluster, first, node));
    if (side === undefined) sides.push([node]);
    else side.push(node);
  }
  const needed = cluster.quorum?.needed ?? quorumSize(cluster.nodes.length);
  return sides
    .map((nodes) => {
      const votes = nodes.filter(isVoting).length;
      return { nodes, votes, hasMajority: votes >= needed };
    })
    .sort((a, b) => b.votes - a.votes || b.nodes.length - a.nodes.length);
}

/** Also true for a member that has lost the others in a real network, where only the loss of quorum shows it. */
function areApart(cluster: Cluster, a: NodeSnapshot, b: NodeSnapshot): boolean {
  if (areSplit(cluster, a, b)) return true;
  return hasQuorum(cluster) && (a.lacksQuorum ?? false) !== (b.lacksQuorum ?? false);
}

import type { NodeSeen, Observation } from './observation';

export const reportsQuorum = ({ isAnswering, vote }: NodeSeen): boolean =>
  isAnswering && vote?.isUp === true && vote.unhealthyLooks === 0;

/** True if the member has had no quorum for longer than an election takes. */
export const isLongWithoutQuorum = (node: NodeSeen | undefined): boolean =>
  node?.vote?.isUp === true && node.vote.unhealthyLooks >= 2;

/**
 * Whether a member can't reach enough others. Nodes answer at different times, so around an election one still reports a quorum
 * that is over, or already the next one. A member is cut off only if it lacked quorum while another one had it.
 */
export function lacksQuorum({ nodes }: Observation, node: NodeSeen | undefined): boolean {
  if (node?.vote === undefined || !isLongWithoutQuorum(node)) return false;
  if (node.vote.isCutOff === true) return true;
  const { sinceAt: from = -Infinity, askedAt: to = Infinity } = node.vote;
  const withQuorum = Object.values(nodes).filter(reportsQuorum);
  return (
    withQuorum.length === 0 ||
    withQuorum.some(({ vote, seenAt = Infinity }) => (vote?.sinceAt ?? -Infinity) <= to && seenAt >= from)
  );
}

/**
 * The id of the member that most healthy members follow. A member's own claim is not enough: one that hangs may have been the
 * leader. Undefined during an election.
 */
export function findLeader(nodes: readonly NodeSeen[]): string | undefined {
  const votes = new Map<string, number>();
  for (const leaderId of nodes.filter(reportsQuorum).flatMap(({ vote }) => vote?.leaderId ?? [])) {
    votes.set(leaderId, (votes.get(leaderId) ?? 0) + 1);
  }
  const [first, second] = [...votes].sort(([, a], [, b]) => b - a);
  return first === undefined || first[1] === second?.[1] ? undefined : first[0];
}

import type { NodeSeen, Observation } from './observation';

/** True if the member has had no quorum for longer than an election takes. */
export const isLongWithoutQuorum = (node: NodeSeen | undefined): boolean =>
  node?.etcd?.isUp === true && node.etcd.unhealthyLooks >= 2;

/**
 * Whether a member can't reach enough others. Nodes answer at different times, so around an election one still reports a quorum
 * that is over, or already the next one. A member is cut off only if it lacked quorum while another one had it.
 */
export function lacksQuorum({ nodes }: Observation, node: NodeSeen | undefined): boolean {
  if (node?.etcd === undefined || !isLongWithoutQuorum(node)) return false;
  const { sinceAt: from = -Infinity, askedAt: to = Infinity } = node.etcd;
  const withQuorum = Object.values(nodes).filter(
    ({ isAnswering, etcd }) => isAnswering && etcd?.isUp === true && etcd.unhealthyLooks === 0,
  );
  return (
    withQuorum.length === 0 ||
    withQuorum.some(({ etcd, seenAt = Infinity }) => (etcd?.sinceAt ?? -Infinity) <= to && seenAt >= from)
  );
}

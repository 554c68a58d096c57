/** Quorum counts the configured members, including dead ones but not proxies. */

/** Members that must be up for a write: ⌊n / 2⌋ + 1. */
export const quorumSize = (members: number): number => Math.floor(members / 2) + 1;

/** How many members may fail before writes stop: ⌊(n − 1) / 2⌋. */
export const failureTolerance = (members: number): number => Math.max(0, Math.ceil(members / 2) - 1);

/** How many more members may fail now. Negative if the quorum is already lost. */
export const remainingTolerance = (members: number, up: number): number => up - quorumSize(members);

/** `5 … members need 3 for a majority, so 2 may fail`. */
export function describeMajority(members: number, consensus: string): string {
  const tolerance = failureTolerance(members);
  const may = tolerance === 0 ? 'none' : String(tolerance);
  return `${members} ${consensus} members need ${quorumSize(members)} for a majority, so ${may} may fail`;
}

/** `none may fail`, `1 more may fail` while others are down, or `2 may fail`. Only for a cluster that has quorum. */
export function describeTolerance(members: number, up: number): string {
  const tolerance = remainingTolerance(members, up);
  if (tolerance <= 0) return 'none may fail';
  return up === members ? `${tolerance} may fail` : `${tolerance} more may fail`;
}

export const ENOUGH_NODES =
  'Enough nodes are running, but they have no leader. Run Repair Cluster first, and check the network between them.';

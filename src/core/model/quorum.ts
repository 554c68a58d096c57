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
export function describeTolerance(members: number, up: number, tolerance = remainingTolerance(members, up)): string {
  if (tolerance <= 0) return 'none may fail';
  return up === members ? `${tolerance} may fail` : `${tolerance} more may fail`;
}

export const ENOUGH_NODES =
  'Enough nodes are running, but they have no leader. Run Repair Cluster first, and check the network between them.';

/** A configured voter of the cluster. It may be dead. */
export interface Member {
  readonly id: string;
  /** The private addresses at which the others reach it. */
  readonly addresses: readonly string[];
  /** Absent if the platform does not tell on which machine it runs. */
  readonly machineId?: string;
  /** False from when it is added until it runs. It counts for the quorum meanwhile. */
  readonly hasStarted: boolean;
}

/** Finds a node's member by its address or its machine. A new machine may have got the address of a member that was deleted. */
export function memberOf(
  members: readonly Member[],
  {
    privateAddress,
    machineId,
  }: { readonly privateAddress?: string | undefined; readonly machineId?: string | undefined },
): Member | undefined {
  const hasAddress = (member: Member): boolean =>
    member.addresses.some((address) => address === privateAddress) &&
    (machineId === undefined || (member.machineId ?? machineId) === machineId);
  return (
    members.find(hasAddress) ?? members.find((member) => machineId !== undefined && member.machineId === machineId)
  );
}

/** A single member waits for the second one to start. Until then it has no quorum. */
export const isJoining = (members: readonly Member[]): boolean =>
  members.length === 2 && members.some(({ hasStarted }) => !hasStarted);

export const OUTDATED_RECORDS =
  'The records on this computer are outdated, because the nodes were changed on another computer. ' +
  'Run Export Access there, then Import Access here.';

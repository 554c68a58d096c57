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

import { isBilled } from '../model/cluster';
import { UNASSIGNED_COST } from '../model/reservedIp';
import type { NodeSnapshot, ReservedIpSnapshot } from '../model/snapshot';
import type { Observation } from './observation';
import type { TrackedCluster } from './tracked';

export interface ReservedIpState {
  readonly snapshot?: ReservedIpSnapshot;
  /** What Repair Cluster restores. */
  readonly losses: readonly string[];
}

export function describeReservedIp(
  { journal, spec }: TrackedCluster,
  seen: Observation,
  nodes: readonly NodeSnapshot[],
): ReservedIpState {
  const interrupted = journal?.reservedIpRequest === undefined ? [] : ['creating the reserved IP was interrupted'];
  if (journal?.reservedIp === undefined) return { losses: interrupted };
  const { address, movesByItself = false, tokenProblem } = journal.reservedIp;
  const ip = seen.reservedIp?.address === address ? seen.reservedIp : undefined;
  const holder = nodes.find(({ dropletId }) => dropletId === ip?.dropletId);
  const state = stateOf(ip, holder);
  const losses: Partial<Record<typeof state, string>> = {
    deleted: `the reserved IP ${address} was deleted`,
    unassigned: `the reserved IP ${address} is unassigned${isBilled(spec) ? ` and costs ${UNASSIGNED_COST}` : ''}`,
  };
  const loss = losses[state];
  return {
    snapshot: {
      address,
      state,
      ...(holder && { node: holder.name }),
      movesByItself,
      ...(tokenProblem !== undefined && { tokenProblem }),
    },
    losses: loss === undefined ? interrupted : [loss],
  };
}

function stateOf(ip: Observation['reservedIp'], holder: NodeSnapshot | undefined): ReservedIpSnapshot['state'] {
  if (ip === undefined) return 'unknown';
  if (ip.isDeleted === true) return 'deleted';
  if (ip.isLocked === true) return 'moving';
  if (ip.dropletId === undefined) return 'unassigned';
  return holder === undefined ? 'elsewhere' : 'assigned';
}

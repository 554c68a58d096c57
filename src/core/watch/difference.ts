import type { ClusterSnapshot, NodeVitals } from '../model/cluster/snapshot';

/**
 * `drift`: memory, disk or cost changed enough to be shown. `change`: anything else changed, so the cluster is checked again
 * soon. The time of the last answer counts as neither.
 */
export type Difference = 'same' | 'drift' | 'change';

const MIN_CHANGE_MB: Omit<NodeVitals, 'load'> = {
  memoryTotalMb: 1,
  memoryAvailableMb: 32,
  swapTotalMb: 1,
  swapUsedMb: 32,
  diskTotalMb: 1,
  diskFreeMb: 128,
};

export function compareSnapshots(a: ClusterSnapshot, b: ClusterSnapshot): Difference {
  if (stableState(a) !== stableState(b)) {
    return 'change';
  }
  const hasDrifted = b.nodes.some((node, i) => differ(a.nodes[i]?.vitals, node.vitals)) || cents(a) !== cents(b);
  return hasDrifted ? 'drift' : 'same';
}

const cents = ({ cost }: ClusterSnapshot): number => Math.floor(cost.sinceCreation * 100);

/** Compared with the last published snapshot, so that many small steps add up. */
function differ(a: NodeVitals | undefined, b: NodeVitals | undefined): boolean {
  if (a === undefined || b === undefined) {
    return a !== b;
  }
  const names = Object.keys(MIN_CHANGE_MB) as (keyof typeof MIN_CHANGE_MB)[]; // The keys of an object of exactly this type.
  return names.some((name) => Math.abs(a[name] - b[name]) >= MIN_CHANGE_MB[name]);
}

function stableState({ seenAt, nodes, cost, ...rest }: ClusterSnapshot): string {
  return JSON.stringify({
    ...rest,
    hasBeenSeen: seenAt !== undefined,
    nodes: nodes.map((node) => ({ ...node, seenAt: node.seenAt !== undefined, vitals: undefined })),
    price: [cost.hourly, cost.monthly, cost.isUnknown, cost.isEstimate],
  });
}

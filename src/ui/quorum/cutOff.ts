import { quorumSize } from '../../core/model/quorum';
import type { ClusterSnapshot, NodeSnapshot } from '../../core/model/cluster/snapshot';
import type { Operator } from '../../core/operator';
import { confirmSplit } from '../confirmLoss';
import { hasMachine } from '../calls/nodes';
import { createSplit, forecastSplit } from '../practice/askForFault';

/** The ids of the network splits of a practice cluster. */
const splitsOf = ({ faults = [] }: ClusterSnapshot): string[] =>
  faults.filter(({ fault }) => fault.kind === 'network-split').map(({ id }) => id);

/** The machines that are cut off from the others. */
export const findCutOff = ({ faults = [] }: ClusterSnapshot): number[] => [
  ...new Set(faults.flatMap(({ fault }) => (fault.kind === 'network-split' ? fault.groups.slice(1).flat() : []))),
];

/** Cuts off exactly these machines, which reach each other. None: the network is whole again. */
export async function cutOff(core: Operator, cluster: ClusterSnapshot, machines: readonly number[]): Promise<void> {
  const fault = createSplit(cluster, machines);
  const old = splitsOf(cluster);
  if (fault !== undefined) {
    const { sentence, isLost } = forecastSplit(fault, cluster);
    if (isLost && !(await confirmSplit(cluster.name, sentence))) return;
    // Before the old split ends: otherwise all would reach each other for a moment.
    await core.faults.start(cluster.provider, fault);
  }
  for (const id of old) await core.faults.end(cluster.provider, id);
  await core.refresh(cluster.id);
}

/** The largest minority, with the leader in it, so that the others have to elect a new one. */
export function chooseMinority({ nodes }: ClusterSnapshot): number[] {
  const rank = ({ vote, state }: NodeSnapshot): number => (vote === 'leader' ? 0 : state === 'ready' ? 1 : 2);
  const size = nodes.length - quorumSize(nodes.length);
  return nodes
    .filter(hasMachine)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, size)
    .map(({ instanceId }) => instanceId);
}

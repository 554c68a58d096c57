import { hasFinished } from '../../core/operations/finishedSetup';
import { capitalize } from '../../core/model/format';
import { isBilled, machineWord } from '../../core/model/machines/providers';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';

/** What a cancelled setup has created may cost money. Requested machines may appear after the cancel. */
export function describeCancelled(
  cluster: Pick<ClusterSnapshot, 'name' | 'nodes' | 'provider' | 'steps' | 'problem'>,
): string {
  if (hasFinished(cluster))
    return `Resume Setup of ${cluster.name} cancelled. ${cluster.problem ?? 'The cluster stays as it is.'}`;
  const machines =
    cluster.nodes.length === 0
      ? `${capitalize(machineWord(cluster))}s that were already requested`
      : `Its ${machineWord(cluster)}s`;
  const billed = isBilled(cluster) ? ` ${machines} are billed until you destroy the cluster.` : '';
  return `Setup of ${cluster.name} cancelled.${billed} Resume the setup or destroy the cluster.`;
}

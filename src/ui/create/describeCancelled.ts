import { hasFinished } from '../../core/cluster/finishedSetup';
import { isBilled } from '../../core/model/cluster';
import type { ClusterSnapshot } from '../../core/model/snapshot';

/** What a cancelled setup has created may cost money. Requested droplets may appear after the cancel. */
export function describeCancelled(
  cluster: Pick<ClusterSnapshot, 'name' | 'nodes' | 'provider' | 'steps' | 'problem'>,
): string {
  if (hasFinished(cluster))
    return `Resume Setup of ${cluster.name} cancelled. ${cluster.problem ?? 'The cluster stays as it is.'}`;
  const droplets = cluster.nodes.length === 0 ? 'Droplets that were already requested' : 'Its droplets';
  const billed = isBilled(cluster) ? ` ${droplets} are billed until you destroy the cluster.` : '';
  return `Setup of ${cluster.name} cancelled.${billed} Resume the setup or destroy the cluster.`;
}

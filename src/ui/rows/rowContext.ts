import { hasAbility } from '../../core/model/cluster/abilities';
import { nextStepOf } from '../../core/model/cluster/guideSteps';
import type { ClusterSnapshot, NodeSnapshot, PlatformSnapshot } from '../../core/model/cluster/snapshot';
import { isPlatformInstalled } from '../../core/model/cluster/units';
import { menuSuffix } from '../needs';

export function platformState(cluster: ClusterSnapshot): PlatformSnapshot['state'] | 'unknown' {
  const { platform, state } = cluster;
  if (platform !== undefined) return platform.state;
  const isRead = state === 'healthy' || state === 'degraded' || state === 'atRisk';
  return isRead && hasAbility(cluster, 'installation') && !isPlatformInstalled(cluster) ? 'notInstalled' : 'unknown';
}

/** `.problem`: Resume Setup may solve it. `.damaged`: Repair Cluster may. `.idle`: the platform has to be started. `.next-ID`: the guide's next step. */
export function clusterContext(cluster: ClusterSnapshot): string {
  const { state, problem, trouble, isRepairable } = cluster;
  const flags = {
    problem: problem !== undefined,
    damaged: isRepairable === true || trouble !== undefined,
    idle: ['notInstalled', 'stopped'].includes(platformState(cluster)),
  };
  const set = Object.entries(flags).flatMap(([name, isSet]) => (isSet ? `.${name}` : []));
  const next = cluster.guideSteps === undefined ? '' : `.next-${nextStepOf(cluster)?.id ?? 'unknown'}`;
  return `cluster.${state}${set.join('')}${next}${menuSuffix(cluster)}`;
}

export const nodeContext = (cluster: ClusterSnapshot, { state, isNoMember }: NodeSnapshot): string =>
  `node.${state}${isNoMember === true ? '.noMember' : ''}${menuSuffix(cluster)}`;

/** Without a state, and so without a menu, while the cluster is being created or destroyed. */
export const platformContext = (cluster: ClusterSnapshot): string =>
  cluster.state === 'creating' || cluster.state === 'destroying'
    ? 'platform'
    : `platform.${platformState(cluster)}${menuSuffix(cluster)}`;

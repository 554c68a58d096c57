import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { isPlatformInstalled } from '../../core/model/cluster/units';
import { canBeChanged } from '../calls/nodes';
import type { TargetOptions } from '../target';

export const hasPlatform = (cluster: ClusterSnapshot): boolean =>
  // Before the cluster was checked, nothing is known.
  canBeChanged(cluster) && (isPlatformInstalled(cluster) || cluster.units.length === 0);

/** For `resolveTarget`: the clusters on which the Deis controller may run. */
export const withPlatform = (question: string): TargetOptions => ({
  question,
  cluster: hasPlatform,
  needs: 'users',
  none: 'There is no cluster with a platform.',
});

/** The same for a command that waits for the controller, which would take minutes while the platform is stopped. */
export const withRunningPlatform = (question: string): TargetOptions => ({
  ...withPlatform(question),
  needsController: true,
});

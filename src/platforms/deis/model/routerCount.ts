import type { ClusterSpec } from '../../../core/model/cluster/cluster';
import { highestRouter } from './platformUnits';

/**
 * Where etcd has the number of routers that the owner wants. fleet alone can't tell a destroyed last router from a scale-down. The
 * extension's deisctl sets the key when it installs or scales; the original deisctl does not.
 */
export const ROUTER_COUNT_KEY = '/deis/platform/routerMeshSize';

/** Undefined unless the value is a number above 0: a platform without routers serves nothing. */
export const parseRouterCount = (value = ''): number | undefined =>
  /^\d{1,4}$/.test(value) && Number(value) > 0 ? Number(value) : undefined;

type Spec = Pick<ClusterSpec, 'installPlatform' | 'routerMeshSize' | 'instances'>;

/** A node runs at most one router. If each has one, the stored number makes no difference and need not be read. */
export const hasRoomForRouter = ({ instances }: Spec, unitNames: readonly string[]): boolean =>
  highestRouter(unitNames) < instances;

/** The number of routers that the tree and Repair Cluster expect. `stored`: the number in etcd. */
export function wantedRouters(spec: Spec, unitNames: readonly string[], stored: number | undefined): number {
  const highest = highestRouter(unitNames);
  // The spec says nothing about a platform that was installed by hand.
  const chosen = stored ?? (spec.installPlatform || highest === 0 ? spec.routerMeshSize : highest);
  return Math.max(highest, Math.min(chosen, spec.instances));
}

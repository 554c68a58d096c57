import type { ClusterSnapshot, NodeSnapshot } from './snapshot';
import { healthOf } from './unitHealth';

/** A router answers it with 200 at its HTTP port. */
export const HEALTH_CHECK_PATH = '/health-check';

export const isRouter = ({ software }: Pick<ClusterSnapshot, 'software'>, unit: string): boolean =>
  unit.split(/[@.]/)[0] === software.router;

/** The nodes on which a router runs. */
export function nodesWithRouter(cluster: Pick<ClusterSnapshot, 'software' | 'units' | 'nodes'>): NodeSnapshot[] {
  const routers = cluster.units.filter((unit) => isRouter(cluster, unit.name) && healthOf(unit) === 'running');
  return cluster.nodes.filter(({ name }) => routers.some(({ node }) => node === name));
}

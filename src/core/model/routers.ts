import { isRouter } from '../../platforms/deis/model/platformUnits';
import type { ClusterSnapshot, NodeSnapshot } from './snapshot';
import { healthOf } from './unitHealth';

/** A router answers it with 200 at its HTTP port. */
export const HEALTH_CHECK_PATH = '/health-check';

/** The nodes on which a router runs. */
export function nodesWithRouter({ units, nodes }: Pick<ClusterSnapshot, 'units' | 'nodes'>): NodeSnapshot[] {
  const names = units.filter((unit) => isRouter(unit.name) && healthOf(unit) === 'running').map(({ node }) => node);
  return nodes.filter(({ name }) => names.includes(name));
}

import type { ClusterSpec } from '../../../core/model/cluster';
import { isPlatformUnit } from '../model/platformUnits';
import { hasRoomForRouter, parseRouterCount, ROUTER_COUNT_KEY } from '../model/routerCount';
import type { Unit } from '../model/units';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Provider } from '../../../core/ports/provider';
import type { FleetSeen } from '../../../core/watch/observation';
import { toUnitSeen } from './unitSeen';

export async function readFleet(
  { fleet, etcd }: Provider,
  connection: NodeConnection,
  spec: ClusterSpec,
  signal: AbortSignal,
): Promise<Pick<FleetSeen, 'machines' | 'units' | 'instances' | 'routerCount'> & { readonly states: readonly Unit[] }> {
  const [machines, units, listed] = await Promise.all([
    fleet.listMachines(connection, signal),
    fleet.listUnits(connection, signal),
    fleet.listInstances(connection, signal),
  ]);
  // fleet's list has pages: an instance is on two of them if others appear between the calls.
  const instances = [...new Map(listed.map((each) => [`${each.name} ${each.machineId}`, each])).values()];
  const platform = units.map(({ name }) => name).filter(isPlatformUnit);
  // Read after the units: a scale-down stores its number before it destroys routers.
  const routerCount =
    platform.length > 0 && hasRoomForRouter(spec, platform)
      ? parseRouterCount(await etcd.getKey(connection, ROUTER_COUNT_KEY, signal))
      : undefined;
  return {
    machines,
    units: units.map(toUnitSeen),
    states: units,
    instances,
    ...(routerCount === undefined ? {} : { routerCount }),
  };
}

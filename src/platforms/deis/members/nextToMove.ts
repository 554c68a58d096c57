import { BUILDER, platformUnits } from '../model/platformUnits';
import type { FleetMachine, Unit } from '../model/units';

export const CONTROLLER = 'deis-controller.service';

/** The units of the platform that run on one node only. Routers exclude each other, so they are spread anyway. */
export const COMPONENTS = platformUnits(0).flatMap(({ name, isGlobal }) => (isGlobal ? [] : [name]));

/**
 * In this order. The database stays: elsewhere it would start from its backup in Ceph, which may be damaged after a recovery. So does
 * the gateway, through which that backup is read and written.
 */
const MOVABLE = [CONTROLLER, 'deis-registry@1.service', 'deis-logger.service', BUILDER];

/** A component that fleet would put on a node with at least two components fewer. fleet chooses the node with the fewest units. */
export function nextToMove(
  { units, machines }: { readonly units: readonly Unit[]; readonly machines: readonly FleetMachine[] },
  isMovable: (name: string) => boolean,
): string | undefined {
  return MOVABLE.filter(isMovable).find((name) => {
    const unit = units.find((each) => each.name === name);
    if (unit?.desiredState !== 'launched') return false;
    const loads = machines.map(({ id }) => {
      const others = units.filter((other) => other !== unit && other.machineId === id);
      return { id, all: others.length, components: others.filter((other) => COMPONENTS.includes(other.name)).length };
    });
    const own = loads.find(({ id }) => id === unit.machineId);
    const fewest = Math.min(...loads.map(({ all }) => all));
    return own !== undefined && loads.every(({ all, components }) => all > fewest || components < own.components);
  });
}

import type { Unit } from '../model/units';
import { keyOf } from './crashes';
import type { FleetSeen } from './fleetSeen';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';

/** A unit that moves is loaded for 2 to 10 s before fleet starts it. After a boot it also waits for Docker. */
const MAX_ARRIVAL_MS = 60_000;

interface Poll {
  readonly units: readonly Pick<Unit, 'name' | 'desiredState' | 'currentState' | 'machineId'>[];
  readonly instances: readonly UnitInstance[];
  /** Machines that are off or don't answer. fleet loads their units again after a boot. */
  readonly away: readonly string[];
  readonly on: number;
}

/** Tells units that wait for their start from units that were stopped on their machine. systemd reports both as inactive. */
export function findArrivals(
  before: FleetSeen | undefined,
  { units, instances, away, on }: Poll,
): Record<string, number> {
  const earlier = new Map(before?.instances.map((row) => [keyOf(row), row]));
  const wereLaunched = new Set(
    before?.units.filter(({ desiredState }) => desiredState === 'launched').map(({ name }) => name),
  );
  // fleet records no state and no machine of a global unit.
  const notStarted = new Set(
    units
      .filter(({ currentState, machineId }) => machineId !== undefined && currentState !== 'launched')
      .map(({ name }) => name),
  );
  return Object.fromEntries(
    instances.flatMap((row): [string, number][] => {
      const key = keyOf(row);
      const was = earlier.get(key);
      const since = before?.arrivals?.[key];
      const wasIdle = was?.active === 'inactive';
      const isNew = before !== undefined && (was === undefined || !wereLaunched.has(row.name));
      const begins = row.active === 'inactive' && (isNew || (notStarted.has(row.name) && !wasIdle));
      if (begins || away.includes(row.machineId)) return [[key, on]];
      const hasStarted = wasIdle && row.active !== 'inactive';
      return since === undefined || hasStarted || on - since >= MAX_ARRIVAL_MS ? [] : [[key, since]];
    }),
  );
}

/** Whether the unit is loaded, and fleet is about to start it. */
export const isMoving = ({ arrivals = {}, units }: FleetSeen, row: UnitInstance): boolean =>
  row.active === 'inactive' &&
  keyOf(row) in arrivals &&
  units.some(({ name, desiredState }) => name === row.name && desiredState === 'launched');

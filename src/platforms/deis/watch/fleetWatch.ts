import type { UnitReading, UnitWatch } from '../../../core/ports/units';
import type { Clients } from '../clients/clients';
import { DOMAIN_KEY } from '../clients/storedConfig';
import { isPlatformUnit } from '../model/platformUnits';
import { hasRoomForRouter, parseRouterCount, ROUTER_COUNT_KEY } from '../model/routerCount';
import { findArrivals } from './arrivals';
import { crashedOn, rememberCrashes, withUpTimes } from './crashes';
import { describeUnits } from './describeUnits';
import { fleetSeen, type FleetSeen } from './fleetSeen';
import { toUnitSeen } from './unitSeen';
import { readUnitStart, readUpTimes } from '../../../core/ssh/systemctl';
import { keepAbsences, noteAbsence } from './absences';

export const createFleetWatch = (clients: Clients): UnitWatch<FleetSeen> => ({
  schema: fleetSeen,
  readCluster: (reading) => readFleet(clients, reading),
  async readNode(reading) {
    noteAbsence(reading);
    await readCrashedUnits(reading);
  },
  readStart: readUnitStart,
  describe: describeUnits,
});

async function readFleet({ fleet, etcd }: Clients, reading: UnitReading<FleetSeen>): Promise<void> {
  const { connection, spec, signal } = reading;
  const [machines, units, listed, domain] = await Promise.all([
    fleet.listMachines(connection, signal),
    fleet.listUnits(connection, signal),
    fleet.listInstances(connection, signal),
    spec.stepByStep === true ? etcd.getKey(connection, DOMAIN_KEY, signal) : undefined,
  ]);
  // fleet's list has pages: an instance is on two of them if others appear between the calls.
  const instances = [...new Map(listed.map((each) => [`${each.name} ${each.machineId}`, each])).values()];
  const platform = units.map(({ name }) => name).filter(isPlatformUnit);
  // Read after the units: a scale-down stores its number before it destroys routers.
  const routerCount =
    platform.length > 0 && hasRoomForRouter(spec, platform)
      ? parseRouterCount(await etcd.getKey(connection, ROUTER_COUNT_KEY, signal))
      : undefined;
  reading.update((before, arrival) => ({
    machines,
    units: units.map(toUnitSeen),
    instances,
    crashes: rememberCrashes(before, instances, arrival),
    absences: keepAbsences(before, machines, arrival.away),
    arrivals: findArrivals(before, { units, instances, ...arrival }),
    ...(routerCount === undefined ? {} : { routerCount }),
    ...((domain ?? '') !== '' && { hasDomain: true }),
  }));
}

/** One report of fleet does not prove that a unit has recovered, so its node is asked how long it has been up. */
async function readCrashedUnits(reading: UnitReading<FleetSeen>): Promise<void> {
  const { before, connection, signal } = reading;
  const { machineId = '' } = reading.node;
  const names = crashedOn(before?.crashes ?? {}, machineId);
  if (before === undefined || names.length === 0) return;
  const upMs = await readUpTimes(connection, names, signal);
  reading.update((seen = before) => ({ ...seen, crashes: withUpTimes(seen.crashes ?? {}, machineId, upMs) }));
}

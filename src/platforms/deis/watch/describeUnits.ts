import { isAppUnit } from '../../../core/model/apps';
import { BUILDER } from '../model/platformUnits';
import type { NodeSnapshot, ObservedUnit } from '../../../core/model/snapshot';
import { isRunning } from '../../../core/model/unitHealth';
import { isMoving } from './arrivals';
import { isRecovering, restartingSince } from './crashes';
import { describePlatform } from './describePlatform';
import { fits } from './unitSeen';
import type { FleetSeen } from './fleetSeen';
import type { Units, UnitView } from '../../../core/ports/unitWatch';
import { describeTrouble } from './describeTrouble';
import { describeLosses } from './describeLosses';
import { isDeisUnit } from '../../../core/model/units';

const NOTHING: FleetSeen = { machines: [], units: [], instances: [] };

export function describeUnits(seen: FleetSeen | undefined, view: UnitView): Units {
  const { nodes, isCurrent } = view;
  const fleet = seen ?? NOTHING;
  const nodeOf = new Map(
    nodes.flatMap((node) => (node.machineId === undefined ? [] : [[node.machineId, node] as const])),
  );
  const units = new Map(fleet.units.map((unit) => [unit.name, unit]));
  const rows = fleet.instances.map((instance): ObservedUnit => {
    const node = nodeOf.get(instance.machineId);
    const since = restartingSince(fleet.crashes ?? {}, instance);
    const isHealthy = isRunning(instance) && since === undefined;
    const unavailable = instance.name === BUILDER && !isHealthy ? view.journal?.builderProblem : undefined;
    return {
      ...instance,
      ...(unavailable === undefined ? {} : { unavailable }),
      ...(since === undefined ? {} : { restartingSince: since }),
      ...(isRecovering(fleet.crashes ?? {}, instance) ? { isRecovering: true } : {}),
      ...(isMoving(fleet, instance) ? { isMoving: true } : {}),
      ...(node === undefined ? {} : { node: node.name }),
      isGlobal: units.get(instance.name)?.isGlobal ?? false,
      // fleet lists the units of a dead node as running for up to 30 s.
      isStale: !isCurrent || (node !== undefined && node.state !== 'ready'),
    };
  });
  rows.sort((a, b) => compare(a.name, b.name) || compare(a.node ?? '', b.node ?? ''));
  // The state of an app says nothing about the cluster: its processes may crash, and the controller replaces them.
  const wanted = rows.filter(
    (row) =>
      !row.isStale &&
      row.unavailable === undefined &&
      units.get(row.name)?.desiredState === 'launched' &&
      !isAppUnit(row.name),
  );
  const found = {
    units: rows,
    ...findMissing(fleet, nodeOf),
    platform: seen && describePlatform(view, seen),
    isCurrent,
  };
  return {
    ...found,
    isInstalled: seen?.units.some(({ name }) => isDeisUnit(name)) ?? view.spec.installPlatform,
    trouble: describeTrouble(nodes, found, wanted),
    ...describeLosses(view, fleet, found.platform, wanted),
  };
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

function findMissing(
  fleet: FleetSeen,
  nodeOf: ReadonlyMap<string, NodeSnapshot>,
): Pick<Units, 'missingUnits' | 'missingRows'> {
  const rows = new Set(fleet.instances.map(({ name, machineId }) => `${name} ${machineId}`));
  const names = new Set(fleet.instances.map(({ name }) => name));
  const launched = fleet.units.filter(({ desiredState }) => desiredState === 'launched');
  const missingRows = launched
    .filter((unit) => unit.isGlobal && !unit.hasConflicts && names.has(unit.name))
    .flatMap((unit) =>
      fleet.machines
        .filter((machine) => fits(unit, machine) && !rows.has(`${unit.name} ${machine.id}`))
        .map(({ id: machineId }) => {
          const node = nodeOf.get(machineId)?.name;
          return { name: unit.name, machineId, ...(node === undefined ? {} : { node }) };
        }),
    );
  return { missingUnits: launched.map(({ name }) => name).filter((name) => !names.has(name)), missingRows };
}

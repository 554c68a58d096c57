import type { Journal } from '../../../core/model/cluster/journal';
import type { UnitInstance } from '../../../core/model/cluster/snapshot';
import { isRunning } from '../../../core/model/cluster/units';
import { onAnyNode } from '../../../core/ssh/nodes';
import type { Run } from '../../../core/ports/step';
import { clientsOf } from '../clients/clients';
import {
  BUILDER,
  isPlatformUnit,
  isRouter,
  plannedRouters,
  platformUnits,
  type PlatformUnit,
} from '../model/platformUnits';
import type { FleetMachine, Unit } from '../model/units';

export interface Fleet {
  readonly units: readonly Unit[];
  readonly rows: readonly UnitInstance[];
  readonly machines: readonly FleetMachine[];
}

/** The platform as fleet reports it. */
export interface PlatformState extends Fleet {
  readonly expected: readonly PlatformUnit[];
}

/** Whether this is the builder, and an earlier start found that it can't run. The platform is complete without it. */
export const isUnavailable = (run: Run, unit: string): boolean =>
  unit === BUILDER && run.journal.data.builderProblem !== undefined;

export async function readFleet(run: Run): Promise<Fleet> {
  const { fleet } = clientsOf(run);
  return await onAnyNode(run, async (node) => {
    const [units, rows, machines] = await Promise.all([
      fleet.listUnits(node, run.signal),
      fleet.listInstances(node, run.signal),
      fleet.listMachines(node, run.signal),
    ]);
    return { units, rows, machines };
  });
}

export async function readPlatform(run: Run): Promise<PlatformState> {
  const { units, rows, machines } = await readFleet(run);
  return {
    expected: platformUnits(routersOf(run.journal.data, units)),
    units: units.filter(({ name }) => isPlatformUnit(name)),
    rows: rows.filter(({ name }) => isPlatformUnit(name)),
    machines,
  };
}

/** The transient unit of `deisctl install`. While it is the last unit that was started, it may have left routers uninstalled. */
export const INSTALL_UNIT = 'deis-install-platform';

/** The number in the spec until the platform is installed, then the number set by `deisctl scale`. */
function routersOf({ spec, steps, job }: Readonly<Journal>, units: readonly Unit[]): number {
  const platform = units.filter(({ name }) => isPlatformUnit(name));
  const wasInstalled =
    job?.unit !== INSTALL_UNIT ||
    steps.some(({ id, state }) => id === 'install' && state === 'done') ||
    platform.some(({ desiredState }) => desiredState === 'launched');
  return wasInstalled
    ? plannedRouters(
        platform.map(({ name }) => name),
        spec.routerMeshSize,
      )
    : spec.routerMeshSize;
}

export const countRouters = (units: readonly PlatformUnit[]): number =>
  units.filter(({ name }) => isRouter(name)).length;

export const notInstalled = (state: PlatformState): PlatformUnit[] =>
  state.expected.filter(
    ({ name }) => !state.units.some((unit) => unit.name === name && unit.desiredState !== 'inactive'),
  );

export const notLaunched = (state: PlatformState): PlatformUnit[] =>
  state.expected.filter(
    ({ name }) => !state.units.some((unit) => unit.name === name && unit.desiredState === 'launched'),
  );

/** Routers that fleet can't schedule until a missing node is back, because each machine has one already. */
export function routersWithoutNode({ expected, units, rows, machines }: PlatformState): PlatformUnit[] {
  // A destroyed router has its row until it has stopped.
  const placed = rows.filter(({ name }) => isRouter(name) && units.some((unit) => unit.name === name));
  const isFull = machines.length > 0 && machines.every(({ id }) => placed.some(({ machineId }) => machineId === id));
  return isFull ? expected.filter(({ name }) => isRouter(name) && !placed.some((row) => row.name === name)) : [];
}

export interface MissingRow {
  readonly unit: string;
  /** Absent: the unit is on no machine. */
  readonly row?: UnitInstance;
  readonly machineId?: string;
}

/** The number of rows when everything runs: one per machine for a global unit, one for any other. */
export const expectedRows = (state: PlatformState, machines: number): number =>
  state.expected.reduce((sum, unit) => sum + (unit.isGlobal ? machines : 1), 0);

/** Every row that should be `active running` and is not, including missing rows of global units. */
export function notRunning(state: PlatformState, machineIds = state.machines.map(({ id }) => id)): MissingRow[] {
  return state.expected.flatMap((unit): MissingRow[] => {
    const rows = state.rows.filter(({ name }) => name === unit.name);
    if (!unit.isGlobal) {
      const row = rows.find(isRunning) ?? rows[0];
      return row !== undefined && isRunning(row) ? [] : [{ unit: unit.name, ...(row === undefined ? {} : { row }) }];
    }
    return machineIds.flatMap((machineId): MissingRow[] => {
      const row = rows.find((candidate) => candidate.machineId === machineId);
      return row !== undefined && isRunning(row)
        ? []
        : [{ unit: unit.name, machineId, ...(row === undefined ? {} : { row }) }];
    });
  });
}

/** The name of the node that is this fleet machine. */
export function nodeOfMachine(
  run: Run,
  state: Pick<Fleet, 'machines'>,
  machineId: string | undefined,
): string | undefined {
  const address = state.machines.find(({ id }) => id === machineId)?.primaryIp;
  return run.journal.data.nodes.find(({ privateAddress }) => privateAddress === address && address !== undefined)?.name;
}

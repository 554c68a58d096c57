import type { Process, ProcessId, ProcessState } from '../../../core/model/apps/processes';
import type { ObservedUnit, UnitInstance } from '../../../core/model/cluster/snapshot';
import { conditionOf } from '../../../core/model/cluster/units';

/** The controller names the unit of a process `myapp_v2.web.1.service`. Undefined for any other unit. */
export function parseProcessUnit(unitName: string): ProcessId | undefined {
  const [, app, release, type, number] = /^([a-z0-9-]+)_(v\d+)\.([\w-]+)\.(\d+)\.service$/.exec(unitName) ?? [];
  return app === undefined || release === undefined || type === undefined
    ? undefined
    : { app, release, type, number: Number(number) };
}

export const isAppUnit = (unitName: string): boolean => parseProcessUnit(unitName) !== undefined;

/** The processes of apps among fleet's units. `unscheduled` names the launched units that are on no node. */
export function findProcesses(
  units: readonly (UnitInstance & Partial<ObservedUnit>)[],
  unscheduled: readonly string[] = [],
): Process[] {
  const processOf = (unit: string, facts: Omit<Process, keyof ProcessId>): Process[] => {
    const id = parseProcessUnit(unit);
    return id === undefined ? [] : [{ ...id, unit, ...facts }];
  };
  return [
    ...units.flatMap((unit) => {
      const { name, node, machineId, isStale = false } = unit;
      return processOf(name, { state: stateOf(unit), isStale, machineId, ...(node !== undefined && { node }) });
    }),
    ...unscheduled.flatMap((name) => processOf(name, { state: 'pending', isStale: false })),
  ];
}

function stateOf(unit: UnitInstance): ProcessState {
  if (unit.active === 'deactivating') return 'stopping';
  const condition = conditionOf(unit);
  return condition === 'failed' ? 'failing' : condition;
}

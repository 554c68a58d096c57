import { parseProcessUnit, type App, type AppProcess, type ProcessUnit } from '../../core/model/apps';
import type { ClusterSnapshot } from '../../core/model/snapshot';
import { healthOf, type UnitHealth } from '../../core/model/units';
import { describeUnitState, STOPPING, type Instance } from './unitSummary';

/** A process as shown: from fleet, which knows its node, or from the controller if fleet does not run it. */
export interface ShownProcess extends ProcessUnit {
  readonly health: UnitHealth;
  /** `running`, `activating start-pre`. */
  readonly state: string;
  readonly unitName?: string;
  readonly node?: string;
  readonly machineId?: string;
}

/** The controller's states. Others, such as `created`, come before `up`. */
const HEALTHS: Readonly<Record<string, UnitHealth>> = {
  up: 'running',
  down: 'stopped',
  crashed: 'failed',
  error: 'failed',
};

type Units = Pick<ClusterSnapshot, 'units' | 'missingUnits'>;

export function processesOf(
  { units, missingUnits }: Units,
  app: string,
  known: readonly AppProcess[] = [],
): ShownProcess[] {
  const running = units.flatMap((unit) => fromInstance(unit, app) ?? []);
  const waiting = missingUnits.flatMap((unitName): ShownProcess[] => {
    const process = parseProcessUnit(unitName);
    return process?.app === app ? [{ ...process, unitName, health: 'missing', state: 'waiting for a node' }] : [];
  });
  const inFleet = [...running, ...waiting];
  const others = known
    .filter(({ state }) => state !== 'destroyed')
    .filter(({ type, number }) => !inFleet.some((process) => process.type === type && process.number === number))
    .map((process): ShownProcess => ({ ...process, app, health: HEALTHS[process.state] ?? 'starting' }));
  return [...inFleet, ...others].sort(
    (a, b) => compare(a.type, b.type) || a.number - b.number || compare(a.release, b.release),
  );
}

function fromInstance(unit: Instance, app: string): ShownProcess | undefined {
  const process = parseProcessUnit(unit.name);
  return process?.app !== app
    ? undefined
    : {
        ...process,
        unitName: unit.name,
        health: healthOf(unit),
        state: describeUnitState(unit),
        machineId: unit.machineId,
        ...(unit.node === undefined ? {} : { node: unit.node }),
      };
}

/** One for each process that there should be. One that is stopping has been replaced, or scaled away. */
export function healthsOf({ structure }: App, processes: readonly ShownProcess[], only?: string): UnitHealth[] {
  const types = new Set([...Object.keys(structure), ...processes.map(({ type }) => type)]);
  return [...types]
    .filter((type) => only === undefined || type === only)
    .flatMap((type) => {
      const healths = processes
        .filter((process) => process.type === type && process.state !== STOPPING)
        .map(({ health }) => health);
      const missing = Math.max(0, (structure[type] ?? 0) - healths.length);
      return [...healths, ...Array<UnitHealth>(missing).fill('missing')];
    });
}

/** The apps that the controller listed. When it does not answer, also those whose processes run. */
export function appsToShow(
  listed: readonly App[],
  isCurrent: boolean,
  { units }: Pick<Units, 'units'>,
): readonly App[] {
  if (isCurrent) return listed;
  const running = new Set(units.flatMap(({ name }) => parseProcessUnit(name)?.app ?? []));
  const others = [...running].filter((id) => !listed.some((app) => app.id === id));
  return [...listed, ...others.map((id) => ({ id, owner: '', structure: {} }))].sort((a, b) => compare(a.id, b.id));
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

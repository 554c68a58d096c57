import { isRouter } from '../../platforms/deis/model/platformUnits';
import { isRunning } from '../model/unitHealth';
import type { UnitInstance } from '../../platforms/deis/model/units';

/** A unit instance and the node it runs on. */
export interface Placed extends Pick<UnitInstance, 'name' | 'machineId'> {
  readonly isGlobal: boolean;
}

export interface Placement {
  /** Everything that ran before the power-off. */
  readonly before: readonly Placed[];
  /** Machines that are powered off. */
  readonly off: readonly string[];
  /** The names of all nodes, by machine id. */
  readonly names: ReadonlyMap<string, string>;
}

/** The single units that ran on the nodes that are off. Global units have instances elsewhere and don't move. */
export const lostUnits = ({ before, off }: Placement): Placed[] =>
  before.filter(({ isGlobal, machineId }) => !isGlobal && off.includes(machineId));

/** Running instances that have left the nodes that are off, by name with their new machine. */
export function findMoved(placement: Placement, now: readonly UnitInstance[]): Map<string, string> {
  const names = lostUnits(placement).map(({ name }) => name);
  return new Map(
    now
      .filter((row) => names.includes(row.name) && !placement.off.includes(row.machineId))
      .filter(isRunning)
      .map(({ name, machineId }) => [name, machineId]),
  );
}

/** Units that have not moved yet but can. A node has at most one router, so some routers may find no free node. */
export function findWaiting(placement: Placement, moved: readonly string[]): string[] {
  const waiting = lostUnits(placement)
    .map(({ name }) => name)
    .filter((name) => !moved.includes(name));
  const staying = [...placement.names.keys()].filter((id) => !placement.off.includes(id));
  const withRouter = placement.before.filter(({ name, machineId }) => isRouter(name) && staying.includes(machineId));
  const movedRouters = moved.filter(isRouter).length;
  const free = Math.max(0, staying.length - withRouter.length - movedRouters);
  const routers = waiting.filter(isRouter);
  return [...waiting.filter((name) => !isRouter(name)), ...routers.slice(0, free)];
}

/** What ran before and does not run now: global units on each machine, the others on any. */
export function findMissing({ before }: Pick<Placement, 'before'>, now: readonly UnitInstance[]): string[] {
  const running = now.filter(isRunning);
  return before
    .filter(
      ({ name, machineId, isGlobal }) =>
        !running.some((row) => row.name === name && (!isGlobal || row.machineId === machineId)),
    )
    .map(({ name }) => name);
}

import type { ClusterSnapshot } from '../model/cluster/snapshot';
import type { DrillUnit } from './drillUnit';

export interface Placement {
  /** Everything that ran before the power-off. */
  readonly before: readonly DrillUnit[];
  /** The nodes that are powered off. */
  readonly off: readonly string[];
  /** The other nodes that the platform knows. */
  readonly on: readonly string[];
}

export const placementOf = (
  { nodes, units }: Pick<ClusterSnapshot, 'nodes'> & { readonly units: readonly DrillUnit[] },
  off: readonly string[],
): Placement => ({
  before: units.filter(({ isRunning }) => isRunning),
  off,
  on: nodes.flatMap(({ name, machineId }) => (machineId === undefined || off.includes(name) ? [] : [name])),
});

/** The single units that ran on the nodes that are off. Global units have instances elsewhere and don't move. */
export const lostUnits = ({ before, off }: Placement): DrillUnit[] =>
  before.filter(({ isGlobal, node }) => !isGlobal && off.includes(node));

/** Running units that have left the nodes that are off, by name with their new node. */
export function findMoved(placement: Placement, now: readonly DrillUnit[]): Map<string, string> {
  const names = lostUnits(placement).map(({ name }) => name);
  const moved = now.filter(
    ({ name, node, isRunning }) => isRunning && names.includes(name) && !placement.off.includes(node),
  );
  return new Map(moved.map(({ name, node }) => [name, node]));
}

/** Units that have not moved yet but can. A node has at most one router, so some routers may find no free node. */
export function findWaiting(placement: Placement, moved: readonly string[]): string[] {
  const { before, on } = placement;
  const waiting = lostUnits(placement).filter(({ name }) => !moved.includes(name));
  const taken = before.filter((unit) => unit.isRouter && (on.includes(unit.node) || moved.includes(unit.name)));
  const routers = waiting.filter((unit) => unit.isRouter).slice(0, Math.max(0, on.length - taken.length));
  return [...waiting.filter((unit) => !unit.isRouter), ...routers].map(({ name }) => name);
}

/** What ran before and does not run now: global units on each node, the others on any. A process may return under another number. */
export function findMissing({ before }: Pick<Placement, 'before'>, now: readonly DrillUnit[]): string[] {
  const running = now.filter(({ isRunning }) => isRunning);
  const count = (units: readonly DrillUnit[], { kind, node, isGlobal }: DrillUnit): number =>
    units.filter((unit) => unit.kind === kind && (!isGlobal || unit.node === node)).length;
  return before
    .filter((unit) => unit.isGlobal || !running.some(({ name }) => name === unit.name))
    .filter((unit) => count(running, unit) < count(before, unit))
    .map(({ name }) => name);
}

/** Whether every web process of the app runs on the nodes that go off. */
export function losesApp({ before, off }: Placement, app: string | undefined): boolean {
  const processes = before.filter((unit) => unit.isWeb && unit.app === app);
  return processes.length > 0 && processes.every(({ node }) => off.includes(node));
}

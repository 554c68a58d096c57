import { parseProcessUnit, WEB_TYPES } from '../model/apps';
import { isRouter } from '../model/routers';
import type { ClusterSnapshot, ObservedUnit, UnitInstance } from '../model/snapshot';
import { isRunning } from '../model/unitHealth';

/** A part of the platform or a process of an app, on its node. */
export interface DrillUnit {
  /** Stays the same when it moves. */
  readonly name: string;
  readonly node: string;
  readonly isRunning: boolean;
  /** Every node has one, so it does not move. */
  readonly isGlobal: boolean;
  /** A router that moves, and only to a node without one. */
  readonly isRouter: boolean;
  /** The app whose process it is. */
  readonly app: string | undefined;
  /** The processes of one type of an app stand in for each other. */
  readonly kind: string;
  readonly isWeb: boolean;
}

/** Apps are known by the names of their units, so that a drill needs no login. */
export function toDrillUnit(
  cluster: Pick<ClusterSnapshot, 'software' | 'nodes'>,
  unit: UnitInstance & Partial<ObservedUnit>,
): DrillUnit {
  const { name, isGlobal = false } = unit;
  const process = parseProcessUnit(name);
  return {
    name,
    node: unit.node ?? cluster.nodes.find(({ machineId }) => machineId === unit.machineId)?.name ?? 'an unknown node',
    isRunning: isRunning(unit),
    isGlobal,
    isRouter: !isGlobal && isRouter(cluster, name),
    app: process?.app,
    kind: process === undefined ? name : `${process.app} ${process.type}`,
    isWeb: process !== undefined && WEB_TYPES.includes(process.type),
  };
}

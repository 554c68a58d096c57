import { WEB_TYPES } from '../model/cluster/apps';
import { notFound } from '../model/errors';
import { joinNames } from '../model/format';
import { isRouter } from '../model/cluster/router';
import type { ClusterSnapshot, ObservedUnit, UnitInstance } from '../model/cluster/snapshot';
import { isRunning } from '../model/cluster/units';
import { isPlaced, publicProcessName, type Process } from '../model/apps/processes';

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

/** The platform's units and the apps' processes that are on a node, sorted by name. */
export function toDrillUnits(
  cluster: Pick<ClusterSnapshot, 'software' | 'nodes'>,
  {
    units,
    processes = [],
  }: Pick<ClusterSnapshot, 'processes'> & { readonly units: readonly (UnitInstance & Partial<ObservedUnit>)[] },
): DrillUnit[] {
  const nodeOf = ({ node, machineId }: Pick<Process, 'node' | 'machineId'>): string =>
    node ?? cluster.nodes.find((each) => each.machineId === machineId)?.name ?? 'an unknown node';
  const ofPlatform = units
    .filter(({ name }) => !processes.some(({ unit }) => unit === name))
    .map((unit): DrillUnit => {
      const { name, isGlobal = false } = unit;
      return {
        name,
        node: nodeOf(unit),
        isRunning: isRunning(unit),
        isGlobal,
        isRouter: !isGlobal && isRouter(cluster, name),
        app: undefined,
        kind: name,
        isWeb: false,
      };
    });
  const ofApps = processes.filter(isPlaced).map((process): DrillUnit => ({
    name: publicProcessName(process),
    node: nodeOf(process),
    isRunning: process.state === 'running',
    isGlobal: false,
    isRouter: false,
    app: process.app,
    kind: `${process.app} ${process.type}`,
    isWeb: WEB_TYPES.includes(process.type),
  }));
  return [...ofPlatform, ...ofApps].sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)));
}

export interface DrillApp {
  readonly name: string;
  /** Processes that answer web requests. */
  readonly processes: number;
}

/** The apps with web processes. The one with the most comes first, because it should survive best. */
export function findApps(units: readonly DrillUnit[]): DrillApp[] {
  const processes = new Map<string, number>();
  for (const { app, isWeb } of units) {
    if (app !== undefined && isWeb) processes.set(app, (processes.get(app) ?? 0) + 1);
  }
  return [...processes]
    .sort(([a, many], [b, more]) => more - many || a.localeCompare(b))
    .map(([name, count]) => ({ name, processes: count }));
}

/** The app that the caller named, or the first. Undefined if none is deployed. @throws ClusterError notFound */
export function chooseApp(apps: readonly DrillApp[], wanted: string | undefined): DrillApp | undefined {
  if (wanted === undefined) return apps[0];
  const found = apps.find(({ name }) => name === wanted);
  if (found !== undefined) return found;
  const known =
    apps.length === 0 ? 'No app has one' : `These apps have one: ${joinNames(apps.map(({ name }) => name))}`;
  throw notFound(`The app "${wanted}" has no running web process. ${known}.`);
}

import { isAppUnit } from '../../../core/model/apps';
import { BUILDER } from '../model/platformUnits';
import type { NodeSnapshot, ObservedUnit, PlatformSnapshot } from '../../../core/model/snapshot';
import { healthOf, isRunning } from '../../../core/model/unitHealth';
import { isMoving } from './arrivals';
import { isRecovering, restartingSince } from './crashes';
import { describePlatform, type PlatformPlan } from './describePlatform';
import { isOutdated, type FleetSeen } from '../../../core/watch/observation';
import { fits } from './unitSeen';

export interface MissingRow {
  readonly name: string;
  readonly machineId: string;
  readonly node?: string;
}

export interface Units {
  readonly rows: readonly ObservedUnit[];
  /** Launched units without an instance. */
  readonly missingUnits: readonly string[];
  /** Global units without an instance on a machine where they should run. fleet does not report these. */
  readonly missingRows: readonly MissingRow[];
  /** Instances of launched units that have failed. */
  readonly failed: readonly ObservedUnit[];
  readonly starting: readonly ObservedUnit[];
  /** Instances of launched units that are stopped on their machine, as after `systemctl stop`. */
  readonly resting: readonly ObservedUnit[];
  readonly platform?: PlatformSnapshot;
  /** False if the rows are old. */
  readonly isCurrent: boolean;
}

const NO_UNITS: Units = {
  rows: [],
  missingUnits: [],
  missingRows: [],
  failed: [],
  starting: [],
  resting: [],
  isCurrent: false,
};

/** `isReliable` is false without quorum: fleet and etcd then report an old state as if it were current. */
export function describeUnits(
  fleet: FleetSeen | undefined,
  nodes: readonly NodeSnapshot[],
  { isReliable, cluster }: { readonly isReliable: boolean; readonly cluster: PlatformPlan },
): Units {
  if (fleet === undefined) {
    return NO_UNITS;
  }
  const nodeOf = new Map(
    nodes.flatMap((node) => (node.machineId === undefined ? [] : [[node.machineId, node] as const])),
  );
  const units = new Map(fleet.units.map((unit) => [unit.name, unit]));
  const isOld = !isReliable || isOutdated(fleet);
  const rows = fleet.instances.map((instance): ObservedUnit => {
    const node = nodeOf.get(instance.machineId);
    const since = restartingSince(fleet.crashes ?? {}, instance);
    const isHealthy = isRunning(instance) && since === undefined;
    const unavailable = instance.name === BUILDER && !isHealthy ? cluster.builderProblem : undefined;
    return {
      ...instance,
      ...(unavailable === undefined ? {} : { unavailable }),
      ...(since === undefined ? {} : { restartingSince: since }),
      ...(isRecovering(fleet.crashes ?? {}, instance) ? { isRecovering: true } : {}),
      ...(isMoving(fleet, instance) ? { isMoving: true } : {}),
      ...(node === undefined ? {} : { node: node.name }),
      isGlobal: units.get(instance.name)?.isGlobal ?? false,
      // fleet lists the units of a dead node as running for up to 30 s.
      isStale: isOld || (node !== undefined && node.state !== 'ready'),
    };
  });
  // The state of an app says nothing about the cluster: its processes may crash, and the controller replaces them.
  const wanted = rows.filter(
    (row) =>
      !row.isStale &&
      row.unavailable === undefined &&
      units.get(row.name)?.desiredState === 'launched' &&
      !isAppUnit(row.name),
  );
  const platform = describePlatform(cluster, fleet);
  return {
    rows: rows.sort((a, b) => compare(a.name, b.name) || compare(a.node ?? '', b.node ?? '')),
    ...findMissing(fleet, nodeOf),
    failed: wanted.filter((row) => healthOf(row) === 'failed'),
    starting: wanted.filter((row) => healthOf(row) === 'starting'),
    resting: wanted.filter((row) => healthOf(row) === 'stopped'),
    ...(platform === undefined ? {} : { platform }),
    isCurrent: !isOld,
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
        .map(({ id: machineId }): MissingRow => {
          const node = nodeOf.get(machineId)?.name;
          return { name: unit.name, machineId, ...(node === undefined ? {} : { node }) };
        }),
    );
  return { missingUnits: launched.map(({ name }) => name).filter((name) => !names.has(name)), missingRows };
}

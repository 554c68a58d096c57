import { hasWholeSwap } from '../../../core/model/cluster/cluster';
import type { NodeSnapshot, ObservedUnit, PlatformSnapshot } from '../../../core/model/cluster/snapshot';
import { conditionOf, healthOf, isDeisUnit, isRunning } from '../../../core/model/cluster/units';
import type { UnitView, Units } from '../../../core/ports/units';
import { defaultDomain } from '../../../core/ssh/readDomain';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { describeGuideSteps } from '../model/guideSteps';
import { BUILDER, isPlatformUnit, SWAP_UNIT } from '../model/platformUnits';
import { isMoving } from './arrivals';
import { isRecovering, restartingSince } from './crashes';
import { describePlatform, describePlatformTrouble } from './describePlatform';
import type { FleetSeen } from './fleetSeen';
import { fits } from './unitSeen';
import { describeAbsent, findAbsent } from './absences';
import { findProcesses, isAppUnit } from '../model/processUnits';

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
  const absent = findAbsent(fleet, view);
  const found = {
    units: rows,
    ...findMissing(fleet, nodeOf),
    platform: seen && describePlatform(view, seen),
    isCurrent,
  };
  const common = {
    ...found,
    processes: findProcesses(rows, found.missingUnits),
    isInstalled: seen?.units.some(({ name }) => isDeisUnit(name)) ?? view.spec.installPlatform,
    outsiders: new Map(absent.map(({ instanceId }) => [instanceId, 'fleet'])),
  };
  if (view.spec.stepByStep !== true) {
    const trouble = describeAbsent(absent) ?? describeTrouble(nodes, found, wanted);
    return { ...common, trouble, ...describeLosses(view, fleet, found.platform, wanted) };
  }
  // What is missing or still starting belongs to a step that the user has yet to finish.
  const failed = wanted.filter((row) => healthOf(row) === 'failed');
  const domain = view.domain ?? defaultDomain(view.journal ?? {}) ?? 'DOMAIN';
  return {
    ...common,
    guideSteps: seen === undefined ? [] : describeGuideSteps(view.spec, domain, seen),
    trouble: describeAbsent(absent) ?? describeTrouble(nodes, { missingUnits: [], missingRows: [], isCurrent }, failed),
    losses: describeLongAbsent(view, fleet),
    lostUnits: [],
  };
}

function describeLongAbsent(view: UnitView, fleet: FleetSeen): string[] {
  const loss = describeAbsent(
    findAbsent(fleet, view).filter(({ machineId = '' }) => fleet.absences?.[machineId]?.isLong),
  );
  return loss === undefined || !view.isCurrent ? [] : [loss];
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

/** What Repair Cluster would restore. `wanted`: the current instances of launched units. */
function describeLosses(
  view: UnitView,
  fleet: FleetSeen,
  platform: PlatformSnapshot | undefined,
  wanted: readonly ObservedUnit[],
): Pick<Units, 'losses' | 'lostUnits' | 'stoppedUnit'> {
  if (!view.isCurrent) return { losses: [], lostUnits: [] };
  const swap = fleet.units.find(({ name }) => name === SWAP_UNIT);
  const isSwapLost = hasSwapUnit(view.spec) && swap === undefined;
  const isSwapStopped = hasSwapUnit(view.spec) && swap !== undefined && swap.desiredState !== 'launched';
  const resting = wanted.filter(
    (row) => isPlatformUnit(row.name) && row.node !== undefined && healthOf(row) === 'stopped',
  );
  const losses = [
    ...describeLongAbsent(view, fleet),
    isSwapLost ? `${SWAP_UNIT} is missing from fleet` : isSwapStopped ? `${SWAP_UNIT} is stopped` : undefined,
    ...(hasSwapUnit(view.spec) ? findSwapLosses(view, wanted) : []),
    // A platform that is completely stopped was stopped on purpose.
    platform?.state === 'incomplete' ? describePlatformTrouble(platform) : undefined,
    ...resting.map(({ name, node = '' }) => `${name} is not running on ${node}`),
  ].filter((loss) => loss !== undefined);
  const isOnlyStopped = platform?.state === 'incomplete' && platform.missing.length === 0;
  const stopped = [...(isSwapStopped ? [SWAP_UNIT] : []), ...(isOnlyStopped ? platform.stopped : [])];
  const stoppedUnit = losses.length === 1 && stopped.length === 1 ? stopped[0] : undefined;
  return { losses, lostUnits: isSwapLost ? [SWAP_UNIT] : [], stoppedUnit };
}

function findSwapLosses({ spec, nodes }: UnitView, wanted: readonly ObservedUnit[]): string[] {
  const without: string[] = [];
  const idle: string[] = [];
  for (const row of wanted.filter(({ name }) => name === SWAP_UNIT)) {
    const condition = conditionOf(row);
    const node = nodes.find(({ name }) => name === row.node);
    if (node === undefined || condition === 'starting' || row.isMoving === true) continue;
    if (node.vitals !== undefined && !hasWholeSwap(spec, node.vitals.swapTotalMb)) without.push(node.name);
    else if (condition !== 'running') idle.push(node.name);
  }
  return [
    ...(without.length === 0 ? [] : [`${without.join(', ')} ${without.length === 1 ? 'has' : 'have'} no swap`]),
    ...(idle.length === 0 ? [] : [`${SWAP_UNIT} is not running on ${idle.join(', ')}`]),
  ];
}

/** The worst problem of the units, in one short sentence. `wanted`: the current instances of launched units. */
export function describeTrouble(
  nodes: readonly NodeSnapshot[],
  units: Pick<Units, 'missingUnits' | 'missingRows' | 'platform' | 'isCurrent'>,
  wanted: readonly ObservedUnit[],
): string | undefined {
  const { missingRows, platform } = units;
  const [failed = [], starting = [], resting = []] = ['failed', 'starting', 'stopped'].map((health) =>
    wanted.filter((row) => healthOf(row) === health),
  );
  // Processes of apps move by themselves when their node fails.
  const missingUnits = units.missingUnits.filter((name) => !isAppUnit(name));
  if (!units.isCurrent) {
    return 'fleet does not answer';
  }
  const [first] = failed;
  if (first !== undefined) {
    const what = first.restartingSince === undefined ? 'failed' : 'keeps crashing';
    return failed.length === 1 ? `${first.name} ${what}${placeOf(first)}` : `${failed.length} units failed`;
  }
  if (missingUnits.length > 0) {
    return missingUnits.length === 1
      ? `${missingUnits[0] ?? ''} is not scheduled on a node`
      : `${missingUnits.length} units are not scheduled on a node`;
  }
  const platformTrouble = platform === undefined ? undefined : describePlatformTrouble(platform);
  if (platformTrouble !== undefined) {
    return platformTrouble;
  }
  // Units on a node that is cut off are not reported separately.
  const working = nodes.filter(({ state, lacksQuorum }) => state === 'ready' && lacksQuorum !== true);
  const absent = missingRows.filter(({ node }) => working.some(({ name }) => name === node));
  if (absent.length > 0) {
    return absent.length === 1
      ? `${absent[0]?.name ?? ''} is missing on ${absent[0]?.node ?? ''}`
      : `${absent.length} instances of global units are missing`;
  }
  const [stopped] = resting;
  if (stopped !== undefined) {
    return resting.length === 1
      ? `${stopped.name} is not running${placeOf(stopped)}`
      : `${resting.length} units are not running`;
  }
  const [late] = starting;
  if (late === undefined) {
    return undefined;
  }
  if (starting.length > 1) {
    return `${starting.length} units are still starting`;
  }
  return isRunning(late) ? `${late.name} has just restarted${placeOf(late)}` : '1 unit is still starting';
}

const placeOf = ({ node }: { readonly node?: string }): string => (node === undefined ? '' : ` on ${node}`);

import { hasSwapUnit, hasWholeSwap, SWAP_UNIT } from '../../platforms/deis/bases/shared/swapUnit';
import { isPlatformUnit } from '../../platforms/deis/model/platformUnits';
import type { NodeSnapshot } from '../model/snapshot';
import { conditionOf } from '../model/unitHealth';
import { describePlatformTrouble } from '../../platforms/deis/watch/describePlatform';
import type { Units } from '../../platforms/deis/watch/describeUnits';
import type { Observation } from './observation';
import type { TrackedCluster } from './tracked';

/** What a finished cluster has lost and Repair Cluster restores, except the firewall. */
export interface Losses {
  /** Each begins with the name of a node or a unit. */
  readonly facts: readonly string[];
  /** Missing units in fleet that are not part of the platform. */
  readonly units: readonly string[];
  /** Full sentences, with what to do. Absent while an operation runs, which may be the repair. */
  readonly problem?: string;
}

const NOTHING: Losses = { facts: [], units: [] };

export function describeLosses(
  cluster: TrackedCluster,
  seen: Observation,
  { nodes, units }: { readonly nodes: readonly NodeSnapshot[]; readonly units: Units },
): Losses {
  if (cluster.activity !== undefined || cluster.steps.some(({ state }) => state !== 'done')) {
    return NOTHING;
  }
  const swap = units.isCurrent && hasSwapUnit(cluster.spec) ? findSwapLosses(cluster, seen, nodes, units) : NOTHING;
  const facts = [...findTagLosses(seen), ...swap.facts, ...findPlatformLosses(units)];
  return facts.length === 0 || cluster.isBusy === true
    ? { facts, units: swap.units }
    : { facts, units: swap.units, problem: `${facts.join('; ')}. Run Repair Cluster to restore what is missing.` };
}

/** Droplets without a firewall are reported by `describeFirewall` instead. */
function findTagLosses({ droplets, exposure }: Observation): string[] {
  const names = droplets
    .filter(({ hasTag, status }) => !hasTag && status !== 'gone')
    .map(({ name }) => name)
    .filter((name) => exposure?.bare.includes(name) !== true);
  return names.length === 0 ? [] : [`${names.join(', ')} ${has(names)} lost the cluster's tag`];
}

function findSwapLosses(
  { spec }: TrackedCluster,
  { fleet }: Observation,
  nodes: readonly NodeSnapshot[],
  { rows }: Units,
): Losses {
  const unit = fleet?.units.find(({ name }) => name === SWAP_UNIT);
  if (unit === undefined) {
    return { facts: [`${SWAP_UNIT} is missing from fleet`], units: [SWAP_UNIT] };
  }
  if (unit.desiredState !== 'launched') {
    return { facts: [`${SWAP_UNIT} is stopped`], units: [] };
  }
  const [without, idle]: [string[], string[]] = [[], []];
  for (const row of rows.filter(({ name, isStale }) => name === SWAP_UNIT && !isStale)) {
    const condition = conditionOf(row);
    const node = nodes.find(({ name }) => name === row.node);
    if (node === undefined || condition === 'starting' || row.isMoving === true) continue;
    if (node.vitals !== undefined && !hasWholeSwap(spec, node.vitals.swapTotalMb)) without.push(node.name);
    else if (condition !== 'running') idle.push(node.name);
  }
  return {
    facts: [
      ...(without.length === 0 ? [] : [`${without.join(', ')} ${has(without)} no swap`]),
      ...(idle.length === 0 ? [] : [`${SWAP_UNIT} is not running on ${idle.join(', ')}`]),
    ],
    units: [],
  };
}

/** A platform that is completely stopped was stopped on purpose. */
function findPlatformLosses({ platform, resting, isCurrent }: Units): string[] {
  if (!isCurrent) {
    return [];
  }
  const trouble = platform?.state === 'incomplete' ? describePlatformTrouble(platform) : undefined;
  const stopped = resting.filter(({ name, node }) => isPlatformUnit(name) && node !== undefined);
  return [
    ...(trouble === undefined ? [] : [trouble]),
    ...stopped.map(({ name, node = '' }) => `${name} is not running on ${node}`),
  ];
}

const has = (names: readonly string[]): string => (names.length === 1 ? 'has' : 'have');

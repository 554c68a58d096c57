import { hasWholeSwap } from '../../../core/model/cluster';
import type { ObservedUnit, PlatformSnapshot } from '../../../core/model/snapshot';
import { conditionOf, healthOf } from '../../../core/model/unitHealth';
import type { Units, UnitView } from '../../../core/ports/unitWatch';
import { hasSwapUnit } from '../bases/shared/swapUnit';
import { isPlatformUnit, SWAP_UNIT } from '../model/platformUnits';
import { describePlatformTrouble } from './describePlatform';
import type { FleetSeen } from './fleetSeen';

/** What Repair Cluster would restore. `wanted`: the current instances of launched units. */
export function describeLosses(
  view: UnitView,
  fleet: FleetSeen,
  platform: PlatformSnapshot | undefined,
  wanted: readonly ObservedUnit[],
): Pick<Units, 'losses' | 'lostUnits'> {
  if (!view.isCurrent) return { losses: [], lostUnits: [] };
  const swap = fleet.units.find(({ name }) => name === SWAP_UNIT);
  const isSwapLost = hasSwapUnit(view.spec) && swap === undefined;
  const isSwapStopped = hasSwapUnit(view.spec) && swap !== undefined && swap.desiredState !== 'launched';
  const resting = wanted.filter(
    (row) => isPlatformUnit(row.name) && row.node !== undefined && healthOf(row) === 'stopped',
  );
  const losses = [
    isSwapLost ? `${SWAP_UNIT} is missing from fleet` : isSwapStopped ? `${SWAP_UNIT} is stopped` : undefined,
    ...(hasSwapUnit(view.spec) ? findSwapLosses(view, wanted) : []),
    // A platform that is completely stopped was stopped on purpose.
    platform?.state === 'incomplete' ? describePlatformTrouble(platform) : undefined,
    ...resting.map(({ name, node = '' }) => `${name} is not running on ${node}`),
  ];
  return { losses: losses.filter((loss) => loss !== undefined), lostUnits: isSwapLost ? [SWAP_UNIT] : [] };
}

function findSwapLosses({ spec, nodes }: UnitView, wanted: readonly ObservedUnit[]): string[] {
  const [without, idle]: [string[], string[]] = [[], []];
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

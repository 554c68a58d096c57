import { isAppUnit } from '../../../core/model/apps';
import type { NodeSnapshot, ObservedUnit } from '../../../core/model/snapshot';
import { healthOf, isRunning } from '../../../core/model/unitHealth';
import { describePlatformTrouble } from './describePlatform';
import type { Units } from '../../../core/ports/unitWatch';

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

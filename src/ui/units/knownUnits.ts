import type { ClusterSnapshot } from '../../core/model/snapshot';
import { healthOf, type UnitHealth } from '../../core/model/units';
import { age } from '../words';
import type { UnitGroup } from '../rows/subsystems';
import { summarizeUnits, countRunning, summarizeBriefly } from '../rows/unitSummary';

type Seen = Pick<ClusterSnapshot, 'unitsSeenAt'>;

/** The states of the units. Without quorum, fleet reports no states, so these are the last known ones. */
export function knownHealths({ unitsSeenAt }: Seen, groups: readonly UnitGroup[]): UnitHealth[] {
  return groups.flatMap(({ instances, healths }) =>
    unitsSeenAt === undefined
      ? healths
      : [...instances.map((instance) => healthOf({ ...instance, isStale: false })), ...healths.slice(instances.length)],
  );
}

/** ` when last seen, 3 min ago`. Empty if the states are current. */
const whenSeen = ({ unitsSeenAt }: Seen, now = Date.now()): string =>
  unitsSeenAt === undefined ? '' : ` when last seen, ${age(now - unitsSeenAt)} ago`;

/** `41 of 41 running`, or `41 of 41 running when last seen, 3 min ago`. */
export const summarizeKnownUnits = (cluster: Seen, groups: readonly UnitGroup[]): string =>
  `${summarizeUnits(knownHealths(cluster, groups))}${whenSeen(cluster)}`;

/** The same for a row, which has less room than its tooltip. */
export const describeKnownUnits = (cluster: Seen, groups: readonly UnitGroup[]): string =>
  cluster.unitsSeenAt === undefined
    ? summarizeBriefly(knownHealths(cluster, groups))
    : `last known ${countRunning(knownHealths(cluster, groups))}`;

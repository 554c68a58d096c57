import type { NodeSnapshot } from '../../../core/model/cluster/snapshot';
import type { UnitReading, UnitView } from '../../../core/ports/units';
import type { FleetSeen } from './fleetSeen';

/** After a boot or a loss of quorum, a node needs some seconds to register with fleet again. */
const REGISTRATION_MS = 30_000;

const isListed = ({ machines }: Pick<FleetSeen, 'machines'>, machineId: string | undefined): boolean =>
  machines.some(({ id }) => id === machineId);

/** Records for how long a node has been answering without being one of fleet's machines. */
export function noteAbsence(reading: UnitReading<FleetSeen>): void {
  const { before } = reading;
  const { machineId } = reading.node;
  if (before === undefined || machineId === undefined || isListed(before, machineId)) return;
  reading.update((seen = before, { on }) => {
    const since = seen.absences?.[machineId]?.since ?? on;
    return { ...seen, absences: { ...seen.absences, [machineId]: { since, isLong: on - since >= REGISTRATION_MS } } };
  });
}

/** Forgets the nodes that have registered again, and the unreachable ones, which may be rebooting. */
export const keepAbsences = (
  before: FleetSeen | undefined,
  machines: FleetSeen['machines'],
  away: readonly string[],
): NonNullable<FleetSeen['absences']> =>
  Object.fromEntries(
    Object.entries(before?.absences ?? {}).filter(([id]) => !isListed({ machines }, id) && !away.includes(id)),
  );

/** The nodes that have left fleet although their etcd member works. They run no units. */
export const findAbsent = (fleet: FleetSeen, { nodes, isCurrent, activity }: UnitView): NodeSnapshot[] =>
  isCurrent && activity === undefined
    ? nodes.filter((node) => ['leader', 'follower'].includes(node.vote) && !isListed(fleet, node.machineId))
    : [];

export const describeAbsent = (nodes: readonly NodeSnapshot[]): string | undefined =>
  nodes.length === 0
    ? undefined
    : `${nodes.map(({ name }) => name).join(', ')} ${nodes.length === 1 ? 'is' : 'are'} not in fleet`;

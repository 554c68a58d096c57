import type { RedisSnapshot } from '../../../core/model/data/redis';
import type { RedisStatus } from '../../../protocol/redis';

interface Node {
  readonly name: string;
  readonly privateAddress?: string | undefined;
  readonly state?: string;
}

const countCopies = (all: readonly RedisStatus[]): number => all.reduce((sum, { copies }) => sum + copies.length, 0);

/** Takes what several nodes say. After a split, the side with more copies takes the writes. Undefined: no app has ever had a Redis. */
export function describeRedis(
  reports: readonly (readonly RedisStatus[] | undefined)[],
  nodes: readonly Node[],
  isCurrent = true,
): RedisSnapshot[] | undefined {
  const [seen] = reports.filter((each) => each !== undefined).sort((a, b) => countCopies(b) - countCopies(a));
  const nodeAt = (address: string) => nodes.find(({ privateAddress }) => privateAddress === address);
  const nameOf = (address: string): string => nodeAt(address)?.name ?? address;
  // The provider knows of a power-off before the other nodes notice it.
  const isOn = (address: string): boolean => !['off', 'gone'].includes(nodeAt(address)?.state ?? '');
  return seen
    ?.map(({ primary, members, copies, usedBytes, ...rest }) => ({
      ...rest,
      ...(primary !== undefined && isOn(primary) && { primary: nameOf(primary) }),
      ...(usedBytes !== undefined && { usedBytes }),
      members: members.map(nameOf).sort(),
      copies: copies.filter(isOn).map(nameOf).sort(),
      isCurrent,
    }))
    .sort((a, b) => (a.app < b.app ? -1 : 1));
}

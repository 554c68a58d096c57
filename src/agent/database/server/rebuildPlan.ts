/** When and how a standby that can't catch up gets a new copy. Each standby applies these rules to the reports of all. */
import { failureTolerance } from '../../../core/model/quorum';
import type { CopyReport, PrimaryReport } from '../../cluster/databaseServerRecord';
import { MB } from '../../limits/budget';
import { MINUTE } from '../../system/timing';
import { ROOM } from '../../limits/databaseRoom';

/** PostgreSQL's own databases and the log that comes with a copy. */
const OVERHEAD = 256 * MB;

const copyBytes = ({ sizes }: PrimaryReport): number =>
  Object.values(sizes).reduce((sum, each) => sum + each, OVERHEAD);

/** The free disk that a standby needs to take a new copy, and to run afterwards. */
export const roomForCopy = (primary: PrimaryReport): number => copyBytes(primary) + ROOM.standby;

/**
 * How long a standby may be without progress. While the primary has the log that it needs, the cause may be the network, and a rebuild
 * would only cost a good copy. An older agent does not tell its `oldestLog`.
 */
export const patienceMs = (position: number | undefined, { oldestLog = Infinity }: CopyReport): number =>
  position !== undefined && position < oldestLog ? MINUTE : 5 * MINUTE;

interface Stalled {
  readonly name: string;
  /** The end of its log. Undefined: PostgreSQL does not run. */
  readonly position: number | undefined;
  readonly freeBytes: number;
  readonly dataBytes: number;
}

/** One standby is rebuilt at a time. The one that is furthest behind goes first, so the newest copies stay longest. */
export function planRebuild(
  own: Stalled,
  others: readonly CopyReport[],
  primary: PrimaryReport,
  nodes: number,
): 'waiting' | 'noRoom' | 'replace' | 'moveAside' {
  const isAhead = ({ name = '', rebuild }: CopyReport): boolean => {
    const lead = (own.position ?? 0) - (rebuild?.position ?? 0);
    return rebuild?.stage === 'copying' || (rebuild?.stage === 'waiting' && (lead === 0 ? name < own.name : lead > 0));
  };
  if (others.some(isAhead)) return 'waiting';
  if (own.freeBytes + own.dataBytes < roomForCopy(primary)) return 'noRoom';
  const current = others.filter(({ name = '' }) => primary.standbys.includes(name)).length;
  if (current >= Math.max(1, failureTolerance(nodes))) return 'replace';
  if (own.freeBytes >= copyBytes(primary) + ROOM.reserve) return 'moveAside';
  // Writes wait for a standby, so one must go first even on small disks. Another one has all that it has.
  const isHeldElsewhere = others.some(({ rebuild }) => (rebuild?.position ?? -1) >= (own.position ?? Infinity));
  return current > 0 || isHeldElsewhere ? 'replace' : 'noRoom';
}

/** The limits of PostgreSQL that follow this node's free disk. */
import { MB } from '../../limits/budget';
import { ROOM } from '../../limits/databaseRoom';

/** In bytes: the log that is kept for standbys, and the temporary files of one session. */
export interface DiskLimits {
  readonly log: number;
  readonly temporary: number;
}

export const MIN_LIMIT = 512 * MB;

interface Disk {
  readonly freeBytes: number;
  readonly logBytes: number;
  /** The log is kept only for nodes that are down, and may never return. */
  readonly isKeptForAbsent: boolean;
}

/**
 * The log that is there counts as room, so its own growth does not lower its limit. Each change makes Patroni reload, so a limit stays
 * while it is roughly right. That means more exactly as the room runs out.
 */
export function planDiskLimits({ freeBytes, logBytes, isKeptForAbsent }: Disk, before?: DiskLimits): DiskLimits {
  const spare = freeBytes - ROOM.reserve;
  const settle = (bytes: number, old = -Infinity): number => {
    const wanted = Math.max(MIN_LIMIT, Math.floor(bytes / MB) * MB);
    return Math.abs(wanted - old) < Math.max(128 * MB, spare / 8) ? old : wanted;
  };
  return {
    log: settle((spare + logBytes) / (isKeptForAbsent ? 2 : 1), before?.log),
    // The other half is for the index or the table that a sort makes.
    temporary: settle(spare / 2, before?.temporary),
  };
}

export const diskParameters = ({ log, temporary }: DiskLimits) => ({
  max_slot_wal_keep_size: `${log / MB}MB`,
  // PostgreSQL refuses 2 TB and more.
  temp_file_limit: `${Math.min(temporary / MB, 2 ** 20)}MB`,
});

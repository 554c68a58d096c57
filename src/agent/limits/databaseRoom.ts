/** The disk space that databases need. */
import { MB } from './budget';

/**
 * Thresholds of free disk space. They leave Swarm the 250 MB that it needs, and PostgreSQL room to log the deletion of rows. The log for
 * standbys, temporary files and a second copy stay out of the `reserve`, so that they never make the databases read-only.
 */
export const ROOM = {
  warning: 4096 * MB,
  reserve: 2048 * MB,
  readOnly: 1280 * MB,
  closed: 768 * MB,
  standby: 512 * MB,
} as const;

/** Below this, the node would warn about its disk, and might blame an app for it. */
export const MIN_FREE_BYTES = ROOM.warning + 512 * MB;
/** An empty server and its log. */
const SERVER_BYTES = 256 * MB;

/** For the restore test of so much data. A restore needs about 3 GB less. */
export const roomForTest = (bytes: number): number => bytes + SERVER_BYTES + MIN_FREE_BYTES;

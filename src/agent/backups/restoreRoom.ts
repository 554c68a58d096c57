/** A restore and its test each need room for a second copy of the database. */
import { KEPT_ID } from '../../core/model/restore';
import { databaseNameOf } from '../../protocol/database/apps';
import type { Agent } from '../apps/agent';
import { commonRoom, ROOM } from '../database/server/sizing';
import { readCopies, readDatabaseStatus } from '../database/server/status';
import { MB } from '../limits/budget';

/** Below this, the node would warn about its disk, and might blame an app for it. */
export const MIN_FREE_BYTES = ROOM.warning + 512 * MB;
/** An empty server and its log. */
const SERVER_BYTES = 256 * MB;
/** The owner needs time to get larger disks. */
const GROWTH = 1.25;

/** A restore needs about 3 GB less. */
export const roomForTest = (bytes: number): number => bytes + SERVER_BYTES + MIN_FREE_BYTES;

/** The databases whose restore test will soon not fit. Undefined while no primary reports their sizes. */
export function findOutgrowing(agent: Agent): string[] | undefined {
  const { primary, sizes = {} } = readDatabaseStatus(agent) ?? {};
  if (primary === undefined) return undefined;
  // A restore offers to delete the data that earlier ones have kept.
  const keptBytes = Object.entries(sizes).reduce((sum, [name, bytes]) => sum + (KEPT_ID.test(name) ? bytes : 0), 0);
  const room = commonRoom(readCopies(agent).flatMap(({ freeBytes }) => freeBytes ?? [])) + keptBytes;
  return (agent.view.known.state.backups?.databases ?? [])
    .map(({ app }) => app)
    .filter((app) => roomForTest((sizes[databaseNameOf(app)] ?? 0) * GROWTH) > room);
}

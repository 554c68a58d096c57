/** A restore and its test each need room for a second copy of the database. */
import { KEPT_ID } from '../../core/model/data/restore';
import { databaseNameOf } from '../../protocol/database/apps';
import type { Agent } from '../apps/agent';
import { commonRoom } from '../database/server/sizing';
import { readCopies, readDatabaseStatus } from '../database/server/status';
import { roomForTest } from '../limits/databaseRoom';

/** The owner needs time to get larger disks. */
const GROWTH = 1.25;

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

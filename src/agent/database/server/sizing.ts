/** How much memory and disk the server may use. */
import { totalmem } from 'node:os';
import { quorumSize } from '../../../core/model/quorum';
import { DATABASE_MEMORY } from '../../../protocol/database/server';
import { SPARE_CONNECTIONS } from '../../apps/variables/spareLogin';
import { databaseNodeMb, MB, readNodeKind } from '../../limits/budget';
import { ROOM } from '../../limits/databaseRoom';

/** Connections reserved for Patroni, the agent and backups, which usually have at most `OWN_CONNECTIONS` open. */
const RESERVED_CONNECTIONS = 10;
const OWN_CONNECTIONS = 4;

const allConnections = (nodeMb: number): number => (nodeMb / DATABASE_MEMORY.nodeMb) * DATABASE_MEMORY.connections;
export const appConnections = (nodeMb: number): number => allConnections(nodeMb) - RESERVED_CONNECTIONS;

/** The limit is the same on all nodes, because a standby can't follow a primary that allows more connections. */
export const MAX_CONNECTIONS = allConnections(DATABASE_MEMORY.largestNodeMb);

/** A node that was shrunk too far outside the extension still gets the smallest settings. */
export const readNodeMb = (): number =>
  Math.max(DATABASE_MEMORY.nodeMb, databaseNodeMb({ kind: readNodeKind(), memory: totalmem() }));

/**
 * These parameters are set on each node, so they follow a resize. Since `max_connections` is the same everywhere, a small node limits
 * the connections of apps to what its memory allows by reserving the rest for the superuser.
 */
export const memoryParameters = (nodeMb: number) => ({
  superuser_reserved_connections: MAX_CONNECTIONS - appConnections(nodeMb) - OWN_CONNECTIONS - SPARE_CONNECTIONS,
  reserved_connections: SPARE_CONNECTIONS,
  shared_buffers: `${nodeMb / 32}MB`,
  effective_cache_size: `${nodeMb / 8}MB`,
});

/** A restriction is lifted only this far above its threshold, so that it does not switch on and off. */
const MARGIN = 128 * MB;

export const isBelow = (freeBytes: number, limit: number, wasBelow: boolean): boolean =>
  freeBytes < limit + (wasBelow ? MARGIN : 0);

/** What apps may do. An app can override `readOnly` in its session, so `closed` refuses its connections. */
export type Access = 'open' | 'readOnly' | 'closed';

export function chooseAccess(freeBytes: number, before: Access): Access {
  if (isBelow(freeBytes, ROOM.closed, before === 'closed')) return 'closed';
  return isBelow(freeBytes, ROOM.readOnly, before !== 'open') ? 'readOnly' : 'open';
}

/** The free bytes that most nodes have. One full disk must not end the writes of all. */
export const commonRoom = (freeBytes: readonly number[]): number =>
  freeBytes.toSorted((a, b) => b - a)[quorumSize(freeBytes.length) - 1] ?? Infinity;

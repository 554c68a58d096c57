/** How much memory and disk the server may use. */
import { quorumSize } from '../../../core/model/quorum';
import { DATABASE_MEMORY } from '../../databaseProtocol';

const MB = 2 ** 20;
/** For Patroni, the agent and backups. */
export const RESERVED_CONNECTIONS = 10;

export const allConnections = ({ nodeMb }: { readonly nodeMb: number }): number =>
  Math.floor(nodeMb / DATABASE_MEMORY.nodeMb) * DATABASE_MEMORY.connections;

export const appConnections = (server: { readonly nodeMb: number }): number =>
  allConnections(server) - RESERVED_CONNECTIONS;

/** In free bytes. Swarm works down to 250 MB, and deleting rows needs room for its log. */
export const ROOM = { warning: 4096 * MB, readOnly: 1280 * MB, closed: 768 * MB, standby: 512 * MB } as const;
/** A limit is lifted only with this much more, so that it does not come and go. */
const MARGIN = 128 * MB;

export const isBelow = (freeBytes: number, limit: number, wasBelow: boolean): boolean =>
  freeBytes < limit + (wasBelow ? MARGIN : 0);

/** What apps may do. An app can override `readOnly`, so `closed` keeps it out. */
export type Access = 'open' | 'readOnly' | 'closed';

export function chooseAccess(freeBytes: number, before: Access): Access {
  if (isBelow(freeBytes, ROOM.closed, before === 'closed')) return 'closed';
  return isBelow(freeBytes, ROOM.readOnly, before !== 'open') ? 'readOnly' : 'open';
}

/** The free bytes that most nodes have. One full disk must not end the writes of all. */
export const commonRoom = (freeBytes: readonly number[]): number =>
  freeBytes.toSorted((a, b) => b - a)[quorumSize(freeBytes.length) - 1] ?? Infinity;

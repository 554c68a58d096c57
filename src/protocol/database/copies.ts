/** The rule for planned operations, which the extension and the agent both apply. */
import { describeCatchingUp } from '../../core/model/data/database';
import { quorumSize } from '../../core/model/quorum';
import type { DatabaseStatus } from './server';

/** Why the database can't do without the node at `address`, as a clause. `isLeaving`: the node will not return. */
export function findCopyShortage(
  database: DatabaseStatus | undefined,
  address: string,
  isLeaving: boolean,
): string | undefined {
  if (database?.isSetUp !== true) return undefined;
  const { primary, members, copies, catchingUp = [] } = database;
  if (primary === undefined) return 'the database has no primary, so any node may have its newest data';
  if (!copies.includes(address)) return undefined;
  const needed = Math.max(2, quorumSize(members.length - (isLeaving ? 1 : 0)));
  const left = copies.length - 1;
  if (left >= needed) return undefined;
  return `the database needs ${needed} current copies on other nodes, and has ${left}${describeCatchingUp(catchingUp)}`;
}

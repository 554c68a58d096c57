import * as v from 'valibot';
import { databaseNameOf, ungroup } from '../../../protocol/database/apps';
import { NodeStatus } from '../../../protocol';
import type { DatabaseSnapshot } from '../../../core/model/data/database';

/** What one node says about the database. */
export const DatabaseSeen = v.pick(NodeStatus, ['address', 'database', 'appDatabases', 'backups']);
export type DatabaseSeen = v.InferOutput<typeof DatabaseSeen>;

interface Node {
  readonly name: string;
  readonly privateAddress?: string | undefined;
  readonly state?: string;
}

/** After a split, the side with more copies takes the writes. The primary's own report is the most recent one. */
const weightOf = ({ address, database }: DatabaseSeen): number =>
  database === undefined ? -1 : 2 * database.copies.length + Number(database.primary === address);

/** Undefined: the nodes don't run PostgreSQL. */
export function describeDatabase(
  reports: readonly DatabaseSeen[],
  nodes: readonly Node[],
  isCurrent = true,
): DatabaseSnapshot | undefined {
  const [seen] = reports.toSorted((a, b) => weightOf(b) - weightOf(a));
  if (seen?.database === undefined) return undefined;
  const { database, appDatabases = [], backups } = seen;
  const { isSetUp, connections, isReadOnly, warnings } = database;
  // The provider knows of a power-off before the other nodes notice it.
  const nameIfOn = (address: string): string[] => {
    const node = nodes.find(({ privateAddress }) => privateAddress === address);
    return node?.state === 'off' || node?.state === 'gone' ? [] : [node?.name ?? address];
  };
  const copies = database.copies.flatMap(nameIfOn).sort();
  const catchingUp = (database.catchingUp ?? []).flatMap(nameIfOn).sort();
  const [primary] = database.primary === undefined ? [] : nameIfOn(database.primary);
  return {
    isCurrent,
    isSetUp,
    ...(primary !== undefined && { primary }),
    copies,
    ...(catchingUp.length > 0 && { catchingUp }),
    wantedCopies: Math.max(database.members.length, new Set(nodes.map(({ name }) => name)).size),
    mayFail: primary === undefined ? 0 : Math.max(0, database.mayFail - (database.copies.length - copies.length)),
    connections,
    isReadOnly,
    warnings,
    ...(backups !== undefined && { backups }),
    databases: ungroup(appDatabases).map((each) => {
      const name = databaseNameOf(each.app);
      const sizeBytes = database.sizes[name];
      const isEmpty = database.withoutTables?.includes(name) === true;
      return { ...each, ...(sizeBytes !== undefined && { sizeBytes }), ...(isEmpty && { isEmpty }) };
    }),
  };
}

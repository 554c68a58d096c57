/**
 * Notes when an app first connects to its database. PostgreSQL counts the sessions of a database, however short, but not whose they were.
 * So the record of a new database counts ours as `ownSessions`, and loses that field for good as soon as the two numbers differ. Any
 * doubt, such as the new counters after a failover, therefore counts as a connection.
 */
import * as v from 'valibot';
import { databaseNameOf } from '../../../protocol/database/apps';
import type { Agent } from '../../apps/agent';
import { urlsOf } from '../../cluster/databaseLinks';
import { updateDatabase } from '../../cluster/databaseRecord';
import { databaseIdOf } from '../../../core/model/data/databaseNames';
import { pollRows } from '../pollRows';
import { reportIfUnexpected } from '../../system/unexpected';

/** The script that creates a database connects to it once. */
export const SESSIONS_OF_CREATION = 1;

/** The ids of the databases that are being dumped. */
const visited = new Set<string>();

/** Runs `work`, which connects to the database once. */
export async function asOwnSession(id: string, work: () => Promise<void>): Promise<void> {
  visited.add(id);
  try {
    await work();
  } finally {
    await updateDatabase(id, (record) =>
      record.ownSessions === undefined ? record : { ...record, ownSessions: record.ownSessions + 1 },
    ).catch(reportIfUnexpected);
    visited.delete(id);
  }
}

const Counted = v.object({ name: v.string(), sessions: v.number() });
const readSessions = () => pollRows(Counted, 'SELECT datname AS name, sessions FROM pg_stat_database WHERE datid > 0');

/** The loop of the primary's agent. */
export async function noteFirstConnections({ database, view }: Agent, read = readSessions): Promise<void> {
  if (database.primary === undefined) return;
  const { apps, databases = [] } = view.known.state;
  const attached = apps.flatMap((app) => [...urlsOf(app).keys()].map((name) => databaseIdOf(app.name, name)));
  const unused = databases.filter(({ app, ownSessions }) => ownSessions !== undefined && attached.includes(app));
  if (unused.length === 0) return;
  const counted = await read();
  for (const { app: id, ownSessions } of unused) {
    const sessions = counted.find(({ name }) => name === databaseNameOf(id))?.sessions;
    if (sessions === ownSessions || visited.has(id)) continue;
    await updateDatabase(id, (record) =>
      record.ownSessions === sessions ? record : { ...record, ownSessions: undefined },
    );
  }
}

/** A restore must not fill the disks so far that the apps can't write. */
import { formatSize, joinNames } from '../../../core/model/format';
import { describeKept, type KeptData, type Shortage } from '../../../core/model/data/restore';
import { databaseNameOf } from '../../../protocol/database/apps';
import type { Agent } from '../../apps/agent';
import { AgentError } from '../../errors';
import { SECOND, sleep } from '../../system/timing';
import { commonRoom } from '../../database/server/sizing';
import { ROOM } from '../../limits/databaseRoom';
import { readCopies } from '../../database/server/status';
import { listKept, sinceLastDrop } from './keptData';

/** The reports of the nodes are some seconds old. */
const MIN_FREE_BYTES = ROOM.readOnly + 2 ** 28;
/** How long the standbys may take to drop a database too, and to report their room. */
const DROP_MS = 20 * SECOND;
const NO_ROOM =
  "The nodes' disks have no room for both the restored data and the current data, so the app's data was not changed.";

/** Deleting kept data would make room, but only the user may decide that. */
export class KeptDataInTheWay extends AgentError {
  constructor(readonly shortage: Shortage) {
    const named = shortage.kept.map((kept) => `${kept.id} (${describeKept(kept, Date.now())})`);
    super(
      'diskFull',
      `${NO_ROOM} At least ${formatSize(shortage.lackingBytes)} more are needed. Earlier restores have kept ${joinNames(named)}. Pass the ids that may be deleted as "deleteKept", or drop those databases in Open psql.`,
    );
  }
}

/** PostgreSQL may store a dump's data in less space, so only a clear lack of room counts. */
const lackingBytes = (agent: Agent, dumpBytes = 0): number =>
  Math.ceil(MIN_FREE_BYTES + dumpBytes / 3 - commonRoom(readCopies(agent).flatMap(({ freeBytes }) => freeBytes ?? [])));

async function explain({ view }: Agent, lacking: number): Promise<AgentError> {
  const apps = new Map(view.known.state.databases?.map(({ app }) => [databaseNameOf(app), app]));
  const kept = (await listKept()).map(({ owner, ...each }): KeptData => ({ ...each, app: apps.get(owner) ?? owner }));
  return kept.reduce((sum, { bytes }) => sum + bytes, 0) >= lacking
    ? new KeptDataInTheWay({ lackingBytes: lacking, kept })
    : new AgentError('diskFull', `${NO_ROOM} Free some space first.`);
}

/** Stops `work` when the disks get too full. Its signal is also aborted when it has ended. */
export async function whileDisksHaveRoom<T>(
  agent: Agent,
  { bytes, signal }: { readonly bytes: number; readonly signal: AbortSignal },
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const lacking = (): number => lackingBytes(agent, bytes);
  while (lacking() > 0 && sinceLastDrop() < DROP_MS) await sleep(SECOND, signal);
  if (lacking() > 0) throw await explain(agent, lacking());

  const ended = new AbortController();
  let lacked = 0;
  const check = (): void => {
    if (signal.aborted) ended.abort(signal.reason);
    if (ended.signal.aborted) return;
    lacked = lackingBytes(agent);
    if (lacked > 0) ended.abort(new AgentError('diskFull', NO_ROOM));
  };
  signal.addEventListener('abort', check);
  const timer = setInterval(check, SECOND);
  try {
    check();
    return await work(ended.signal);
  } catch (error) {
    throw lacked > 0 ? await explain(agent, lacked) : error;
  } finally {
    clearInterval(timer);
    ended.abort();
  }
}

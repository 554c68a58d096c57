/** Restores a backup into a scratch server, with the code and the rights of a real restore, and counts its rows. */
import type { Backup, RestoreTest } from '../../core/model/data/backups';
import { formatSize } from '../../core/model/format';
import { databaseNameOf } from '../../protocol/database/apps';
import { DATABASE_FOLDER } from '../../protocol/database/server';
import { newId } from '../cluster/recordStore';
import { AgentError, hasCode, messageOf } from '../errors';
import { readDisk } from '../system/files';
import { SECOND, HOUR } from '../system/timing';
import { countRows } from '../database/dumps/countRows';
import { loadDump } from '../database/dumps/load';
import { MIN_FREE_BYTES, roomForTest } from '../limits/databaseRoom';
import { removeScratchServer, startScratchServer } from './scratchServer';
import { readOriginal, type Original } from './original';

const LONGEST_HOURS = 12;
/** The results are in a record that every node reads all the time. */
const KEPT = { missing: 5, characters: 300 } as const;

type ReadDump = (signal: AbortSignal) => AsyncIterable<Buffer>;
type Outcome = Omit<RestoreTest, 'testedAt' | 'backup'>;

const shorten = (text: string, most: number): string => (text.length > most ? `${text.slice(0, most)}…` : text);

async function loadAndCount(name: string, original: Original, read: ReadDump, signal: AbortSignal): Promise<Outcome> {
  const login = { name, password: newId() };
  const database = 'deis_restore_test';
  const sockets = await startScratchServer(original, login, signal).catch((error: unknown) => {
    throw new AgentError('failed', `The scratch server did not start. ${messageOf(error)}`);
  });
  const { missing, dumpedRows } = await loadDump({ database, login, sockets }, read(signal), signal);
  const counted = await countRows({ database, sockets, signal });
  for (const [table, rows] of dumpedRows)
    if (counted.get(table) !== rows)
      throw new AgentError('failed', `It has ${rows} rows of ${table}, but ${counted.get(table) ?? 0} came back.`);
  const totals = { tables: counted.size, rows: [...counted.values()].reduce((sum, rows) => sum + rows, 0) };
  if (missing.length === 0) return { outcome: 'passed', ...totals };
  const named = missing.slice(0, KEPT.missing).map((each) => shorten(each, KEPT.characters));
  const more = missing.length > named.length ? [`${missing.length - named.length} more are missing.`] : [];
  return { outcome: 'incomplete', ...totals, detail: [...named, ...more].join(' ') };
}

const noRoom = (cause: string): AgentError =>
  new AgentError('diskFull', `${cause} Free some space, or use larger disks.`);

async function withinLimits<T>(bytes: number, signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>) {
  const needed = roomForTest(bytes);
  const { freeBytes } = await readDisk(DATABASE_FOLDER);
  if (freeBytes < needed)
    throw noRoom(`The test needs ${formatSize(needed)} of free disk, and the node has ${formatSize(freeBytes)}.`);

  const ended = new AbortController();
  const cancel = (): void => ended.abort(signal.reason);
  const checkDisk = async (): Promise<void> => {
    if ((await readDisk(DATABASE_FOLDER)).freeBytes < MIN_FREE_BYTES)
      throw noRoom(`The test was stopped with ${formatSize(MIN_FREE_BYTES)} of the node's disk left.`);
  };
  signal.throwIfAborted();
  signal.addEventListener('abort', cancel);
  const late = new AgentError('failed', `The restore did not finish within ${LONGEST_HOURS} hours.`);
  const timers = [
    setInterval(() => void checkDisk().catch((error: unknown) => ended.abort(error)), SECOND / 2),
    setTimeout(() => ended.abort(late), LONGEST_HOURS * HOUR),
  ];
  try {
    return await work(ended.signal);
  } catch (error) {
    ended.signal.throwIfAborted();
    throw error;
  } finally {
    timers.forEach(clearTimeout);
    signal.removeEventListener('abort', cancel);
    ended.abort();
  }
}

/** Rejects if `signal` aborts or this node's own server is down, because that says nothing about the backup. */
export async function testBackup(backup: Backup, read: ReadDump, signal: AbortSignal): Promise<RestoreTest> {
  const name = databaseNameOf(backup.app);
  const original = await readOriginal(name, signal);
  const outcome = await withinLimits(original.bytes ?? backup.bytes, signal, (limited) =>
    loadAndCount(name, original, read, limited),
  )
    .catch((error: unknown): Outcome => {
      signal.throwIfAborted();
      const detail = shorten(messageOf(error), 2 * KEPT.characters);
      return { outcome: hasCode(error, 'diskFull') ? 'skipped' : 'failed', detail };
    })
    .finally(removeScratchServer);
  return { ...outcome, testedAt: Date.now(), backup: backup.id };
}

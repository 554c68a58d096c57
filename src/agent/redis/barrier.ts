/** Proves that a majority of the copies has all that a primary has done so far. Replication is ordered, so one proof covers all clients. */
import { now, SECOND, sleep } from '../system/timing';
import { fieldsOf, isBusy, settingOf, type Connection, type Login, type Reply } from './client';
import { OWN_DATABASE, SILENT_SECONDS, STAMP, termOf } from './settings';

/**
 * Writes the stamp, unless the server's count of changes is still the one that the last call returned. A save resets that count, so the
 * number of saves is part of it.
 */
const WRITE_STAMP = `#!lua flags=allow-oom
local info = redis.call('INFO', 'persistence')
local count, saving = string.match(info, 'rdb_changes_since_last_save:(%d+)%s+rdb_bgsave_in_progress:(%d)')
local saves = ':' .. saving .. ':' .. string.match(info, 'rdb_saves:(%d+)')
if count .. saves == ARGV[2] then return ARGV[2] end
redis.call('SET', KEYS[1], ARGV[1])
return (count + 1) .. saves`;

const WAIT_MS = SILENT_SECONDS * SECOND;
/** A server that runs ends a WAIT within this time after its limit. */
const LATE_MS = 250;
/** After a script, the server needs this time to hear from its replicas again. */
const RECOVERY_MS = 2 * SECOND;
const RETRY_MS = 50;

const offsetOf = (info: Reply | undefined): number => Number(fieldsOf(info).get('master_repl_offset'));

/** Rejects if the writes can't be confirmed. With `isForced`, it asks the replicas even if nothing was written. */
export type Barrier = (isForced: boolean) => Promise<void>;

/**
 * Undefined unless the server is the primary of a term. The agent closes the connection whenever it changes the server's term or role,
 * so what is read here holds for as long as the connection lasts.
 */
export async function openBarrier(connection: Connection, { user, password }: Login): Promise<Barrier | undefined> {
  const [, , info, auth, needed] = await connection.ask(
    ['AUTH', user, password],
    ['SELECT', OWN_DATABASE],
    ['INFO', 'replication'],
    ['CONFIG', 'GET', 'primaryauth'],
    ['CONFIG', 'GET', 'min-replicas-to-write'],
  );
  const term = termOf(settingOf(auth) ?? '');
  if (fieldsOf(info).get('role') !== 'master' || term === undefined) return undefined;
  const replicas = Number(settingOf(needed));
  // Each stamp adds more than one byte to the offset, so the count also rises across FLUSHALL and a restart of the relay.
  let count = offsetOf(info);
  let changes = '';
  const confirm: Barrier = async (isForced) => {
    const [seen, confirmed] = await connection.ask(
      ['EVAL', WRITE_STAMP, 1, STAMP, `${term}:${count + 1}`, isForced ? '' : changes],
      ['WAIT', replicas, WAIT_MS],
    );
    if (typeof seen !== 'string' || !(Number(confirmed) >= replicas))
      throw new Error(`Fewer than ${replicas} replicas have confirmed the last writes.`);
    if (seen !== changes) count += 1;
    changes = seen;
  };

  // A failure says nothing about the replicas while a script keeps the server busy. The replies stay held, so waiting is safe.
  let busyAt = -Infinity;
  return async (isForced) => {
    for (let isRetry = false; ; isRetry = true) {
      const begunAt = now();
      try {
        // The failed try may have written its stamp, and two states of the data must never have the same one.
        if (isRetry) count = offsetOf((await connection.ask(['INFO', 'replication']))[0]);
        await confirm(isForced || isRetry);
        return;
      } catch (error) {
        if (isBusy(error) || now() - begunAt > WAIT_MS + LATE_MS) busyAt = now();
        if (now() - busyAt > RECOVERY_MS) throw error;
        await sleep(RETRY_MS);
      }
    }
  };
}

/** On the primary, the session that is about to use up the disk's spare room is ended, so that the other databases go on. */
import * as v from 'valibot';
import { APPS_ROLE, DATABASE_FOLDER } from '../../../protocol/database/server';
import type { Agent } from '../../apps/agent';
import { MB } from '../../limits/budget';
import { readDisk } from '../../system/files';
import { readRows, runSql } from '../sql';
import { ROOM } from '../../limits/databaseRoom';
import { MIN_LIMIT } from './diskLimits';
import { reportEnding } from './appTroubles';
import { readLog } from './folders';

/** What a fast writer logs before it is stopped. */
const BRAKING_BYTES = 192 * MB;
const OF_APPS = `usename <> 'postgres' AND pg_has_role(usesysid, '${APPS_ROLE}', 'member')`;

async function endSession(select: string): Promise<string | undefined> {
  const sql = `SELECT datname, pg_terminate_backend(pid, 2000) FROM (${select} LIMIT 1) chosen`;
  return (await readRows(v.object({ datname: v.string() }), sql))[0]?.datname;
}

/** `temp_file_limit` is for one session, and a query keeps the value that it began with. Resolves with the session's database. */
export const endLargestSort = (leastBytes: number): Promise<string | undefined> =>
  endSession(String.raw`SELECT pid, datname FROM pg_stat_activity JOIN (
      SELECT substring(name FROM '^pgsql_tmp(\d+)')::int AS pid, sum(size) AS bytes, sum(sum(size)) OVER () AS total
      FROM pg_ls_tmpdir() GROUP BY 1) files USING (pid)
    WHERE total > ${leastBytes} AND ${OF_APPS} ORDER BY bytes DESC`);

/**
 * Acts if fewer than `awaited` standbys would keep their part of the log. PostgreSQL does not count the log by session. But each commit
 * waits for the standbys, so only a long transaction can outrun them. Resolves with the session's database.
 */
export const endBulkWrite = (awaited: number, brakingBytes: number): Promise<string | undefined> =>
  endSession(`SELECT pid, datname FROM pg_stat_activity
    WHERE (SELECT safe_wal_size FROM pg_replication_slots WHERE NOT temporary AND safe_wal_size IS NOT NULL
        ORDER BY 1 DESC OFFSET ${Math.max(0, awaited - 1)} LIMIT 1) < ${brakingBytes}
      AND ${OF_APPS} AND backend_xid IS NOT NULL AND state = 'active' AND xact_start < now() - interval '1 s'
      AND coalesce(wait_event_type, '') NOT IN ('Lock', 'Timeout') AND wait_event IS DISTINCT FROM 'SyncRep'
    ORDER BY xact_start`);

export class DiskGuards {
  #logged = Infinity;

  constructor(private readonly agent: Agent) {}

  async run(awaited: number, logLimit: number): Promise<void> {
    const isShort = (await readDisk(DATABASE_FOLDER)).freeBytes < ROOM.reserve;
    const sorter = isShort ? await endLargestSort(MIN_LIMIT) : undefined;
    if (sorter !== undefined)
      reportEnding(this.agent, sorter, 'its temporary files were filling the disk. Sort less, or use larger disks.');

    const before = this.#logged;
    const isNearLimit = (await readLog()).bytes > logLimit - 2 * BRAKING_BYTES;
    this.#logged = isNearLimit ? Number(await runSql("SELECT pg_current_wal_lsn() - '0/0'")) : Infinity;
    const isGrowing = isNearLimit && this.#logged - before > 4 * MB;
    const writer = isGrowing ? await endBulkWrite(awaited, BRAKING_BYTES) : undefined;
    if (writer !== undefined)
      reportEnding(
        this.agent,
        writer,
        'it wrote faster than the standbys could follow, and the disk had no room for more log. Write in smaller transactions, or use larger disks.',
      );
  }
}

import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { MB } from '../../core/model/measures';
import type { Store } from '../cluster/redisRecord';
import { readDisk, RUN_FOLDER } from '../system/files';
import { Durations, log, SECOND } from '../system/timing';
import { mustSend, type Login } from './client';
import { folderOf } from './settings';

/** A full disk often has room for a moment. */
const SETTLE_MS = 10 * SECOND;

/**
 * After a write that a full disk has cut short, Valkey 8.1 can leave a gap of zeros in its log. It goes on serving, but refuses that log at
 * its next start. So the log is written anew from memory once the disk has room.
 */
export class LogRepair {
  readonly #due = new Durations();

  /** `fields` are those of INFO. */
  async run(store: Store, login: Login, fields: ReadonlyMap<string, string>): Promise<void> {
    const canWrite = fields.get('aof_last_write_status') === 'ok';
    // It outlasts a restart of the agent, and is in memory because the disk is full.
    const failedMark = `${RUN_FOLDER}/redis-${store.id}.failed`;
    if (!canWrite) await writeFile(failedMark, '');
    const isDue =
      (existsSync(failedMark) || fields.get('aof_last_bgrewrite_status') !== 'ok') &&
      canWrite &&
      fields.get('aof_rewrite_in_progress') === '0' &&
      (await readDisk(folderOf(store))).freeBytes > 2 * store.memoryMb * MB;
    if (this.#due.longerThan(SETTLE_MS, isDue ? ['log'] : []).length === 0) return;

    this.#due.longerThan(0, []);
    log(`The Redis of ${store.app} could not write to the disk, so its log is written anew.`);
    await mustSend(login, ['BGREWRITEAOF']);
    await rm(failedMark, { force: true });
  }
}

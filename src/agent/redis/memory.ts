/**
 * Valkey counts the buffers of its clients as used memory, so a cache would evict keys to make room for replies. A cache's `maxmemory`
 * therefore includes all that those buffers may take, and the primary's agent keeps the data within the limit that the user has set.
 */
import type { Store } from '../cluster/redisRecord';
import { MB } from '../limits/budget';
import { mustSend, type Login } from './client';
import { liveSettings, OWN_DATABASE, STAMP } from './settings';

type Fields = ReadonlyMap<string, string>;

/** What `INFO memory` says of the data alone. */
export const dataBytesOf = (fields: Fields): number =>
  Number(fields.get('used_memory')) -
  Number(fields.get('mem_not_counted_for_evict')) -
  Number(fields.get('mem_clients_normal'));

const TOUCH_IF_GROWN = `local buffers = string.match(redis.call('INFO', 'memory'), 'mem_clients_normal:(%d+)')
if tonumber(buffers) > tonumber(ARGV[1]) then redis.call('APPEND', KEYS[1], '') end`;

/**
 * Lowers `maxmemory` for one command, before which Valkey evicts for a tenth of a second at most. No other client gets between commands
 * that arrive together. If the buffers have grown since `fields` were read, the watched key cancels the transaction.
 */
export async function trimCache(login: Login, store: Store, fields: Fields): Promise<void> {
  const limit = store.memoryMb * MB;
  if (!store.isCache || !(dataBytesOf(fields) > limit)) return;
  const buffers = Number(fields.get('mem_clients_normal'));
  const slack = limit / 32;
  // Valkey would warn of each lower limit in the journal.
  const set = (maxmemory: string | number, tenacity: number, loglevel: string) =>
    ['CONFIG', 'SET', 'maxmemory', maxmemory, 'maxmemory-eviction-tenacity', tenacity, 'loglevel', loglevel] as const;
  await mustSend(
    login,
    ['SELECT', OWN_DATABASE],
    ['WATCH', STAMP],
    ['EVAL', TOUCH_IF_GROWN, 1, STAMP, buffers + slack],
    ['MULTI'],
    set(limit - slack + buffers, 48, 'nothing'),
    ['EXEC'],
    set(liveSettings(store).maxmemory, 10, 'notice'),
  );
}

/** What a scratch server must share with this node's own server, so that a restore succeeds on both or on neither. */
import * as v from 'valibot';
import { quoteText, readRows } from '../database/sql';
import { AgentError } from '../errors';

export const Original = v.object({
  encoding: v.string(),
  provider: v.picklist(['builtin', 'libc', 'icu']),
  locale: v.nullable(v.string()),
  collate: v.string(),
  ctype: v.string(),
  settings: v.record(v.string(), v.string()),
  /** From ALTER ROLE, such as more memory for an index, as an array in PostgreSQL's notation. */
  roleSettings: v.nullable(v.string()),
  /** Of the live database, which has indexes, unlike its dump. */
  bytes: v.nullable(v.number()),
});
export type Original = v.InferOutput<typeof Original>;

/** The first two size the table of locks. */
const SETTINGS = [
  'max_connections',
  'max_locks_per_transaction',
  'max_stack_depth',
  'work_mem',
  'maintenance_work_mem',
  'jit',
  'max_parallel_workers_per_gather',
  'max_parallel_maintenance_workers',
  'TimeZone',
  'DateStyle',
  'lc_monetary',
  'lc_numeric',
  'lc_time',
  'default_text_search_config',
];

/** `name` is that of an app's role and of its database. */
export async function readOriginal(name: string, signal: AbortSignal): Promise<Original> {
  const select = `SELECT pg_encoding_to_char(encoding) AS encoding, datlocale AS locale, datcollate AS collate, datctype AS ctype,
  CASE datlocprovider WHEN 'b' THEN 'builtin' WHEN 'i' THEN 'icu' ELSE 'libc' END AS provider,
  (SELECT jsonb_object_agg(name, setting) FROM pg_settings WHERE name IN (${SETTINGS.map(quoteText).join()})) AS settings,
  (SELECT rolconfig::text FROM pg_roles WHERE rolname = ${quoteText(name)}) AS "roleSettings",
  (SELECT pg_database_size(oid) FROM pg_database WHERE datname = ${quoteText(name)}) AS bytes
  FROM pg_database WHERE datname = 'template0'`;
  const [original] = await readRows(Original, select, { signal });
  if (original === undefined) throw new AgentError('failed', 'PostgreSQL has no database template0.');
  return original;
}

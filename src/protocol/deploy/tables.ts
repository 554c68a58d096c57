/** `core/model/tables.ts` describes the fields. */
import * as v from 'valibot';
import { TABLE_LIMITS } from '../../core/model/tables';
import { integer, text } from '../schemas';

/** The first agent that creates tables. Older ones ignore them in a request. */
export const TABLES_VERSION = 7;

const { files, sqlBytes } = TABLE_LIMITS;

export const TableHashes = v.pipe(
  v.record(text(1_000), text(100)),
  v.check((hashes) => Object.keys(hashes).length <= 2 * files, 'The tables are in too many files.'),
);

export const TablesSchema = v.object({
  sql: v.array(v.object({ file: text(1_000), firstLine: integer(1, sqlBytes), text: text(sqlBytes) })),
  scripts: v.pipe(v.array(text(2_000)), v.maxLength(files)),
  hashes: TableHashes,
});

/** The record of an app's database. */
import * as v from 'valibot';
import { update } from './recordStore';
import { DatabaseLogin } from '../../protocol/database/apps';

/** It outlives its app. `lifetime` tells its backups from those of a destroyed database with the same name. */
export const DatabaseRecord = v.looseObject({
  kind: v.literal('database'),
  ...DatabaseLogin.entries,
  lifetime: v.optional(v.string()),
  /** Present until an app has connected. See `database/apps/firstConnection.ts`. */
  ownSessions: v.optional(v.number()),
});
export type DatabaseRecord = v.InferOutput<typeof DatabaseRecord>;

/** The id of an additional database is too long for the released prefix. */
export const databaseRecordName = (id: string): string => `deis.${id.includes('.') ? 'db' : 'app-database'}.${id}`;

export const updateDatabase = (id: string, edit: (record: DatabaseRecord) => DatabaseRecord): Promise<unknown> =>
  update(databaseRecordName(id), DatabaseRecord, edit);

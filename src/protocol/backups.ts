/** The part of the protocol for backups. `core/model/backups.ts` describes the fields. */
import * as v from 'valibot';
import { bucketProblem } from '../core/model/backups';
import type { Streams } from './declaration';
import { DatabaseId } from './appDatabases';
import { Nothing } from './schemas';

const cluster = v.pipe(v.string(), v.regex(/^[a-z0-9-]{1,100}$/));
export const Bucket = v.pipe(
  v.object({
    url: v.string(),
    accessKeyId: v.string(),
    secretAccessKey: v.string(),
    region: v.optional(v.string()),
    passphrase: v.string(),
  }),
  v.check(
    (bucket) => bucketProblem(bucket) === undefined,
    ({ input }) => bucketProblem(input) ?? '',
  ),
);

export const BackupStatus = v.object({ url: v.string(), lastAt: v.number(), problem: v.optional(v.string()) });

export const BackupsRecord = v.looseObject({
  kind: v.literal('backups'),
  bucket: Bucket,
  cluster,
  lastAt: v.number(),
  problem: v.optional(v.string()),
  /** The start of the last attempt, and of the last one that deleted expired data from the bucket. */
  triedAt: v.number(),
  prunedAt: v.number(),
});
export type BackupsRecord = v.InferOutput<typeof BackupsRecord>;

/** Where `bucket` is optional, the default is the cluster's own. `loginRejected` means a wrong passphrase. */
export const BACKUP_STREAMS = {
  /** The settings are stored only after a first backup. */
  setUpBackups: { to: 'primary', input: v.object({ bucket: Bucket, cluster }), result: Nothing },
  backUpNow: { to: 'primary', ability: 'databases', changesSnapshot: true, input: Nothing, result: Nothing },
  /** Leaves the bucket as it is. */
  stopBackups: { to: 'preferPrimary', ability: 'databases', changesSnapshot: true, input: Nothing, result: Nothing },
  /** Newest first. */
  listBackups: {
    to: 'preferPrimary',
    input: v.object({ bucket: v.optional(Bucket) }),
    result: v.object({
      backups: v.array(
        v.object({ id: v.string(), app: v.string(), cluster: v.string(), takenAt: v.number(), bytes: v.number() }),
      ),
    }),
  },
  /** Sends a dump in pg_dump's custom format, as `output` events in base64. */
  dumpDatabase: { to: 'preferPrimary', input: v.object({ app: DatabaseId }), result: Nothing },
} as const satisfies Streams;

/** The shapes of backups, which the protocol checks. The UI imports only their types. Times are in milliseconds since the epoch. */
import * as v from 'valibot';

export const Bucket = v.object({
  /** `https://HOST/BUCKET`, perhaps with a folder. */
  url: v.string(),
  accessKeyId: v.string(),
  secretAccessKey: v.string(),
  /** Only for a service that does not tell the bucket's region. */
  region: v.optional(v.string()),
  passphrase: v.string(),
});
export type Bucket = Readonly<v.InferOutput<typeof Bucket>>;

/** The cluster has restored the newest backup of a database, or of every Redis, into a scratch server. */
export const RestoreTest = v.object({
  /** `incomplete`: all rows came back, but an index, a constraint or another object did not. `skipped`: the disk had no room. */
  outcome: v.picklist(['passed', 'incomplete', 'failed', 'skipped']),
  testedAt: v.number(),
  /** The id of the backup. */
  backup: v.optional(v.string()),
  /** What came back. */
  tables: v.optional(v.number()),
  rows: v.optional(v.number()),
  keys: v.optional(v.number()),
  /** The cause of any other outcome than `passed`. */
  detail: v.optional(v.string()),
});
export type RestoreTest = Readonly<v.InferOutput<typeof RestoreTest>>;
export type TestedDatabase = RestoreTest & { readonly app: string };

/** A database's newest backup is smaller by `percent` than its largest recent one. `completeAt` is the time of the last complete one. */
export const Shrinkage = v.object({ percent: v.number(), completeAt: v.number() });
export type Shrinkage = Readonly<v.InferOutput<typeof Shrinkage>>;

export const DatabaseBackups = v.object({
  app: v.string(),
  /** The start of its last backup. */
  lastAt: v.optional(v.number()),
  /** Why its last attempt failed or was postponed. */
  problem: v.optional(v.string()),
  restoreTest: v.optional(RestoreTest),
  shrinkage: v.optional(Shrinkage),
});
export type DatabaseBackups = Readonly<v.InferOutput<typeof DatabaseBackups>>;

export const BackupStatus = v.object({
  url: v.string(),
  /** Every database has a backup that began at this time or later. */
  lastAt: v.number(),
  /** Why the last attempt failed. */
  problem: v.optional(v.string()),
  /** Why no expired backup has been deleted for a day or more. */
  expiryProblem: v.optional(v.string()),
  /** The backups also hold what the apps are. The user has to agree to that if they began with release 0.3.0. */
  includesApps: v.optional(v.boolean()),
  /** The databases that the disks will soon have no room to restore. Absent if there are none. */
  outgrowing: v.optional(v.array(v.string())),
  /** Absent with the agents of release 0.3.0. */
  databases: v.optional(v.array(DatabaseBackups)),
  /** Present if the backups hold the keys of a Redis. One test covers all of them. */
  redis: v.optional(v.object({ restoreTest: v.optional(RestoreTest) })),
});
export type BackupStatus = Readonly<v.InferOutput<typeof BackupStatus>>;

/** One backup of one database. */
export const Backup = v.object({
  id: v.string(),
  app: v.string(),
  /** The id of the cluster that took it. */
  cluster: v.string(),
  takenAt: v.number(),
  bytes: v.number(),
});
export type Backup = Readonly<v.InferOutput<typeof Backup>>;

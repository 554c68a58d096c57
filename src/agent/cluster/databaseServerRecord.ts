/** The record of the PostgreSQL server, and what each node tells the others about its copy. */
import * as v from 'valibot';
import { Holders } from '../../protocol/checks';
import { Address } from '../../protocol/schemas';

/** Safe in configuration files and paths. */
const Word = v.pipe(v.string(), v.regex(/^\w{1,63}$/));

/** `name` belongs to the node's data: a new machine at the same address has another. `seat` is new each time that it joins etcd. */
const DatabaseMember = v.looseObject({ address: Address, name: Word, seat: Word });
export type DatabaseMember = v.InferOutput<typeof DatabaseMember>;

export const DatabaseServerRecord = v.looseObject({
  kind: v.literal('databaseServer'),
  /** The time of the setup or of the last recovery. Each generation has an etcd of its own. */
  generation: v.number(),
  /** The seat that has started that etcd. */
  firstSeat: Word,
  /** The names of the members whose data of the previous generation is still valid. */
  heirs: v.array(Word),
  members: v.array(DatabaseMember),
  /** The size of the cluster, which stays the same while a node is replaced. */
  nodes: v.number(),
  isSetUp: v.boolean(),
  passwords: v.looseObject({ etcd: Word, patroni: Word, replication: Word, rewind: Word }),
  /** The key and the certificate that sign those of the nodes, as PEM. */
  authority: v.string(),
});
export type DatabaseServerRecord = v.InferOutput<typeof DatabaseServerRecord>;

export const PrimaryReport = v.object({
  timeline: v.number(),
  /** The names of the standbys that are current. */
  standbys: v.array(v.string()),
  /** How many of them a commit waits for. */
  awaited: v.number(),
  /** For all apps together. */
  connections: v.number(),
  sizes: v.record(v.string(), v.number()),
  withoutTables: v.optional(v.array(v.string())),
  isReadOnly: v.boolean(),
});
export type PrimaryReport = v.InferOutput<typeof PrimaryReport>;

/** `app` is empty for all apps together, and then it has `holders`. `kind` is `connections`, `locks` or `idleTransactions`. */
const AppTrouble = v.object({
  app: v.string(),
  kind: v.string(),
  count: v.number(),
  most: v.optional(v.number()),
  holders: v.optional(Holders),
});
export type AppTrouble = v.InferOutput<typeof AppTrouble>;

export const CopyReport = v.object({
  /** Absent until the node has the packages. */
  name: v.optional(Word),
  generation: v.optional(v.number()),
  freeBytes: v.optional(v.number()),
  hasOldCopy: v.optional(v.boolean()),
  /** It has moved a copy aside that had only fallen behind. */
  hasStalledCopy: v.optional(v.boolean()),
  /** The position at which its write-ahead log begins. */
  oldestLog: v.optional(v.number()),
  /** It needs a new copy. `position` is the end of the log of the old one. */
  rebuild: v.optional(
    v.object({ stage: v.picklist(['waiting', 'noRoom', 'copying']), position: v.optional(v.number()) }),
  ),
  /** In seconds. */
  uptime: v.optional(v.pipe(v.number(), v.minValue(0))),
  /** Why the agent has recently ended a session, for the user. */
  ending: v.optional(v.string()),
  /** Its etcd has a vote and a leader. */
  votes: v.optional(v.boolean()),
  /** The seat whose etcd keeps failing. */
  brokenSeat: v.optional(Word),
  problem: v.optional(v.string()),
  /** Present on the primary. */
  primary: v.optional(PrimaryReport),
  appTroubles: v.optional(v.array(AppTrouble)),
});
export type CopyReport = v.InferOutput<typeof CopyReport>;

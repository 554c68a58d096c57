/** The record of every app's Redis, and what each node tells the others about its copies. */
import * as v from 'valibot';
import { MAX_REDIS } from '../../core/defaults/redis';
import { Address, AppName, integer } from '../../protocol/schemas';
import { upsert } from './recordStore';

/** Safe in configuration files, paths and the names of units. */
const Word = v.pipe(v.string(), v.regex(/^[a-z\d][a-z\d-]{0,99}$/));

const Store = v.looseObject({
  /** Names its folder and its units. A later Redis of the same app has another. */
  id: Word,
  app: AppName,
  /** Chooses its ports and its user. */
  slot: integer(0, MAX_REDIS - 1),
  password: Word,
  /** The password of the agents. */
  secret: Word,
  memoryMb: integer(1, 2 ** 20),
  isCache: v.boolean(),
  /** The last app that was destroyed under this name was paused after a restore, so it was a rehearsal. */
  wasPaused: v.optional(v.boolean()),
  members: v.array(Address),
  /** Rises with each election. Absent while Sentinels decide, which they do until every node has an agent that knows terms. */
  term: v.optional(v.number()),
  /** The members as the term has set them. An older agent that returns after Recover Quorum may edit `members`, but not these. */
  termMembers: v.optional(v.array(Address)),
  /** New with each election by the agents. The servers of different generations can't log in to each other. */
  generation: Word,
  /** Absent during an election. `runId` names the primary's process, because a later one may have other data. */
  elected: v.optional(v.looseObject({ address: Address, runId: v.string() })),
  /** During an election and its term: the last primaries that answered, but served nothing. Their relay may be broken. */
  passedOver: v.optional(v.array(Address)),
  /** From Recover Quorum until the next primary is elected. Only then may a damaged log be cut. */
  isRecovering: v.optional(v.boolean()),
  /** The members that have not had a copy yet, each with the term that added it. */
  newcomers: v.optional(v.record(v.string(), v.number())),
});
export type Store = v.InferOutput<typeof Store>;

export const RedisRecord = v.looseObject({
  kind: v.literal('redis'),
  stores: v.array(Store),
  /** Nodes delete only these. After Recover Quorum, a Redis may be missing from `stores` although it was never destroyed. */
  destroyed: v.array(Word),
});
export type RedisRecord = v.InferOutput<typeof RedisRecord>;

/** Each reader of the record applies this, so that the members change only with the term. */
export const withTermMembers = (record: RedisRecord): RedisRecord =>
  record.stores.every(({ members, termMembers = members }) => members.join() === termMembers.join())
    ? record
    : { ...record, stores: record.stores.map((each) => ({ ...each, members: each.termMembers ?? each.members })) };

export const updateRedis = (edit: (record: RedisRecord) => RedisRecord): Promise<RedisRecord> =>
  upsert<RedisRecord>('deis.redis', RedisRecord, { kind: 'redis', stores: [], destroyed: [] }, (record) =>
    edit(withTermMembers(record)),
  );

export const updateStore = (id: string, edit: (store: Store) => Store): Promise<RedisRecord> =>
  updateRedis((record) => ({ ...record, stores: record.stores.map((each) => (each.id === id ? edit(each) : each)) }));

/** What a server has, read after it has entered `generation`. */
const Vote = v.object({
  generation: v.string(),
  runId: v.string(),
  /** Absent: it has no data. The stamps from the time of Sentinels have the term 0. */
  stamp: v.optional(v.object({ term: v.number(), count: v.number() })),
  /** How far it has got in the stream of writes since its start. */
  offset: v.number(),
  /** It has caught up since its start, so it has every write that it has ever confirmed. */
  isWitness: v.boolean(),
  canWrite: v.boolean(),
  /** It is the primary, and writes wait for a replica that is getting all its data. */
  isCopying: v.boolean(),
});
export type Vote = v.InferOutput<typeof Vote>;

const RedisCopy = v.object({
  /** Absent until the node's server has loaded its data and entered the term. */
  vote: v.optional(Vote),
  /** Takes the place of `vote` while Sentinels decide. `stamp` grows with the data, and is 0 for a copy that has none. */
  own: v.optional(v.object({ generation: v.string(), runId: v.string(), stamp: v.number(), isPrimary: v.boolean() })),
  /** What answers through the node's proxy. */
  served: v.optional(
    v.object({
      primary: Address,
      replicas: v.array(Address),
      usedBytes: v.number(),
      term: v.optional(v.number()),
      isCache: v.optional(v.boolean()),
    }),
  ),
  problem: v.optional(v.string()),
  /** `silent`: the server takes connections, but gives no answer. `script`: it says that it is running one. */
  stall: v.optional(v.picklist(['silent', 'script'])),
});
export type RedisCopy = v.InferOutput<typeof RedisCopy>;

export const RedisReport = v.object({
  isInstalled: v.boolean(),
  problem: v.optional(v.string()),
  /** By the id of the store. */
  copies: v.record(v.string(), RedisCopy),
});
export type RedisReport = v.InferOutput<typeof RedisReport>;

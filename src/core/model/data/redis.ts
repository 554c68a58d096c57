/** The Redis of an app: a Valkey of its own, of which every node has a copy. */
import { REDIS_MEMORY_MB } from '../../defaults/redis';
import { formatSize } from '../format';
import { quorumSize } from '../quorum';

export const REDIS_VARIABLE = 'REDIS_URL';
const NEARLY_FULL = 0.9;

export interface RedisSettings {
  readonly memoryMb: number;
  /** When it is full, it evicts the least recently used keys instead of refusing writes. */
  readonly isCache: boolean;
}

/** Nodes are named by their address in the protocol, and by their name in a snapshot. */
export interface RedisState extends RedisSettings {
  readonly app: string;
  /** `unfinished`: Add Redis has stopped before the app got the URL. `kept`: its app was destroyed. */
  readonly state: 'attached' | 'unfinished' | 'kept';
  /** The nodes that should have a copy. */
  readonly members: readonly string[];
  /** Absent: there is none. */
  readonly primary?: string | undefined;
  /** The primary, and the replicas that follow it closely. */
  readonly copies: readonly string[];
  readonly usedBytes?: number | undefined;
  readonly warnings: readonly string[];
}

/** Part of the public automation API. */
export interface RedisSnapshot extends RedisState {
  /** False: no node with quorum answers, and the other fields are the last known. */
  readonly isCurrent: boolean;
}

/** A fork that saves or sends the data can double it. The rest is for the server's process, its relay and its proxy. */
export const reservedMbOf = ({ memoryMb }: Pick<RedisSettings, 'memoryMb'>): number => 2 * memoryMb + 32;

export const reservedMbOfAll = (all: readonly Pick<RedisSettings, 'memoryMb'>[] = []): number =>
  all.reduce((sum, each) => sum + reservedMbOf(each), 0);

/** The smallest node that leaves its apps a little beside the node's services, the database and every Redis. */
export const redisNodeMb = ({
  redis = [],
  database,
}: {
  redis?: readonly RedisSettings[];
  database?: object;
}): number => (redis.length === 0 ? 0 : reservedMbOfAll(redis) + (database === undefined ? 384 : 768));

export function redisMemoryProblem(memoryMb: number): string | undefined {
  const { least, most } = REDIS_MEMORY_MB;
  return Number.isInteger(memoryMb) && memoryMb >= least && memoryMb <= most
    ? undefined
    : `The memory limit of Redis must be a whole number of megabytes from ${least} to ${most}.`;
}

export interface AddRedisChoices extends Partial<RedisSettings> {
  /** Take over the data of a destroyed app with the same name. */
  readonly inherit: boolean;
  /** Replace the value that the user has set. */
  readonly replace: boolean;
}

export interface AppBeforeRedis {
  readonly app: string;
  readonly existing: RedisState['state'] | undefined;
  readonly hasOwnVariable: boolean;
}

/** The extension checks this before the nodes install anything, and the agent again while the app is locked. */
export function addRedisProblem(
  { app, existing, hasOwnVariable }: AppBeforeRedis,
  { inherit, replace }: Pick<AddRedisChoices, 'inherit' | 'replace'>,
): string | undefined {
  if (existing === 'kept' && !inherit)
    return `The cluster has kept the Redis of an earlier app named ${app}. Pass "inherit": true to give its data to this app, or run Destroy Redis first.`;
  if (hasOwnVariable && !replace)
    return `${app} already has a value for ${REDIS_VARIABLE}. Pass "replace": true to replace it, or remove it first.`;
  return undefined;
}

/** How many more copies may fail before writes end. Negative: they have ended. */
export const spareCopies = ({ copies, members }: Pick<RedisState, 'copies' | 'members'>): number =>
  copies.length - quorumSize(members.length);

/** A cache is meant to be full. */
export const isNearlyFull = ({ isCache, usedBytes = 0, memoryMb }: RedisState): boolean =>
  !isCache && usedBytes >= NEARLY_FULL * memoryMb * 2 ** 20;

export const describeRedisCopies = ({ copies, members }: RedisState): string =>
  `${copies.length} of ${members.length} copies`;

export const describeRedisUse = ({ usedBytes, memoryMb }: RedisState): string =>
  usedBytes === undefined ? `at most ${memoryMb} MB` : `${formatSize(usedBytes)} of ${memoryMb} MB`;

/** The predicate of a sentence about it. Dead nodes are reported by themselves, so only the `nodesUp` need a copy. */
export function findRedisTrouble(redis: RedisState, nodesUp: number): string | undefined {
  if (redis.primary === undefined) return 'has no primary';
  if (spareCopies(redis) < 0) return `refuses writes, because it has only ${describeRedisCopies(redis)}`;
  return redis.copies.length < nodesUp ? `has copies on only ${redis.copies.length} of ${nodesUp} nodes` : undefined;
}

/** Why a Redis can't do without `node`, as a clause. `isLeaving`: the node will not return. */
export function findRedisShortage(
  all: readonly RedisState[] | undefined,
  node: string,
  isLeaving: boolean,
): string | undefined {
  for (const { app, primary, members, copies } of all ?? []) {
    if (primary === undefined) return `the Redis of ${app} has no primary, so any node may have its newest data`;
    const needed = quorumSize(members.length - (isLeaving ? 1 : 0));
    if (copies.includes(node) && copies.length - 1 < needed)
      return `the Redis of ${app} needs ${needed} current copies on other nodes, and has ${copies.length - 1}`;
  }
  return undefined;
}

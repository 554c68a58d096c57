import { hasAbility } from '../../core/model/cluster/abilities';
import {
  describeRedisCopies,
  describeRedisUse,
  isNearlyFull,
  REDIS_VARIABLE,
  reservedMbOf,
  spareCopies,
  type RedisSnapshot,
} from '../../core/model/data/redis';
import type { ClusterSnapshot } from '../../core/model/cluster/snapshot';
import { appTarget, Target } from '../target';
import { groupIcon, PROBLEM_ICON } from '../rows/icons';
import { Row } from '../rows/row';
import { tooltip } from '../rows/tooltip';

type Health = NonNullable<Parameters<typeof groupIcon>[1]>;

const addCommand = (target: Target) => ({ command: 'deis.redis.add', title: 'Add Redis', arguments: [target] });

const STATES: Record<RedisSnapshot['state'], { readonly note?: string; readonly hint: string }> = {
  attached: { hint: 'Use it for queues, sessions and caches, and keep records in a database.' },
  unfinished: { note: 'not in use yet', hint: 'If Add Redis has stopped, click to resume it.' },
  kept: { note: 'app destroyed', hint: 'To use the data again, create an app with the same name and run Add Redis.' },
};

function healthOf(redis: RedisSnapshot): Health {
  if (!redis.isCurrent) return 'stale';
  if (redis.primary === undefined || spareCopies(redis) < 0) return 'failed';
  const isWhole = redis.copies.length === redis.members.length && redis.warnings.length === 0;
  return isWhole && !isNearlyFull(redis) ? 'running' : 'missing';
}

function describeState(redis: RedisSnapshot): (string | false)[] {
  if (!redis.isCurrent) return ['state unknown'];
  if (redis.primary === undefined) return ['no primary'];
  return [
    isNearlyFull(redis) && 'nearly full',
    spareCopies(redis) < 0 && 'read-only',
    describeRedisUse(redis),
    describeRedisCopies(redis),
  ];
}

function redisRow(cluster: ClusterSnapshot, redis: RedisSnapshot, id: string, label: string): Row {
  const { app, state, isCache, warnings } = redis;
  const target = appTarget(cluster, { name: app });
  const { note, hint } = STATES[state];
  return new Row({
    id,
    label,
    description: [note, isCache && 'cache', ...describeState(redis)].filter(Boolean).join(' · '),
    icon: groupIcon('layers', healthOf(redis)),
    context: 'redis',
    target,
    tooltip: tooltip(
      `Redis of ${app}`,
      [
        ['Variable', state === 'attached' ? REDIS_VARIABLE : undefined],
        ['Memory', describeRedisUse(redis)],
        ['Reserved on each node', `${reservedMbOf(redis)} MB`],
        ['When it is full', isCache ? 'evicts the least recently used keys' : 'refuses writes'],
        ['Primary', redis.primary ?? 'none'],
        ['Current copies', redis.copies.join(', ') || 'unknown'],
      ],
      hint,
    ),
    command: state === 'unfinished' ? addCommand(target) : undefined,
    ...(warnings.length > 0 && {
      children: () =>
        warnings.map(
          (text, index) => new Row({ id: `${id}/${index}`, label: text, icon: PROBLEM_ICON, tooltip: text }),
        ),
    }),
  });
}

/** The Redis section of a cluster, which also lists those of destroyed apps. */
export function redisSection(cluster: ClusterSnapshot): Row | undefined {
  const { id, redis: all = [] } = cluster;
  if (all.length === 0) return undefined;
  const healths = all.map(healthOf);
  const worst = (['failed', 'missing', 'stale'] as const).find((health) => healths.includes(health)) ?? 'running';
  return new Row({
    id: `${id}/redis`,
    label: 'Redis',
    icon: groupIcon('layers', worst),
    target: new Target(id),
    isExpanded: true,
    children: () => all.map((redis) => redisRow(cluster, redis, `${id}/redis/${redis.app}`, redis.app)),
  });
}

/** The row below an app: its Redis, or the offer to add one. */
export function appRedisRows(cluster: ClusterSnapshot, app: string): Row[] {
  if (!hasAbility(cluster, 'redis')) return [];
  const id = `${cluster.id}/app/${app}/redis`;
  const redis = cluster.redis?.find((each) => each.app === app && each.state !== 'kept');
  if (redis !== undefined) return [redisRow(cluster, redis, id, 'Redis')];
  const target = appTarget(cluster, { name: app });
  const hint = 'Click to give the app a Redis for queues, sessions and caches, with a copy on every node.';
  return [
    new Row({ id, label: 'Add Redis…', icon: groupIcon('layers'), target, tooltip: hint, command: addCommand(target) }),
  ];
}

import { describeRedisUse, findRedisTrouble, isNearlyFull } from '../../core/model/redis';
import type { Agent } from '../apps/agent';
import { describeRedis } from '../redis/status';
import type { Check } from './alarms';
import { plainName } from './messages';

export function checkRedis(agent: Agent, isDisturbed: boolean): Check[] {
  const up = agent.view.known.members.filter(({ address, isReachable }) => isReachable && agent.peers.answers(address));
  return describeRedis(agent).flatMap((redis): Check[] => {
    const [subject, name] = [redis.app, `The Redis of ${plainName(redis.app)}`];
    const trouble = findRedisTrouble(redis, up.length);
    const down = { cause: `${name} ${trouble ?? ''}.`, advice: 'See the warnings on its row in the Clusters view.' };
    const full = {
      cause: `${name} is nearly full: it uses ${describeRedisUse(redis)}, and refuses writes at its limit.`,
      advice: 'Delete keys with Open valkey-cli, or raise the limit in Redis Settings.',
    };
    return [
      { kind: 'redis', subject, problem: trouble === undefined ? undefined : down, isSuspended: isDisturbed },
      {
        kind: 'redisMemory',
        subject,
        problem: isNearlyFull(redis) ? full : undefined,
        isSuspended: redis.usedBytes === undefined,
      },
    ];
  });
}

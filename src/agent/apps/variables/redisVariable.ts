/** `REDIS_URL` is in the app's record and in no release. So no release has the password, and a rollback keeps the URL. */
import { REDIS_VARIABLE } from '../../../core/model/data/redis';
import type { AppRecord } from '../../cluster/appRecord';
import type { ReleaseData } from '../../cluster/releaseRecord';
import { AgentError } from '../../errors';

type Linked = Pick<AppRecord, 'redis'>;

export const redisVariablesOf = ({ redis }: Linked): ReleaseData['config'] =>
  redis?.url === undefined ? {} : { [REDIS_VARIABLE]: redis.url };

/** @throws AgentError invalidInput */
export function checkRedisVariable(app: AppRecord, values: Readonly<Record<string, string | null>>): void {
  if (app.redis?.url !== undefined && Object.hasOwn(values, REDIS_VARIABLE))
    throw new AgentError(
      'invalidInput',
      `${REDIS_VARIABLE} is the URL of the Redis of ${app.name}, so nothing was changed. Leave that variable out, or run Destroy Redis first.`,
    );
}

export const warnOfReplacedRedis = (app: AppRecord, { config }: ReleaseData): string[] =>
  app.redis?.url !== undefined && Object.hasOwn(config, REDIS_VARIABLE)
    ? [`That release had a ${REDIS_VARIABLE} of its own. It is left out, and ${app.name} keeps the cluster's Redis.`]
    : [];

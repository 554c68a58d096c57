import { isNearlyFull, type RedisSnapshot } from '../model/data/redis';
import type { PlatformRun } from '../ports/platform';
import { RowWriter } from './rowWriter';

/** The Redis that a drill writes to: that of the probed app, or else the first. A cache may evict the entries, and a full one refuses them. */
export function chooseRedis(all: readonly RedisSnapshot[] = [], app?: string): RedisSnapshot | undefined {
  const usable = all.filter((each) => each.primary !== undefined && !each.isCache && !isNearlyFull(each));
  return usable.find((each) => each.app === app) ?? usable[0];
}

export function createRedisWriter(
  run: PlatformRun,
  app: string | undefined,
  through: readonly string[],
): RowWriter | undefined {
  const { redis } = run.platform;
  if (redis === undefined || app === undefined) return undefined;
  const read = async (during: Parameters<typeof redis.read>[0]) => ({
    database: (await redis.read(during))?.redis.find((each) => each.app === app),
  });
  return new RowWriter(run, { read, drillRows: redis.drillRows(app) }, through, `the Redis of ${app}`);
}

/** Clusters with a Redis. */
import assert from 'node:assert/strict';
import { REDIS_HOST } from '../../../src/protocol/redis';
import { askAgent } from './database';
import { eventually } from './eventually';
import { context, type OpenCluster } from './window';

export const valkeyCli = async ({ operator, id }: OpenCluster, app: string, commands: string): Promise<string> =>
  (await operator.redis.runCli(id, app, `${commands}\n`, context)).output.trim();

/** The app's `REDIS_URL`, which also works on the nodes. */
export async function redisUrlOf(cluster: OpenCluster, app: string): Promise<string> {
  const { primary } = await waitForRedis(cluster, app);
  const { port, password } = await askAgent(cluster, primary, 'redisLogin', { app });
  return `redis://:${password}@${REDIS_HOST}:${port}`;
}

/** The programs that run on a node for the cluster's only Redis, as in `proxy relay server`. */
export async function readRedisParts(cluster: Pick<OpenCluster, 'onNode'>, node: string): Promise<string> {
  const units = await cluster.onNode(
    node,
    'sudo',
    'systemctl',
    'list-units',
    '--state=running',
    '--plain',
    'deis-redis-*',
  );
  return [...units.matchAll(/^deis-redis-(\w+)/gm)].map(([, part]) => part).join(' ');
}

/** Waits until the app's Redis has a primary and so many current copies, by default one on each node. */
export const waitForRedis = (cluster: OpenCluster, app: string, copies?: number, timeoutMs = 120_000) =>
  eventually(
    async () => {
      const { nodes, redis: all } = await cluster.look();
      const redis = all?.find((each) => each.app === app);
      const isReady = redis?.isCurrent === true && redis.copies.length === (copies ?? nodes.length);
      assert.ok(isReady && redis.primary !== undefined, JSON.stringify(redis));
      return { ...redis, primary: redis.primary, replicas: redis.copies.filter((name) => name !== redis.primary) };
    },
    timeoutMs,
    1_000,
  );

/** Waits until the cluster's only Redis has moved from Sentinel to the relay, and has a primary again. */
export async function waitForRelays(cluster: OpenCluster, app: string): Promise<void> {
  await eventually(async () => {
    for (const name of (await waitForRedis(cluster, app)).copies)
      assert.equal(await readRedisParts(cluster, name), 'proxy relay server');
  });
  await waitForRedis(cluster, app);
}

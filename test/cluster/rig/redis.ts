/** Clusters with a Redis, and the steps of its drills. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { clusterTag } from '../../../src/core/model/cluster';
import { REDIS_HOST } from '../../../src/protocol/redis';
import { askAgent } from './database';
import { eventually } from './eventually';
import { readJournals } from './journals';
import { containers, faults, nodesOf } from './nodes';
import { context, openCluster, openOperator, swarmSpec, type OpenCluster } from './window';

export const valkeyCli = async ({ operator, id }: OpenCluster, app: string, commands: string): Promise<string> =>
  (await operator.redis.runCli(id, app, `${commands}\n`, context)).output.trim();

/** The app's `REDIS_URL`, which also works on the nodes. */
export async function redisUrlOf(cluster: OpenCluster, app: string): Promise<string> {
  const { primary } = await waitForRedis(cluster, app);
  const { port, password } = await askAgent(cluster, primary, 'redisLogin', { app });
  return `redis://:${password}@${REDIS_HOST}:${port}`;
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

/** Nodes that end with the test. After a step that has failed, all are on and connected again. */
export async function startDrill(t: TestContext, prefix: string, instances = 5) {
  const operator = await openOperator(prefix);
  t.after(() => operator.dispose());
  const { id } = await operator.clusters.create(swarmSpec(prefix, { instances }), context);
  t.after(() => containers.destroy(clusterTag(id)));
  const step = (title: string, work: (t: TestContext) => Promise<void>) =>
    t.test(title, (each) =>
      work(each).catch(async (error: unknown) => {
        each.diagnostic(await readJournals(await nodesOf(id), 40));
        await faults.remove(undefined);
        for (const node of await nodesOf(id)) if (node.status === 'off') await containers.power(node.id, 'power_on');
        throw error;
      }),
    );
  return { cluster: openCluster(operator, id), step };
}

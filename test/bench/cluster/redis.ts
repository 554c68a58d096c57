/** An app's Redis on five nodes, beside a plain Valkey with a replica on each of the same nodes. */
import assert from 'node:assert/strict';
import { clusterTag } from '../../../src/core/model/cluster/cluster';
import { REDIS_HOST } from '../../../src/protocol/redis';
import { askAgent } from '../../cluster/rig/database';
import { eventually } from '../../cluster/rig/eventually';
import { containers, nodesOf } from '../../cluster/rig/nodes';
import { waitForRedis } from '../../cluster/rig/redis';
import { context, openCluster, openOperator, swarmSpec } from '../../cluster/rig/window';
import { notesOf } from './figures';

const noted = notesOf('redis');
const APP = 'bench';
const PLAIN_PORT = 7379;

/** The client is on the node of a replica, as most processes of an app are. */
export async function takeRedisRates(runs: number): Promise<{ ours: number; plain: number }[]> {
  const operator = await openOperator('benchredis');
  const { id } = await operator.clusters.create(swarmSpec('benchredis'), context);
  try {
    const cluster = openCluster(operator, id);
    const shell = (node: string, script: string) => cluster.onNode(node, 'sudo', 'sh', '-ec', script);
    await operator.apps.create(id, APP, context);
    await operator.redis.add(id, APP, context);
    const { primary, replicas } = await waitForRedis(cluster, APP);
    const client = replicas[0] ?? '';
    const nodes = await nodesOf(id);
    const host = nodes.find(({ name }) => name === primary)?.address ?? '';
    for (const { name } of nodes)
      await shell(
        name,
        `mkdir /srv/plain; cd /srv/plain; ln -s /usr/bin/valkey-check-rdb valkey-server
        ./valkey-server --daemonize yes --port ${PLAIN_PORT} --protected-mode no --save '' --appendonly yes ${name === primary ? '' : `--replicaof ${host} ${PLAIN_PORT}`}`,
      );
    const plain = `-h ${host} -p ${PLAIN_PORT}`;
    await eventually(async () =>
      assert.equal(await shell(client, `valkey-cli ${plain} info | grep -c state=online`), '4'),
    );

    const { port, password } = await askAgent(cluster, client, 'redisLogin', { app: APP });
    const rateOf = async (target: string): Promise<number> => {
      const csv = await shell(client, `valkey-benchmark ${target} -t set,get -n 50000 --csv`);
      const [set = NaN, get = NaN] = [...csv.matchAll(/^"[SG]ET","([\d.]+)"/gm)].map(([, rate]) => Number(rate));
      return 2 / (1 / set + 1 / get);
    };
    const rates = [];
    while (rates.length < runs)
      rates.push(
        noted('rates', {
          plain: await rateOf(plain),
          ours: await rateOf(`-h ${REDIS_HOST} -p ${port} -a ${password}`),
        }),
      );
    return rates;
  } finally {
    operator.dispose();
    await containers.destroy(clusterTag(id));
  }
}

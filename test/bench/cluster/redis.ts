/** An app's Redis on five nodes, beside a plain Valkey with a replica on each of the same nodes. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { clusterTag } from '../../../src/core/model/cluster/cluster';
import { REDIS_HOST } from '../../../src/protocol/redis';
import { askAgent } from '../../cluster/rig/database';
import { eventually } from '../../cluster/rig/eventually';
import { containers, nodesOf } from '../../cluster/rig/nodes';
import { waitForRedis } from '../../cluster/rig/redis';
import { context, openCluster, openOperator, swarmSpec } from '../../cluster/rig/window';
import { notesOf } from './figures';
import { ratio, type Pair } from './ratio';
import { takeRedisMemory } from './redisMemory';

const noted = notesOf('redis');
const APP = 'bench';
const PLAIN_PORT = 7379;
const HOP: Target = { host: '127.0.0.1', port: 7380 };
const MANY = { clients: 50, commands: 50_000 };
const ONE = { clients: 1, commands: 2_000 };

type Load = typeof MANY;

interface Target {
  readonly host: string;
  readonly port: number;
  readonly password?: string;
}

interface Comparison {
  readonly recorded?: number;
  readonly show?: (figure: number) => string;
  readonly to?: Target;
}

const whole = (rate: number): string => rate.toFixed(0);
const ms = (time: number): string => `${time.toFixed(3)} ms`;
/** The rate of as many reads as writes. */
const mixed = (writes: number, reads: number): number => 2 / (1 / writes + 1 / reads);

/** The client is on the node of a replica, as most processes of an app are. */
export async function takeRedisFigures(runs: number) {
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
    await eventually(async () =>
      assert.equal(await shell(client, `valkey-cli -h ${host} -p ${PLAIN_PORT} info | grep -c state=online`), '4'),
    );

    const login = await askAgent(cluster, client, 'redisLogin', { app: APP });
    const ours = { host: REDIS_HOST, ...login };
    const script = readFileSync('test/bench/cluster/redisWrites.cjs', 'utf8');
    await cluster.onNode(client, 'sudo', 'sh', '-c', 'printf %s "$0" > /srv/writes.cjs', script);
    await shell(
      client,
      `printf 'global\\n nbthread 1\\n maxconn 100\\nlisten hop\\n bind ${HOP.host}:${HOP.port}\\n server plain ${host}:${PLAIN_PORT}\\n' > /srv/hop.cfg
      haproxy -D -q -f /srv/hop.cfg`,
    );

    async function rateOf(command: 'set' | 'get', { host, port, password }: Target, { clients, commands }: Load) {
      const target = `-h ${host} -p ${port}${password === undefined ? '' : ` -a ${password}`}`;
      const csv = await shell(client, `valkey-benchmark ${target} -t ${command} -c ${clients} -n ${commands} --csv`);
      return Number(/^"[SG]ET","([\d.]+)"/m.exec(csv)?.[1]);
    }
    const safeWritesOf = async ({ host, port, password = 'wait' }: Target, { clients, commands }: Load) =>
      Number(await shell(client, `node /srv/writes.cjs ${host} ${port} ${password} ${clients} ${commands}`));
    async function compare(
      name: string,
      measure: (to: Target) => Promise<number>,
      { recorded, show = whole, to = ours }: Comparison,
    ) {
      const pairs: Pair<number>[] = [];
      while (pairs.length < runs) {
        const plain = await measure({ host, port: PLAIN_PORT });
        pairs.push(noted(name, { plain, ours: await measure(to) }));
      }
      return ratio(name, pairs, { ...(recorded && { recorded }), ...(show === whole && { isMinimum: true }) }, show);
    }
    const safeRate = async (to: Target) => mixed(await safeWritesOf(to, MANY), await rateOf('get', to, MANY));
    const cacheRate = async (to: Target) => mixed(await rateOf('set', to, MANY), await rateOf('get', to, MANY));
    const timeOf = (command: 'set' | 'get') => async (to: Target) => 1000 / (await rateOf(command, to, ONE));

    // On both sides, the reads get a small value.
    await rateOf('set', ours, ONE);
    await rateOf('set', HOP, ONE);
    const withRelay = [
      await compare('Redis, beside a plain Valkey with WAIT 2', safeRate, { recorded: 0.32 }),
      await compare('Only one HAProxy before the plain Valkey with WAIT 2', safeRate, { to: HOP }),
      await compare("One client's write, beside one with WAIT 2", async (to) => 1000 / (await safeWritesOf(to, ONE)), {
        recorded: 2.5,
        show: ms,
      }),
      await compare("One client's read", timeOf('get'), { recorded: 6.6, show: ms }),
    ];
    const memory = await takeRedisMemory((text) => shell(primary, text), login);
    await operator.redis.set(id, APP, { isCache: true }, context);
    // The connections to a cache no longer come from the relay on the primary's node.
    const info = `valkey-cli --no-auth-warning -h ${REDIS_HOST} -p ${login.port} -a ${login.password} client info`;
    await eventually(async () => assert.doesNotMatch(await shell(client, info), new RegExp(` addr=${host}:|^$`)));
    const withoutRelay = [
      await compare('A cache, beside a plain Valkey', cacheRate, { recorded: 0.49 }),
      await compare('Only one HAProxy before the plain Valkey', cacheRate, { to: HOP }),
      await compare("One client's write to a cache", timeOf('set'), { recorded: 1.4, show: ms }),
      await compare("One client's read from a cache", timeOf('get'), { recorded: 2, show: ms }),
    ];
    return [...withRelay.flat(), ...withoutRelay.flat(), ...memory];
  } finally {
    operator.dispose();
    await containers.destroy(clusterTag(id));
  }
}

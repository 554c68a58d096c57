import assert from 'node:assert/strict';
import { it } from 'node:test';
import { isNearlyFull } from '../../../src/core/model/redis';
import { REDIS_FOLDER, REDIS_HOST, REDIS_PORTS } from '../../../src/protocol/redis';
import { begin } from '../../faults/cluster/breakage';
import { deployQueue, observeQueue, QUEUE } from '../observers/queue';
import { eventually } from '../rig/eventually';
import { containers, nodesOf } from '../rig/nodes';
import { redisUrlOf, startDrill, valkeyCli, waitForRedis } from '../rig/redis';
import { context } from '../rig/window';

it('The Redis of apps', { timeout: 1_500_000 }, async (t) => {
  const { cluster, step } = await startDrill(t, 'redis');
  const { id, operator } = cluster;
  const { apps, redis } = operator;
  const shell = (node: string, script: string) => cluster.onNode(node, 'sudo', 'sh', '-ec', script);
  const nodes = await nodesOf(id);
  const first = nodes[0]?.name ?? '';
  const inOther = (commands: string) => valkeyCli(cluster, 'other', commands);

  await step('is installed with the first one, and replaces no value silently', async () => {
    assert.equal(await shell(first, 'ls /usr/bin /run /var/lib | grep -E "valkey|redis" || true'), '');
    await apps.create(id, 'other', context);
    await apps.setConfig(id, 'other', { REDIS_URL: 'redis://elsewhere' }, context);
    await assert.rejects(redis.add(id, 'other', context), /already has a value for REDIS_URL/);
    await assert.rejects(redis.add(id, 'other', context, { replace: true, memoryMb: 4096 }), /too little for/);
    await redis.add(id, 'other', context, { replace: true, memoryMb: 16 });
    assert.equal(await inOther('SET kept yes'), 'OK');
    await assert.rejects(apps.setConfig(id, 'other', { REDIS_URL: 'redis://x' }, context), /run Destroy Redis first/);
    assert.equal(await shell(first, 'systemctl list-unit-files --no-legend "valkey*" || true'), '');
  });

  await waitForRedis(cluster, 'other', undefined, 10_000);
  await deployQueue(cluster);
  const queue = await observeQueue(cluster);
  t.after(() => queue.stop());

  await step('serves BullMQ, and lets an app neither change the server nor reach another', async (each) => {
    each.diagnostic(await queue.check());
    assert.ok(Number(await queue.ask('/workers')) > 0);
    for (const command of ['CONFIG SET maxmemory 0', 'REPLICAOF NO ONE', 'ACL LIST', 'PUBLISH __sentinel__:hello x'])
      assert.match(await inOther(command), /NOPERM/, command);
    assert.match(await inOther('SELECT 15\nCLIENT SETINFO LIB-NAME x\nPUBLISH news 1\nDBSIZE'), /^OK\s+OK\s+0\s+0$/);

    const parts = nodes.flatMap(({ address }) => [
      `${address} ${REDIS_PORTS.server}`,
      `${address} ${REDIS_PORTS.sentinel}`,
    ]);
    const probe = `for to in ${parts.map((part) => `"${part}"`).join(' ')}; do (nc -w 2 $to -e true 2> /dev/null && echo $to) & done; wait
      password=\${REDIS_URL#redis://:}; (echo "AUTH \${password%@*}"; sleep 1) | nc -w 2 ${REDIS_HOST} ${REDIS_PORTS.proxy}`;
    assert.match((await apps.run(id, QUEUE, probe, context)).output, /^-WRONGPASS/);
    const memory =
      'for u in /run/systemd/system/deis-redis-*-other-*; do grep RssAnon /proc/$(systemctl show --value -p MainPID ${u##*/})/status; done';
    each.diagnostic(await shell(first, memory));
  });

  const url = await redisUrlOf(cluster, 'other');
  const byUrl = `valkey-cli --no-auth-warning -u ${url}`;
  const fill = (name: string) =>
    inOther(Array.from({ length: 100 }, (_, n) => `SETRANGE ${name}${n} 200000 x`).join('\n'));
  /** The largest value that the manual allows is stored, replaced and read. */
  async function checkLargestValue() {
    const bytes = Math.floor((16 * 2 ** 20) / 5);
    const store = `head -c ${bytes} /dev/zero | ${byUrl} -x SET large`;
    const script = `${store}; ${store}; ${byUrl} GET large | wc -c; ${byUrl} DEL large`;
    assert.equal(await shell(first, script), `OK\nOK\n${bytes + 1}\n1`);
  }
  /** Asks for 50 MB at once. All of it arrives, and no key is evicted. */
  async function checkBurst() {
    const { password, port } = new URL(url);
    const before = await inOther('DBSIZE');
    const gets = `printf 'AUTH ${password}\\n${'GET page\\n'.repeat(100)}QUIT\\n'`;
    const bytes = await shell(first, `bash -c "exec 3<> /dev/tcp/${REDIS_HOST}/${port}; ${gets} >&3; wc -c <&3"`);
    assert.ok(Number(bytes) > 50_000_000, bytes);
    assert.equal(await inOther('DBSIZE'), before);
  }

  await step('opens with its URL as it is, and stores the largest value', async () => {
    assert.match(
      await shell(first, `${byUrl} CONFIG GET dir; ${byUrl} PUBLISH __sentinel__:hello x`),
      /NOPERM[^]*NOPERM/,
    );
    await checkLargestValue();
  });

  await step('refuses writes when it is full, but answers a burst of reads and fails over', async () => {
    await inOther('SETRANGE page 500000 x');
    assert.match(await fill('a'), /OOM/);
    await eventually(async () => assert.ok(isNearlyFull(await waitForRedis(cluster, 'other'))), 30_000);
    await checkBurst();
    const { primary } = await waitForRedis(cluster, 'other');
    const keys = await inOther('DBSIZE');
    // A killed server restarts at once, and may be chosen again. So it hangs until it has a successor.
    await shell(primary, 'systemctl kill --signal=STOP "deis-redis-server-other-*"');
    await eventually(async () => assert.notEqual((await waitForRedis(cluster, 'other', 4)).primary, primary), 60_000);
    await shell(primary, 'systemctl kill --signal=KILL "deis-redis-server-other-*"');
    await waitForRedis(cluster, 'other');
    assert.equal(await inOther('DBSIZE\nGET kept\nDEL a0'), `${keys}\nyes\n1`);
  });

  await step('as a cache, evicts keys for writes but not for reads', async () => {
    await redis.set(id, 'other', { isCache: true }, context);
    await eventually(async () => assert.doesNotMatch(await fill('b'), /OOM/), 30_000, 2_000);
    // The eviction for these writes comes a moment later, and may take the page too.
    await eventually(async () => {
      await inOther('SETRANGE page 500000 x');
      assert.ok(Number(await inOther('DBSIZE')) < 70);
      await checkBurst();
    }, 60_000);
    assert.ok(Number(await inOther('DBSIZE')) > 40);
    await checkLargestValue();
    assert.equal(await inOther('FLUSHALL\nSET kept again'), 'OK\nOK');
  });

  await step('outlives its app, and is deleted only on request', async () => {
    await apps.destroy(id, 'other', context);
    await assert.rejects(operator.clusters.destroy(id, context), /The Redis of other, queue will be permanently/);
    await apps.create(id, 'other', context);
    await assert.rejects(redis.add(id, 'other', context), /kept the Redis of an earlier app/);
    await redis.add(id, 'other', context, { inherit: true });
    assert.equal(await inOther('GET kept'), 'again');
    await redis.destroy(id, 'other', context);
    const leftovers = `ls ${REDIS_FOLDER}/ /run/systemd/system | grep other || true`;
    await eventually(async () => assert.equal(await shell(first, leftovers), ''), 60_000);
  });

  await step('answers again when the primary and another node die, also without agents', async (each) => {
    const { primary, replicas } = await waitForRedis(cluster, QUEUE);
    const lost = nodes.filter(({ name }) => name === primary || name === replicas[0]);
    const others = nodes.filter((node) => !lost.includes(node));
    const agents = (verb: string) => Promise.all(others.map(({ name }) => shell(name, `systemctl ${verb} deis-agent`)));
    await agents('stop');
    const since = Date.now();
    const end = await begin(
      lost.map((node) => ({ kind: 'kill', node })),
      nodes,
    );
    const outage = { kind: 'kill', since, completeAt: Date.now(), lost, others, hasQuorum: true } as const;
    await queue.during(outage, each).finally(() => agents('start'));
    await end();
    await queue.after(outage, each);
  });

  await step('stops taking writes on the smaller side of a split', async (each) => {
    const { primary, replicas } = await waitForRedis(cluster, QUEUE);
    const lost = nodes.filter(({ name }) => name === primary || name === replicas[0]);
    const since = Date.now();
    const others = nodes.filter((node) => !lost.includes(node));
    const end = await begin(
      lost.map((node) => ({ kind: 'split', node })),
      nodes,
    );
    const outage = { kind: 'split', since, completeAt: Date.now(), lost, others, hasQuorum: true } as const;
    await queue.during(outage, each).finally(end);
    await queue.after(outage, each);
  });

  await step('keeps its data when the primary restarts at once without its files', async (each) => {
    const { primary } = await waitForRedis(cluster, QUEUE);
    const since = Date.now();
    await shell(
      primary,
      `unit=$(basename /run/systemd/system/deis-redis-server-${QUEUE}-*); systemctl kill --signal=KILL $unit
      rm -r ${REDIS_FOLDER}/${QUEUE}-*/appendonlydir; systemctl restart $unit`,
    );
    const outage = { since, completeAt: Date.now() };
    each.diagnostic(`No job was accepted for ${await queue.waitForJob(since)} s. ${await queue.check(outage)}`);
  });

  await step(
    'continues from the newest copy after a power cut, also with writes that no agent has seen',
    async (each) => {
      const { primary } = await waitForRedis(cluster, QUEUE);
      await Promise.all(nodes.map(({ name }) => shell(name, 'systemctl stop deis-agent')));
      const cut = async (chosen: typeof nodes) => {
        const since = Date.now();
        await Promise.all(chosen.map((node) => containers.power(node.id, 'power_off')));
        return { since, completeAt: Date.now() };
      };
      const failover = await cut(nodes.filter(({ name }) => name === primary));
      await eventually(async () => assert.ok(Date.now() > failover.completeAt + 20_000));
      await queue.check(failover);
      const outage = await cut(nodes.filter(({ name }) => name !== primary));
      const loss = await redis.findLoss(id, context.signal);
      await Promise.all(nodes.map((node) => containers.power(node.id, 'power_on')));
      assert.match(loss?.sentence ?? '', /The Redis of queue will be permanently deleted/);
      each.diagnostic(
        `No job was accepted for ${await queue.waitForJob(outage.since)} s. ${await queue.check(outage)}`,
      );
    },
  );

  await step('would show jobs that are lost', async () => {
    await valkeyCli(cluster, QUEUE, 'DEL done');
    await assert.rejects(queue.check(undefined, 0), /jobs are lost/);
  });
});

/** What Redis promises while no node fails. observers/queue.ts has the rest. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { isNearlyFull } from '../../../src/core/model/data/redis';
import { REDIS_FOLDER, REDIS_HOST, REDIS_PORTS } from '../../../src/protocol/redis';
import { deploy, siteOf } from '../apps/apps';
import { QUEUE, type QueueObserver } from '../observers/queue';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { redisUrlOf, valkeyCli, waitForRedis } from '../rig/redis';
import { context, type OpenCluster } from '../rig/window';

/** A server answers nothing for the first 5 seconds of a script, and then BUSY. `seconds` are of processor time. */
export async function checkBusyScript(cluster: OpenCluster, app: string, seconds: number): Promise<void> {
  const { primary, replicas } = await waitForRedis(cluster, app);
  const { password, port } = new URL(await redisUrlOf(cluster, app));
  const cli = `valkey-cli --no-auth-warning -h ${REDIS_HOST} -p ${port} -a ${password}`;
  const lua = `redis.call('SET', 'begun', 1) local last = os.clock() + ${seconds} while os.clock() < last do end return 'ended'`;
  // One client is subscribed, one waits for a job, and one is idle. valkey-cli would hide a closed connection by opening another.
  const script = `exec 3<> /dev/tcp/${REDIS_HOST}/${port} 4<> /dev/tcp/${REDIS_HOST}/${port} 5<> /dev/tcp/${REDIS_HOST}/${port}
    printf 'AUTH ${password}\\nSUBSCRIBE news\\n' >&3; printf 'AUTH ${password}\\nBLPOP work 0\\n' >&4; echo 'AUTH ${password}' >&5
    grep -qx $':1\\r' <&3
    ${cli} EVAL "${lua}" 0
    ${cli} PUBLISH news heard; ${cli} RPUSH work taken; printf 'DEL begun\\nECHO open\\n' >&5
    for client in 3 4 5; do timeout 20 grep -om1 -E 'heard|taken|open|^-.*' <&$client || echo closed; done`;
  assert.equal(await cluster.onNode(replicas[0] ?? primary, 'bash', '-c', script), 'ended\n1\n1\nheard\ntaken\nopen');
  assert.equal((await waitForRedis(cluster, app)).primary, primary);
}

/** The cluster must have had no Redis and no database yet. */
export async function checkRedis(t: TestContext, cluster: OpenCluster): Promise<void> {
  const { id, operator } = cluster;
  const { apps, redis } = operator;
  const shell = (node: string, script: string) => cluster.onNode(node, 'sudo', 'sh', '-ec', script);
  const nodes = await nodesOf(id);
  const first = nodes[0]?.name ?? '';
  const inOther = (commands: string) => valkeyCli(cluster, 'other', commands);

  await t.test('is installed with the first one, and replaces no value silently', async () => {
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
  await apps.create(id, 'neighbor', context);
  await redis.add(id, 'neighbor', context, { memoryMb: 16 });
  await deploy(cluster, 'neighbor', siteOf('neighbor'));

  await t.test('lets an app neither change the server nor reach another', async () => {
    for (const command of ['CONFIG SET maxmemory 0', 'REPLICAOF NO ONE', 'ACL LIST', 'PUBLISH __sentinel__:hello x'])
      assert.match(await inOther(command), /NOPERM/, command);
    assert.match(await inOther('SELECT 15\nCLIENT SETINFO LIB-NAME x\nPUBLISH news 1\nDBSIZE'), /^OK\s+OK\s+0\s+0$/);

    const parts = nodes.flatMap(({ address }) => [
      `${address} ${REDIS_PORTS.server}`,
      `${address} ${REDIS_PORTS.relay}`,
    ]);
    const probe = `for to in ${parts.map((part) => `"${part}"`).join(' ')}; do (nc -w 2 $to -e true 2> /dev/null && echo $to) & done; wait
      password=\${REDIS_URL#redis://:}; (echo "AUTH \${password%@*}"; sleep 1) | nc -w 2 ${REDIS_HOST} ${REDIS_PORTS.proxy}`;
    assert.match((await apps.run(id, 'neighbor', probe, context)).output, /^-WRONGPASS/);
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

  await t.test('opens with its URL as it is, and stores the largest value', async () => {
    assert.match(
      await shell(first, `${byUrl} CONFIG GET dir; ${byUrl} PUBLISH __sentinel__:hello x`),
      /NOPERM[^]*NOPERM/,
    );
    await checkLargestValue();
  });

  await t.test('keeps its clients and its primary while a script runs', () => checkBusyScript(cluster, 'other', 6));

  await t.test('refuses writes when it is full, but answers a burst of reads and fails over', async () => {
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

  await t.test('as a cache, evicts keys for writes but not for reads', async () => {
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

  await t.test('outlives its app, and is deleted only on request', async () => {
    await apps.destroy(id, 'other', context);
    await assert.rejects(operator.clusters.destroy(id, context), /The Redis of neighbor, other will be permanently/);
    await apps.create(id, 'other', context);
    await assert.rejects(redis.add(id, 'other', context), /kept the Redis of an earlier app/);
    await redis.add(id, 'other', context, { inherit: true });
    assert.equal(await inOther('GET kept'), 'again');
    await redis.destroy(id, 'other', context);
    const leftovers = `ls ${REDIS_FOLDER}/ /run/systemd/system | grep other || true`;
    await eventually(async () => assert.equal(await shell(first, leftovers), ''), 60_000);
  });

  await apps.destroy(id, 'neighbor', context);
  await redis.destroy(id, 'neighbor', context);
}

export async function assertSurvivesLostFiles(cluster: OpenCluster, queue: QueueObserver): Promise<void> {
  assert.ok(Number(await queue.ask('/workers')) > 0, "BullMQ can't list its workers.");
  const { primary } = await waitForRedis(cluster, QUEUE);
  const script = `unit=$(basename /run/systemd/system/deis-redis-server-${QUEUE}-*); systemctl kill --signal=KILL $unit
    rm -r ${REDIS_FOLDER}/${QUEUE}-*/appendonlydir; systemctl restart $unit`;
  await cluster.onNode(primary, 'sudo', 'sh', '-ec', script);
  await queue.check();
}

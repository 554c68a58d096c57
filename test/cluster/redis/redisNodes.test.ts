import assert from 'node:assert/strict';
import { it } from 'node:test';
import { REDIS_FOLDER } from '../../../src/protocol/redis';
import { begin } from '../../faults/cluster/breakage';
import { eventually } from '../rig/eventually';
import { containers, nodesOf } from '../rig/nodes';
import { startDrill, valkeyCli, waitForRedis } from '../rig/redis';
import { context } from '../rig/window';

const APP = 'store';

it('The nodes of a cluster with a Redis', { timeout: 1_800_000 }, async (t) => {
  const { cluster, step } = await startDrill(t, 'copies');
  const { id, operator } = cluster;
  await operator.apps.create(id, APP, context);
  await operator.redis.add(id, APP, context);

  let written = 0;
  /** Each call finds what the earlier ones have written. */
  async function checkData(copies?: number) {
    const redis = await waitForRedis(cluster, APP, copies);
    assert.equal(await valkeyCli(cluster, APP, 'INCR count'), `${++written}`);
    return redis;
  }

  /** Every Sentinel must know exactly the others that exist. */
  const checkSentinels = (members: number) =>
    eventually(async () => {
      const read = `grep -c known-sentinel ${REDIS_FOLDER}/*/sentinel.conf; awk '/monitor/ { print $6 }' ${REDIS_FOLDER}/*/sentinel.conf`;
      for (const node of (await waitForRedis(cluster, APP, members)).copies)
        assert.equal(
          await cluster.onNode(node, 'sudo', 'sh', '-c', read),
          `${members - 1}\n${Math.floor(members / 2) + 1}`,
        );
    }, 60_000);

  await step('are counted in the forecast, and the fault drill takes the primary and counts writes', async (each) => {
    const { primary } = await checkData();
    assert.match((await operator.nodes.forecastPowerOff(id, primary)).sentence, /Redis of store loses its primary/);
    const { redis, markdown } = await operator.drills.run(id, { allowDegraded: true }, context);
    each.diagnostic(JSON.stringify(redis));
    assert.ok(redis !== undefined && redis.rowsAcknowledged > 0 && redis.secondsWithoutWrites <= 30);
    assert.ok((redis.rowsLost ?? Infinity) <= 1 && redis.primary !== primary);
    assert.match(markdown, /## Redis/);
  });

  await step('hand the primary over before Update Nodes reboots it', async () => {
    const { primary } = await checkData();
    assert.deepEqual((await operator.updates.update(id, context, primary)).updated, [primary]);
    assert.notEqual((await checkData()).primary, primary);
  });

  await step('forget a removed primary, and give an added node a copy', async () => {
    await operator.members.remove(id, (await checkData()).primary, context);
    await checkSentinels(4);
    await checkData();
    await operator.members.add(id, context);
    await checkSentinels(5);
  });

  await step('continue with two of them after Recover Quorum, and take the others back', async () => {
    const { replicas } = await checkData();
    const nodes = await nodesOf(id);
    const lost = nodes.filter(({ name }) => !replicas.slice(0, 2).includes(name));
    await begin(
      lost.map((node) => ({ kind: 'kill', node })),
      nodes,
    );
    await eventually(async () => assert.equal((await cluster.look()).state, 'noQuorum'), 120_000, 2_000);
    await eventually(() => operator.recovery.forecast(id, context.signal));
    await operator.recovery.recover(id, context, { force: true });
    await checkData(2);
    await Promise.all(lost.map((node) => containers.power(node.id, 'power_on')));
    await checkData();
    await checkSentinels(5);
  });
});

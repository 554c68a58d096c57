import assert from 'node:assert/strict';
import { it } from 'node:test';
import { REDIS_FOLDER } from '../../../src/protocol/redis';
import { begin, giveSmallDisks } from '../../faults/cluster/breakage';
import { checkHealth } from '../../faults/cluster/health';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import { startDrill, valkeyCli, waitForRedis } from '../rig/redis';
import { context } from '../rig/window';

const APP = 'store';
const IN_LOG_FOLDER = `cd ${REDIS_FOLDER}/*/appendonlydir`;
/** The commands before the gap take seconds to load, during which the server answers. */
const DAMAGE = String.raw`fs.appendFileSync(process.argv[1], "*2\r\n$4\r\nINCR\r\n$5\r\ncount\r\n".repeat(4e6) + "\0\0\r\n")`;

it('The log of a Redis', { timeout: 900_000 }, async (t) => {
  const { cluster, step } = await startDrill(t, 'logs', 3);
  const { id, operator } = cluster;
  const nodes = await nodesOf(id);
  await giveSmallDisks(nodes);
  await eventually(() => checkHealth(cluster, nodes));
  await operator.apps.create(id, APP, context);
  await operator.redis.add(id, APP, context);
  const { replicas } = await waitForRedis(cluster, APP);
  const node = nodes.find(({ name }) => name === replicas[0]) ?? assert.fail();
  const shell = (script: string) => cluster.onNode(node.name, 'sudo', 'sh', '-ec', script);
  const checkLog = () => shell(`${IN_LOG_FOLDER}; valkey-check-aof *.manifest | tail -n 1`);
  const readWarnings = async () => JSON.stringify((await cluster.look()).redis?.[0]?.warnings ?? assert.fail());
  assert.equal(await valkeyCli(cluster, APP, 'INCR count'), '1');

  await step('can be loaded again after its disk was full', async (each) => {
    const freeDisk = await begin([{ kind: 'full disk', node }], nodes);
    await eventually(async () => {
      await valkeyCli(cluster, APP, `SET page ${'x'.repeat(50_000)}`);
      assert.match(await readWarnings(), /can't write to the disk/);
    }).finally(freeDisk);
    await eventually(async () => assert.doesNotMatch(await readWarnings(), /can't write to the disk/));

    each.diagnostic(`At first: ${await checkLog()}`);
    await eventually(async () => assert.equal(await checkLog(), 'All AOF files and manifest are valid'));
  });

  await step('is set aside for a new copy if the server keeps failing in the middle of it', async () => {
    await shell(`systemctl stop deis-agent "deis-redis-server-*"; ${IN_LOG_FOLDER}
      node -e '${DAMAGE}' *.incr.aof; systemctl start deis-agent`);
    await waitForRedis(cluster, APP, 2);

    await waitForRedis(cluster, APP, 3, 300_000);
    assert.equal(await valkeyCli(cluster, APP, 'INCR count'), '2');
    assert.match(await shell(`ls ${REDIS_FOLDER}/*/aside`), /incr\.aof/);
  });
});

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { clusterTag } from '../../../src/core/model/cluster';
import { assertRunsAgent, assertUpkeep } from '../upgrade/agents';
import { buildRelease, needsRelease, readAgent } from '../upgrade/builds';
import { containers } from '../rig/nodes';
import { redisUrlOf, valkeyCli, waitForRedis } from '../rig/redis';
import { context, openCluster, openOperator, swarmSpec } from '../rig/window';

/** Its agents can take back a primary that they have handed over. */
const FIRST_WITH_REDIS = '8230fbec';
const USER = 'redis-upgrade';
const APP = 'store';

it('Update Nodes right after Add Redis', { timeout: 900_000, ...needsRelease(FIRST_WITH_REDIS) }, async (t) => {
  const old = await openOperator(USER, undefined, await buildRelease(FIRST_WITH_REDIS));
  const { id } = await old.clusters.create(swarmSpec('young', { instances: 3 }), context).finally(() => old.dispose());
  t.after(() => containers.destroy(clusterTag(id)));
  const operator = await openOperator(USER);
  t.after(() => operator.dispose());
  const cluster = openCluster(operator, id);

  // Today's extension works with those agents, and offers the update.
  await assertUpkeep(cluster, () => ({ isAgentOld: true }));
  await operator.apps.create(id, APP, context);
  await operator.redis.add(id, APP, context);
  assert.equal(await valkeyCli(cluster, APP, 'INCR count'), '1');
  const { primary, replicas } = await waitForRedis(cluster, APP);

  // The primary goes first, so that all other agents are still old.
  for (const [index, name] of [primary, ...replicas].entries()) {
    const began = performance.now();
    assert.deepEqual((await operator.updates.update(id, context, name)).updated, [name]);
    t.diagnostic(`${name} took ${Math.round((performance.now() - began) / 1000)} s.`);
    await assertRunsAgent(cluster, name, await readAgent('dist'));
    assert.notEqual((await waitForRedis(cluster, APP)).primary, name);
    assert.equal(await valkeyCli(cluster, APP, 'INCR count'), `${index + 2}`);
  }
  await assertUpkeep(cluster, () => undefined);
  const url = await redisUrlOf(cluster, APP);
  assert.equal(await cluster.onNode(primary, 'valkey-cli', '--no-auth-warning', '-u', url, 'GET', 'count'), '4');
});

import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { onMessage } from '../../onMessage';
import { context, slowDownBeforeStart } from '../core/window';
import { failure, NOTHING, one, SMALL, World } from './world';
import { SUITE_LIMIT } from '../../suiteLimit';

const SPEC = { ...SMALL, installPlatform: true, openPorts: true };

/** Lines of the progress at which the process dies, each once: the droplets' call is out, etcd forms, units are installed, pulled. */
const MOMENTS = [
  /^Create the droplets/,
  /^Wait for etcd: /,
  /^Install the platform: [1-9]/,
  /^Start the platform: [1-9]/,
];

describe('the practice process killed in mid-create, again and again', SUITE_LIMIT, () => {
  const world = new World();
  after(() => world.dispose());

  it('a setup whose practice process is killed again and again has three nodes, one key, one firewall and one tag', async () => {
    const operator = await world.open();
    const left = [...MOMENTS];
    const report = onMessage((message) => {
      slowDownBeforeStart(operator, message);
      if (left[0]?.test(message) === true) {
        left.shift();
        // After the call that this line announces has left; the process dies while it works on it.
        setTimeout(() => world.killPractice(), 20);
      }
    });
    let cluster: ClusterSnapshot | undefined;
    const controlled = { ...context(), report };
    let work = operator.clusters.create(SPEC, controlled);
    for (let tries = 0; cluster === undefined && tries < 10; tries++) {
      const outcome = await Promise.allSettled([work]);
      if (outcome[0].status === 'fulfilled') {
        cluster = outcome[0].value;
      } else {
        const error = await failure(work);
        assert.ok(
          ['resumeSetup', 'refresh', 'showLog'].includes(error.remedy),
          `${error.code} ${error.remedy}: ${error.message}`,
        );
        work = operator.clusters.resume(operator.snapshots()[0]?.id ?? '', controlled);
      }
    }

    assert.ok(cluster);
    assert.deepEqual(left, []);
    assert.deepEqual([cluster.state, cluster.problem], ['healthy', undefined]);
    assert.deepEqual(await world.holdings(), one(SPEC));
    await operator.clusters.destroy(cluster.id, context());
    assert.deepEqual(await world.holdings(), NOTHING);
  });
});

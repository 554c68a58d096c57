import assert from 'node:assert/strict';
import { sqlOn, waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { readRedisParts, waitForRedis } from '../rig/redis';
import type { OpenCluster } from '../rig/window';
import type { Observer } from './observer';
import { QUEUE } from './queue';

export const observeVoters = (cluster: OpenCluster): Observer => ({
  promise: 'commits wait for two standbys again, and exactly the five nodes elect the primary of Redis',

  async after() {
    const { primary } = await waitForDatabase(cluster);
    await waitForRedis(cluster, QUEUE, undefined, 300_000);
    const check = async (): Promise<void> => {
      assert.match(await sqlOn(cluster, primary, 'SHOW synchronous_standby_names'), /^ANY 2/);
      const { copies, members } = await waitForRedis(cluster, QUEUE);
      assert.deepEqual(members.toSorted(), copies.toSorted());
      for (const name of copies) assert.equal(await readRedisParts(cluster, name), 'proxy relay server');
    };
    await eventually(check, 180_000, 3_000);
  },
});

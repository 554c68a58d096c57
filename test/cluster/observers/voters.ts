import assert from 'node:assert/strict';
import { REDIS_FOLDER } from '../../../src/protocol/redis';
import { sqlOn, waitForDatabase } from '../rig/database';
import { eventually } from '../rig/eventually';
import { waitForRedis } from '../rig/redis';
import type { OpenCluster } from '../rig/window';
import type { Observer } from './observer';
import { QUEUE } from './queue';

/** Prints the number of other Sentinels, and the quorum. */
const READ_SENTINEL = `cd ${REDIS_FOLDER}/${QUEUE}-*; grep -c known-sentinel sentinel.conf; awk '/monitor/ { print $6 }' sentinel.conf`;

export const observeVoters = (cluster: OpenCluster): Observer => ({
  promise: 'commits wait for two standbys again, and each Sentinel knows exactly the four others',

  async after() {
    const { primary } = await waitForDatabase(cluster);
    const { copies } = await waitForRedis(cluster, QUEUE, undefined, 300_000);
    const check = async (): Promise<void> => {
      assert.match(await sqlOn(cluster, primary, 'SHOW synchronous_standby_names'), /^ANY 2/);
      for (const name of copies) assert.equal(await cluster.onNode(name, 'sudo', 'sh', '-c', READ_SENTINEL), '4\n3');
    };
    await eventually(check, 180_000, 3_000);
  },
});

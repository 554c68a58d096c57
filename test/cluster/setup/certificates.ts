import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { SWARM_FOLDER } from '../../../src/protocol/upkeep';
import { eventuallyInCloud } from '../rig/eventually';
import type { OpenCluster } from '../rig/window';

export const NODE_CERTIFICATE = `${SWARM_FOLDER}/certificates/swarm-node.crt`;

/** Waits until Swarm's certificate on every node lasts that many more days. */
export const assertCertificatesLast = (cluster: OpenCluster, days = 3_650): Promise<void> =>
  eventuallyInCloud(async () => {
    for (const { name } of (await cluster.look()).nodes) {
      const { validTo } = new X509Certificate(await cluster.onNode(name, 'sudo', 'cat', NODE_CERTIFICATE));
      assert.equal(Math.round((Date.parse(validTo) - Date.now()) / 86_400_000), days, `${name}: ${validTo}`);
    }
  }, 60_000);

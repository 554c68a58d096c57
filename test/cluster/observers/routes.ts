import assert from 'node:assert/strict';
import { HAPROXY_CONFIG } from '../../../src/agent/router/haproxyConfig';
import { eventually } from '../rig/eventually';
import type { OpenCluster } from '../rig/window';
import type { Observer } from './observer';

/** The other side may reboot unseen, and other apps may then get the ports of its processes. */
export const observeRoutes = (cluster: OpenCluster): Observer => ({
  promise: 'a router that is cut off forgets the processes of the other side',

  async during({ kind, lost, others }) {
    if (kind !== 'split') return;
    const assertHasForgotten = async (name: string): Promise<void> => {
      const config = await cluster.onNode(name, 'sudo', 'cat', HAPROXY_CONFIG);
      for (const { address } of others) assert.ok(!config.includes(` ${address}:`), config);
    };
    for (const { name } of lost) await eventually(() => assertHasForgotten(name), 90_000, 3_000);
  },
});

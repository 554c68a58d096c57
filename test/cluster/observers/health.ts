import assert from 'node:assert/strict';
import { checkHealth } from '../../faults/cluster/health';
import { assertFormed } from '../setup/formed';
import { eventually } from '../rig/eventually';
import { nodesOf } from '../rig/nodes';
import type { OpenCluster } from '../rig/window';
import type { Observer } from './observer';

/** The leader spreads the processes of one app at a time. */
export const HEAL_MS = 480_000;
/** A look at the cluster logs in to every node. */
export const LOOK_MS = 3_000;

/** Waits until all nodes vote, and each app runs on three of them. Gives the leader. */
export const waitForHealth = (cluster: OpenCluster) =>
  eventually(async () => await checkHealth(cluster, await nodesOf(cluster.id)), HEAL_MS, LOOK_MS);

export const observeHealth = (cluster: OpenCluster): Observer => ({
  promise: 'the tree shows the outage, and the cluster becomes whole again',

  during: ({ kind, others, hasQuorum }) =>
    eventually(
      async () => {
        const { state, quorum, summary } = await cluster.look();
        assert.equal(state, hasQuorum ? 'atRisk' : 'noQuorum', summary);
        if (kind !== 'powerCut') assert.equal(quorum?.up, others.length, summary);
      },
      HEAL_MS,
      LOOK_MS,
    ),

  async after() {
    await waitForHealth(cluster);
    const names = (await nodesOf(cluster.id)).map(({ name }) => name).sort();
    await eventually(() => assertFormed(cluster, names), HEAL_MS, LOOK_MS);
  },
});

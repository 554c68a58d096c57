/** Checks of which agent runs on a cluster's nodes. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type { NodeUpkeep } from '../../../src/core/model/snapshot';
import { askAgent } from '../rig/database';
import { eventually } from '../rig/eventually';
import type { OpenCluster } from '../rig/window';

export const SETTLE_MS = 60_000;

/** Waits until the Clusters view would show these notes, such as "old agent", on the nodes. */
export const assertUpkeep = (cluster: OpenCluster, expected: (name: string) => NodeUpkeep | undefined): Promise<void> =>
  eventually(async () => {
    for (const { name, upkeep } of (await cluster.look()).nodes) assert.deepEqual(upkeep, expected(name), name);
  }, SETTLE_MS);

/** Fails unless the agent that runs on the node is exactly `program`. Gives the node's status. */
export async function assertRunsAgent(cluster: OpenCluster, name: string, program: string) {
  const status = await askAgent(cluster, name, 'status', {});
  assert.equal(status.agent.sha256, createHash('sha256').update(program).digest('hex'), `${name} runs another agent.`);
  return status;
}

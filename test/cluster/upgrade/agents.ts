/** Updates a cluster's nodes, and checks which agent runs on them. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type { NodeUpkeep } from '../../../src/core/model/cluster/snapshot';
import { runCommand } from '../../../src/core/ssh/command';
import type { UpdateResult } from '../../../src/core/upkeep/updateOperations';
import { AGENT_PATH, UNITS } from '../../../src/protocol';
import { onMessage } from '../../onMessage';
import { askAgent } from '../rig/database';
import { eventuallyInCloud } from '../rig/eventually';
import { context, type OpenCluster } from '../rig/window';
import { underRequests } from '../setup/underRequests';

export const SETTLE_MS = 60_000;

/** Waits until the Clusters view would show these notes, such as "old agent", on the nodes. */
export const assertUpkeep = (cluster: OpenCluster, expected: (name: string) => NodeUpkeep | undefined): Promise<void> =>
  eventuallyInCloud(async () => {
    for (const { name, upkeep } of (await cluster.look()).nodes) assert.deepEqual(upkeep, expected(name), name);
  }, SETTLE_MS);

/** Fails unless the agent that runs on the node is exactly `program`. Gives the node's status. */
export async function assertRunsAgent(cluster: OpenCluster, name: string, program: string) {
  const status = await askAgent(cluster, name, 'status', {});
  assert.equal(status.agent.sha256, createHash('sha256').update(program).digest('hex'), `${name} runs another agent.`);
  return status;
}

/** Replaces only the agent's program, also with an older one. */
export async function putAgent(cluster: OpenCluster, name: string, program: string): Promise<void> {
  const command = ['sudo', 'sh', '-c', `cat > ${AGENT_PATH} && systemctl restart ${UNITS.agent}`];
  const node = await cluster.operator.nodes.connect(cluster.id, name);
  await runCommand(node, command, { stdin: program }).finally(() => node.dispose());
  await eventuallyInCloud(async () => assert.ok((await assertRunsAgent(cluster, name, program)).hasQuorum), SETTLE_MS);
}

/** Runs Update Nodes for all nodes or for one, while visitors use the site. A failed visit rejects only `visits`. */
export async function updateUnderRequests(cluster: OpenCluster, name?: string, onProgress?: (text: string) => void) {
  let update: Promise<UpdateResult> | undefined;
  const visits = underRequests(cluster, (tellVisitors) => {
    const report = onMessage((text) => {
      tellVisitors(text);
      onProgress?.(text);
    });
    update = cluster.operator.updates.update(cluster.id, { ...context, report }, name);
    return update;
  });
  await Promise.allSettled([visits]);
  return { updated: (await update)?.updated, visits };
}

import type { NodeStatus } from '../../../protocol';
import { onAnyNode, withNode } from '../../../core/ssh/nodes';
import { waitFor } from '../../../core/steps/poll';
import { tryAgain } from '../../../core/steps/tryAgain';
import type { Run } from '../../../core/ports/step';
import { AgentFailure, callAgent, callCluster, readStatus, readStatusInQuorum } from '../client';
import { joinStep } from './swarmStep';

/** Old managers join one at a time. */
const REJOIN_MS = 5 * 60_000;

export const readNodeStatus = (run: Run, name: string): Promise<NodeStatus> =>
  withNode(run, name, (node) => readStatus(node, run.signal));

/** The swarm as a node with quorum sees it, other than `except`. */
export const readClusterStatus = (run: Run, except?: string): Promise<NodeStatus> =>
  onAnyNode(run, async (node, name) => {
    if (name === except)
      throw new AgentFailure('noQuorum', `No node other than ${name} can reach a Swarm leader. ${tryAgain(run)}`);
    return await readStatusInQuorum(node, run.signal);
  });

/** The others still list a node whose Swarm has failed. */
export const isManagerIn = (cluster: NodeStatus, { nodeId, upkeep }: NodeStatus): boolean =>
  upkeep?.swarmFailure === undefined && cluster.members.some(({ id, isManager }) => isManager && id === nodeId);

/** Makes a node a manager again that has left or failed to start, or was demoted, removed or left behind by Recover Quorum. */
export async function rejoin(run: Run, name: string): Promise<void> {
  // In this order: a node that joins meanwhile is in the later list.
  const own = await readNodeStatus(run, name);
  const cluster = await readClusterStatus(run, name);
  // The agent of a manager that missed a recovery rejoins by itself. Forcing it to leave at that moment would cost the swarm a vote.
  const isLeftBehind = own.nodeId !== undefined && own.recoveredAt !== cluster.recoveredAt;
  if (!isLeftBehind && !isManagerIn(cluster, own)) {
    const old = cluster.members.filter(
      ({ id, address, state, isManager, isReachable }) =>
        id === own.nodeId || (address === own.address && (isManager ? !isReachable : state === 'down')),
    );
    for (const { id } of old) await callCluster(run, 'removeMember', { nodeId: id });
    if (own.nodeId !== undefined || own.upkeep?.swarmFailure !== undefined)
      await withNode(run, name, (node) => callAgent(node, 'leave', {}, run.signal));
    await joinStep.apply({ ...run, scope: [name] });
  }
  const hasJoined = async (): Promise<boolean> => {
    const now = await readNodeStatus(run, name);
    return now.hasQuorum && isManagerIn(await readClusterStatus(run, name), now);
  };
  await waitFor(run, hasJoined, {
    timeoutMs: REJOIN_MS,
    message: `${name} did not join the swarm within 5 minutes. Check the journal of deis-agent on that node, or power the node off and replace it later. ${tryAgain(run)}`,
  });
}

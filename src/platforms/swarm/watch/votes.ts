import { quorumSize } from '../../../core/model/quorum';
import type { NodeConnection } from '../../../core/ports/nodeConnection';
import type { Votes } from '../../../core/ports/platformTraits';
import type { NodeStatus } from '../../../protocol';
import { readStatus, AgentFailure } from '../client';

/** After the death of a leader, the others were without one for 8 to 22 s. */
const ELECTION_MS = 30_000;

/** The agent also answers while Docker is down, and on a node that is in no swarm. */
async function readManager(node: NodeConnection, signal?: AbortSignal): Promise<NodeStatus & { nodeId: string }> {
  const { nodeId, ...status } = await readStatus(node, signal);
  const { name } = node.endpoint;
  if (!status.parts.docker)
    throw new AgentFailure('agentDown', `Docker on ${name} does not answer. Run Repair Cluster.`);
  if (nodeId === undefined) throw new AgentFailure('notMember', `${name} is not part of a swarm. Run Replace Node.`);
  return { ...status, nodeId, members: status.members.filter(({ isManager }) => isManager) };
}

/** The managers, as the agent of each node sees them. */
export const swarmVotes: Votes = {
  hasQuorum: async (node, signal) => (await readManager(node, signal)).hasQuorum,
  async readRole(node, signal) {
    const { nodeId, hasQuorum, members, upkeep } = await readManager(node, signal);
    const leaderId = members.find(({ isLeader }) => isLeader)?.id;
    // Agents notice within seconds that others are unreachable, long before an election times out.
    const reachesTooFew = members.filter(({ answers }) => answers).length < quorumSize(members.length);
    // A Swarm that can't start reaches no other one, even if the agents do.
    const isCutOff = !hasQuorum && (reachesTooFew || upkeep?.swarmFailure !== undefined);
    return { memberId: nodeId, isCutOff, ...(leaderId === undefined ? {} : { leaderId }) };
  },
  listMembers: async (node, signal) =>
    (await readManager(node, signal)).members.map(({ id, address }) => ({
      id,
      machineId: id,
      addresses: address === '' ? [] : [address],
      hasStarted: address !== '',
    })),
  electionMs: () => ELECTION_MS,
};

/** Old and new agents run side by side, and any node may become the leader. So a feature is stored only when every node knows it. */
import { joinNames } from '../../core/model/format';
import { AgentError } from '../errors';
import { OLDEST_AGENT, oldAgentsMessage, VERSION } from '../../protocol';
import type { ClusterView } from './clusterView';
import { AGENT_LABEL, updateNode } from './members';
import type { Peers } from './peers';

interface Cluster {
  readonly view: Pick<ClusterView, 'known' | 'hasQuorum'>;
  readonly peers: Pick<Peers, 'lastReport'>;
}

/** The names of the nodes whose agent is older than `version`. Agents of version 1 do not state theirs. */
export const findOlderAgents = ({ view, peers }: Cluster, version: number): string[] =>
  view.known.members
    .filter((member) => ((peers.lastReport(member.address) ?? member).agentVersion ?? 1) < version)
    .map(({ hostname }) => hostname)
    .sort();

/** `feature` is the subject of a sentence. @throws AgentError oldAgents */
export function requireAgents(cluster: Cluster, version: number, feature: string): void {
  const older = findOlderAgents(cluster, version);
  if (older.length > 0) throw new AgentError('oldAgents', oldAgentsMessage(feature, joinNames(older)));
}

/** For every request but the frozen ones, for a push and for the terminal. @throws AgentError oldAgents */
export const requireFloor = (cluster: Cluster, feature = 'This'): void => requireAgents(cluster, OLDEST_AGENT, feature);

/** Stores this agent's version in Swarm, so that it is known while the node is down. */
export async function publishVersion({ view }: Cluster): Promise<void> {
  const own = view.known.members.find(({ id }) => id === view.known.nodeId);
  if (!view.hasQuorum || own === undefined || own.agentVersion === VERSION) return;
  await updateNode(own.id, ({ Labels }) => ({ Labels: { ...Labels, [AGENT_LABEL]: `${VERSION}` } }));
}

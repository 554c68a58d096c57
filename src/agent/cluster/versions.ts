/** Old and new agents run side by side, and any node may become the leader. So a feature is stored only when every node knows it. */
import { joinNames } from '../../core/model/format';
import { AgentError } from '../errors';
import { OLDEST_AGENT, oldAgentsMessage, VERSION } from '../../protocol';
import type { ClusterView } from './clusterView';
import { AGENT_LABEL, updateNode, type SwarmMember } from './members';
import type { Peers } from './peers';

interface Cluster {
  readonly view: Pick<ClusterView, 'known' | 'hasQuorum'>;
  readonly peers: Pick<Peers, 'lastReport'>;
}

/** Undefined: the node is still joining, and has not told its version yet. Agents of version 1 never tell it. */
export function agentVersionOf({ peers }: Pick<Cluster, 'peers'>, member: SwarmMember): number | undefined {
  const report = peers.lastReport(member.address);
  return (report ?? member).agentVersion ?? (report === undefined && member.state !== 'down' ? undefined : 1);
}

/** The names of the nodes whose agent is older than `version`. */
export const findOlderAgents = (cluster: Cluster, version: number): string[] =>
  cluster.view.known.members
    .filter((member) => (agentVersionOf(cluster, member) ?? version) < version)
    .map(({ hostname }) => hostname)
    .sort();

/** `feature` is the subject of a sentence. @throws AgentError oldAgents */
export function requireAgents(cluster: Cluster, version: number, feature: string): void {
  const older = findOlderAgents(cluster, version);
  if (older.length === 0) return;
  const hasDown = cluster.view.known.members.some(
    ({ hostname, state }) => older.includes(hostname) && state === 'down',
  );
  const first = hasDown ? ' A node that is down must first be powered on, replaced or removed.' : '';
  throw new AgentError('oldAgents', oldAgentsMessage(feature, joinNames(older)) + first);
}

/** For every request but the frozen ones, for a push and for the terminal. @throws AgentError oldAgents */
export const requireFloor = (cluster: Cluster, feature = 'This'): void => requireAgents(cluster, OLDEST_AGENT, feature);

/** Stores this agent's version in Swarm, so that it is known while the node is down. */
export async function publishVersion({ view }: Cluster): Promise<void> {
  const own = view.known.members.find(({ id }) => id === view.known.nodeId);
  if (!view.hasQuorum || own === undefined || own.agentVersion === VERSION) return;
  await updateNode(own.id, ({ Labels }) => ({ Labels: { ...Labels, [AGENT_LABEL]: `${VERSION}` } }));
}

import * as v from 'valibot';
import type { Member } from '../../protocol';
import { Labels, readDocker, callDocker, Version } from '../docker/api';

/** Marks a node that the leader has paused or drained. */
export const HELD_LABEL = 'deis.held';
/** The version of the node's agent. */
export const AGENT_LABEL = 'deis.agent';

export const SwarmNode = v.object({
  ID: v.string(),
  Version,
  Spec: v.looseObject({ Role: v.string(), Availability: v.optional(v.string()), Labels }),
  Description: v.optional(v.object({ Hostname: v.optional(v.string(), '') }), {}),
  Status: v.object({ State: v.string(), Addr: v.optional(v.string(), '') }),
  ManagerStatus: v.optional(
    v.object({ Leader: v.optional(v.boolean(), false), Reachability: v.string(), Addr: v.string() }),
  ),
});

type NodeSpec = v.InferOutput<typeof SwarmNode>['Spec'];

/** `edit` returns the fields to change. Swarm refuses the write if the node has changed since the read. */
export async function updateNode(id: string, edit: (spec: NodeSpec) => Partial<NodeSpec>): Promise<void> {
  const node = await readDocker(SwarmNode, `/nodes/${id}`);
  const json = { ...node.Spec, ...edit(node.Spec) };
  await callDocker(`/nodes/${id}/update`, { query: { version: node.Version.Index }, json });
}

export type SwarmMember = Omit<Member, 'answers'>;

export async function readMembers(idleMs = 10_000): Promise<SwarmMember[]> {
  const nodes = await readDocker(v.array(SwarmNode), '/nodes', { idleMs });
  return nodes
    .map(({ ID, Spec, Description, Status, ManagerStatus }) => ({
      id: ID,
      hostname: Description.Hostname,
      address: (ManagerStatus ?? Status).Addr.replace(/:\d+$/, '').replace(/^0\.0\.0\.0$/, ''),
      isManager: ManagerStatus !== undefined,
      isLeader: ManagerStatus?.Leader === true,
      isReachable: ManagerStatus?.Reachability === 'reachable',
      state: Status.State,
      availability: Spec.Availability,
      isHeld: HELD_LABEL in Spec.Labels,
      agentVersion: Number(Spec.Labels[AGENT_LABEL]) || undefined,
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** A leader that has lost its majority goes on answering for a while, so an answer alone proves nothing. */
export function hasMajority(members: readonly SwarmMember[]): boolean {
  const managers = members.filter((member) => member.isManager);
  return (
    managers.some((member) => member.isLeader) &&
    managers.filter((member) => member.isReachable).length > managers.length / 2
  );
}

const Info = v.object({
  Swarm: v.object({
    NodeID: v.string(),
    LocalNodeState: v.string(),
    Error: v.optional(v.string(), ''),
    ControlAvailable: v.boolean(),
    Cluster: v.nullish(v.object({ ID: v.string() })),
  }),
});
export type OwnSwarm = v.InferOutput<typeof Info>['Swarm'];

/** This node's own part in a swarm. Without quorum, Docker answers only after it has waited up to 20 s for a leader. */
export const readOwnSwarm = async (): Promise<OwnSwarm> => (await readDocker(Info, '/info', { idleMs: 30_000 })).Swarm;

import * as v from 'valibot';
import { ignoreMissing, isConflict, patiently, readDocker, removeFromDocker, tellDocker, Version } from '../docker/api';
import { AgentError } from '../errors';
import { PORTS, type Input, type Result } from '../protocol';
import { every, MINUTE, Queue, SECOND } from '../system/timing';
import { readMembers, readOwnSwarm, SwarmNode } from './members';
import { createClusterRecord, storeRecovery } from './records';
import type { ClusterView } from './clusterView';

const SLOW = { idleMs: 100 * SECOND };

const membership = new Queue();

/** A request that is repeated after a lost connection waits for the first. `status` shows the change at once. */
export const changeMembers = (view: ClusterView, work: () => Promise<void>): Promise<void> =>
  membership.run(async () => {
    await work();
    await view.refresh().catch(() => undefined);
  });

const addresses = (address: string) => ({
  ListenAddr: `${address}:${PORTS.swarm}`,
  AdvertiseAddr: `${address}:${PORTS.swarm}`,
  DataPathAddr: address,
});

async function waitUntil(what: string, holds: () => Promise<boolean>): Promise<void> {
  for await (const waited of every(50)) {
    if (await holds().catch(() => false)) return;
    if (waited > MINUTE) throw new Error(`${what} within a minute. Try again.`);
  }
}

const waitUntilManager = (): Promise<void> =>
  waitUntil('The node did not become a manager', async () => {
    const { NodeID } = await readOwnSwarm();
    return (await readMembers()).some(
      ({ id, isReachable, state }) => id === NodeID && isReachable && state === 'ready',
    );
  });

const SWARM_SETTINGS = {
  // An old task, its failed successor with its log, and the next try.
  Orchestration: { TaskHistoryRetentionLimit: 3 },
  // With the default of 5 s, the processes of a dead node return about 18 s later.
  Dispatcher: { HeartbeatPeriod: 2e9 },
};

/** Docker's init stores them last, and only tries once. If another write comes between, it fails and leaves a swarm without them. */
async function storeSwarmSettings(): Promise<void> {
  const swarm = await readDocker(v.object({ Version, Spec: v.looseObject({}) }), '/swarm');
  const json = { ...swarm.Spec, ...SWARM_SETTINGS };
  await tellDocker('/swarm/update', { query: { version: swarm.Version.Index }, json });
}

export async function initSwarm(address: string): Promise<void> {
  if ((await readOwnSwarm()).LocalNodeState === 'inactive') {
    const json = {
      ...addresses(address),
      // The default, 10.0.0.0/8, is where clouds have their private networks.
      DefaultAddrPool: ['198.18.0.0/16'],
      // Without it Swarm's allocator does not start, and no task gets its port.
      SubnetSize: 24,
      Spec: SWARM_SETTINGS,
    };
    await tellDocker('/swarm/init', { json, ...SLOW }).catch((error: unknown) => {
      if (!isConflict(error)) throw error;
    });
  }
  await waitUntilManager();
  await patiently(storeSwarmSettings);
  await patiently(createClusterRecord);
  // It needs IPVS, and nothing here uses it.
  await removeFromDocker('/networks/ingress');
}

/** Raft adds one member at a time, so the answer waits until the node at `after` has its vote. */
export async function invite(address: string, after?: string): Promise<Result<'invite'>> {
  if (after !== undefined) {
    await waitUntil(`${after} did not get its vote`, async () =>
      (await readMembers()).some((member) => member.address === after && member.isReachable),
    );
  }
  const swarm = await readDocker(v.object({ ID: v.string(), JoinTokens: v.object({ Manager: v.string() }) }), '/swarm');
  return { swarmId: swarm.ID, token: swarm.JoinTokens.Manager, address };
}

export async function joinSwarm(address: string, invitation: Input<'join'>): Promise<void> {
  const own = await readOwnSwarm();
  if (own.LocalNodeState === 'inactive') {
    const json = {
      ...addresses(address),
      RemoteAddrs: [`${invitation.address}:${PORTS.swarm}`],
      JoinToken: invitation.token,
    };
    await tellDocker('/swarm/join', { json, ...SLOW });
  } else if (own.Cluster?.ID !== invitation.swarmId) {
    throw new AgentError('taken', 'The node is in another swarm, or has lost its own. Make it leave first.');
  }
  await waitUntilManager();
}

export async function removeMember(nodeId: string): Promise<void> {
  if ((await readOwnSwarm()).NodeID === nodeId)
    throw new AgentError('invalidInput', "A node can't remove itself. Ask another node.");
  const read = () => readDocker(SwarmNode, `/nodes/${nodeId}`).catch(ignoreMissing);
  await patiently(async () => {
    const node = await read();
    // After a forced start the others are managers without a vote, and Swarm refuses to demote those.
    if (node?.ManagerStatus === undefined || node.Spec.Role !== 'manager') return;
    const json = { ...node.Spec, Role: 'worker' };
    await tellDocker(`/nodes/${nodeId}/update`, { query: { version: node.Version.Index }, json });
  });
  // Swarm refuses to remove a node that still has a vote.
  await waitUntil('The node did not give up its vote', async () => (await read())?.ManagerStatus === undefined);
  await patiently(() => removeFromDocker(`/nodes/${nodeId}`, { force: true }));
}

export async function leaveSwarm(): Promise<void> {
  if ((await readOwnSwarm()).LocalNodeState !== 'inactive')
    await tellDocker('/swarm/leave', { query: { force: true }, ...SLOW });
}

export async function recoverQuorum(view: ClusterView, address: string, at: number): Promise<void> {
  if (view.hasQuorum && (view.known.state.cluster?.recoveredAt ?? 0) >= at) return;
  await tellDocker('/swarm/init', { json: { ...addresses(address), ForceNewCluster: true }, ...SLOW });
  await waitUntilManager();
  const { NodeID } = await readOwnSwarm();
  for (const { id } of await patiently(readMembers)) if (id !== NodeID) await removeMember(id);
  // Last, so that no old manager reads it and takes itself for a member.
  await patiently(() => storeRecovery(at));
}

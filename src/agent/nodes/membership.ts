import { rename, rm } from 'node:fs/promises';
import pLimit from 'p-limit';
import * as v from 'valibot';
import type { Handlers } from '../apps/agent';
import { ignoreMissing, isConflict, patiently, readDocker, removeFromDocker, callDocker } from '../docker/api';
import { LABEL, listContainers, removeContainer } from '../docker/containers';
import { AgentError } from '../errors';
import { PORTS, UNITS, type Input, type Result } from '../../protocol';
import { mustRun } from '../system/program';
import { every, MINUTE, SECOND } from '../system/timing';
import { SWARM_FOLDER } from '../../protocol/upkeep';
import { readMembers, readOwnSwarm, SwarmNode, updateNode } from '../cluster/members';
import { hasFailed } from '../cluster/swarmFailure';
import { createClusterRecord, storeRecovery } from '../cluster/clusterRecord';
import type { ClusterView } from '../cluster/clusterView';
import { FIRST_SETTINGS, storeSwarmSettings } from '../cluster/swarmSettings';
import { fallBackTo, reportIfUnexpected } from '../system/unexpected';
import { isBusy } from '../system/queue';

const SLOW = { idleMs: 100 * SECOND };

const membership = pLimit(1);

export const isChangingMembers = (): boolean => isBusy(membership);

/** A request that is repeated after a lost connection waits for the first. `status` shows the change at once. */
export const changeMembers = (view: ClusterView, work: () => Promise<void>): Promise<void> =>
  membership(async () => {
    await work();
    await view.refresh().catch(reportIfUnexpected);
  });

const addresses = (address: string) => ({
  ListenAddr: `${address}:${PORTS.swarm}`,
  AdvertiseAddr: `${address}:${PORTS.swarm}`,
  DataPathAddr: address,
});

async function waitUntil(what: string, holds: () => Promise<boolean>): Promise<void> {
  for await (const waited of every(50)) {
    if (await holds().catch(fallBackTo(false))) return;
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

/** An init that ends with a conflict has started the swarm, and has only failed to store its settings. */
function ignoreConflict(error: unknown): void {
  if (!isConflict(error)) throw error;
}

async function initSwarm(address: string): Promise<void> {
  if ((await readOwnSwarm()).LocalNodeState === 'inactive') {
    const json = {
      ...addresses(address),
      // The default, 10.0.0.0/8, is where clouds have their private networks.
      DefaultAddrPool: ['198.18.0.0/16'],
      // Without it Swarm's allocator does not start, and no task gets its port.
      SubnetSize: 24,
      Spec: FIRST_SETTINGS,
    };
    await callDocker('/swarm/init', { json, ...SLOW }).catch(ignoreConflict);
  }
  await waitUntilManager();
  await patiently(() => storeSwarmSettings(FIRST_SETTINGS));
  await patiently(createClusterRecord);
  // It needs IPVS, and nothing here uses it.
  await removeFromDocker('/networks/ingress');
}

const Swarm = v.object({
  ID: v.string(),
  JoinTokens: v.object({ Manager: v.string() }),
  RootRotationInProgress: v.boolean(),
});

/** The join token changes when a rotation of the certificate authority ends. That takes seconds, unless it waits for a node that is down. */
async function waitForLastingToken(): Promise<void> {
  for await (const waited of every(100)) {
    if (!(await readDocker(Swarm, '/swarm')).RootRotationInProgress || waited > 20 * SECOND) return;
    if ((await readMembers()).some(({ state }) => state === 'down')) return;
  }
}

/** Raft adds one member at a time, so the answer waits until the node at `after` has its vote. */
export async function invite(address: string, after?: string): Promise<Result<'invite'>> {
  if (after !== undefined) {
    await waitUntil(`${after} did not get its vote`, async () =>
      (await readMembers()).some((member) => member.address === after && member.isReachable),
    );
  }
  await waitForLastingToken();
  const swarm = await readDocker(Swarm, '/swarm');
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
    await callDocker('/swarm/join', { json, ...SLOW });
  } else if (own.Cluster?.ID !== invitation.swarmId) {
    throw new AgentError(
      'taken',
      'The node belongs to another swarm, or has lost contact with its own. It must leave that swarm first.',
    );
  }
  await waitUntilManager();
}

async function removeMember(nodeId: string): Promise<void> {
  if ((await readOwnSwarm()).NodeID === nodeId)
    throw new AgentError('invalidInput', "A node can't remove itself. Ask another node.");
  const read = () => readDocker(SwarmNode, `/nodes/${nodeId}`).catch(ignoreMissing);
  await patiently(async () => {
    const node = await read();
    // After a forced start the others are managers without a vote, and Swarm refuses to demote those.
    if (node?.ManagerStatus === undefined || node.Spec.Role !== 'manager') return;
    await updateNode(nodeId, () => ({ Role: 'worker' }));
  });
  // Swarm refuses to remove a node that still has a vote.
  await waitUntil('The node did not give up its vote', async () => (await read())?.ManagerStatus === undefined);
  await patiently(() => removeFromDocker(`/nodes/${nodeId}`, { force: true }));
}

export async function leaveSwarm(): Promise<void> {
  const own = await readOwnSwarm();
  if (own.LocalNodeState !== 'inactive') await callDocker('/swarm/leave', { query: { force: true }, ...SLOW });
  // Swarm does not know the containers of scheduled jobs.
  for (const { Id } of await listContainers([LABEL.job], { all: true }).catch(fallBackTo([])))
    await removeContainer(Id).catch(reportIfUnexpected);
  // Docker removes the stopped containers of the apps only if Swarm was running.
  if (hasFailed(own))
    await callDocker('/containers/prune', {
      filters: { label: [LABEL.app, 'com.docker.swarm.task.id'] },
      ...SLOW,
    }).catch(reportIfUnexpected);
}

/**
 * A forced start accepts an expired certificate and renews it, but Docker refuses one after Swarm has failed. Without this one file, Docker
 * does not try to start Swarm, and leaves its data alone. The forced start writes the file again.
 */
async function withoutFailedSwarm(forceStart: () => Promise<void>): Promise<void> {
  const file = `${SWARM_FOLDER}/docker-state.json`;
  const restartDocker = () => mustRun(['systemctl', 'restart', UNITS.docker]);
  await rename(file, `${file}.aside`);
  try {
    await restartDocker();
    await forceStart();
  } catch (error) {
    await rename(`${file}.aside`, file);
    await restartDocker();
    throw error;
  }
  await rm(`${file}.aside`);
}

async function recoverQuorum(view: ClusterView, address: string, at: number): Promise<void> {
  if (view.hasQuorum && (view.known.state.cluster?.recoveredAt ?? 0) >= at) return;
  const json = { ...addresses(address), ForceNewCluster: true };
  const forceStart = () => callDocker('/swarm/init', { json, ...SLOW }).catch(ignoreConflict);
  await (hasFailed(await readOwnSwarm()) ? view.whileFrozen(() => withoutFailedSwarm(forceStart)) : forceStart());
  await waitUntilManager();
  const { NodeID } = await readOwnSwarm();
  for (const { id } of await patiently(readMembers)) if (id !== NodeID) await removeMember(id);
  // Before the first invitation, because it may change the join token.
  await patiently(storeSwarmSettings);
  // Last, so that no old manager reads it and mistakes itself for a member.
  await patiently(() => storeRecovery(at));
}

export const NODE_HANDLERS = {
  init: (agent) => changeMembers(agent.view, () => initSwarm(agent.address)),
  invite: ({ address }, _, { after }) => invite(address, after),
  join: (agent, _, invitation) => changeMembers(agent.view, () => joinSwarm(agent.address, invitation)),
  removeMember: (agent, _, { nodeId }) => changeMembers(agent.view, () => removeMember(nodeId)),
  leave: (agent) => changeMembers(agent.view, leaveSwarm),
  recover: (agent, _, { at }) => changeMembers(agent.view, () => recoverQuorum(agent.view, agent.address, at)),
} satisfies Partial<Handlers>;

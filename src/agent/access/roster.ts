/** What the computers that manage the cluster share. It is part of the cluster's record, where older agents keep it without reading it. */
import * as v from 'valibot';
import { accessKeySchema, describeBusyCluster, LEASE_MINUTES } from '../../core/model/cluster/access';
import type { Input, Result } from '../../protocol';
import { Roster, ROSTER_VERSION, Work } from '../../protocol/access';
import type { Agent } from '../apps/agent';
import { AgentError } from '../errors';
import { MINUTE, SECOND } from '../system/timing';
import { addressesOf } from '../cluster/clusterView';
import { CLUSTER_NAME } from '../cluster/clusterRecord';
import { readState } from '../cluster/state';
import { update } from '../cluster/recordStore';
import { findOlderAgents, requireAgents } from '../cluster/versions';
import { reportIfUnexpected } from '../system/unexpected';

/** `revoked` has fingerprints, oldest first. */
const Access = v.looseObject({ keys: v.array(v.looseObject(accessKeySchema.entries)), revoked: v.array(v.string()) });
export type Access = v.InferOutput<typeof Access>;

const Shared = v.looseObject({
  access: v.optional(Access),
  roster: v.optional(Roster),
  lease: v.optional(v.looseObject({ id: v.string(), work: Work, renewedAt: v.number() })),
});
type Shared = v.InferOutput<typeof Shared>;

export const updateShared = (edit: (record: Shared) => Shared): Promise<Shared> => update(CLUSTER_NAME, Shared, edit);

export const knownAccess = ({ view }: Agent): Access | undefined =>
  v.parse(v.optional(Access), view.known.state.cluster?.['access']);

const timeOf = ({ peers }: Agent): number => peers.time ?? Date.now();

/** The work of the lease, unless that has expired. A clock that was set back must not prolong it. */
const workOf = (agent: Agent, { lease }: Shared): Result<'readRoster'>['work'] =>
  lease !== undefined && Math.abs(timeOf(agent) - lease.renewedAt) < LEASE_MINUTES * MINUTE ? lease.work : undefined;

function refuseIfBusy(agent: Agent, record: Shared): void {
  const work = workOf(agent, record);
  if (work !== undefined) throw new AgentError('busy', describeBusyCluster(work));
}

/** An expired lease can still be renewed, as long as no other computer has written in between. */
function withRenewedLease(agent: Agent, record: Shared, id: string): Shared {
  if (record.lease?.id === id) return { ...record, lease: { ...record.lease, renewedAt: timeOf(agent) } };
  throw new AgentError(
    'busy',
    'This computer lost contact with the cluster, and another computer has taken over. Check the nodes, and run Resume Setup if a change is not finished.',
  );
}

function describe(agent: Agent, record: Shared, isCurrent: boolean): Result<'readRoster'> {
  const { roster } = record;
  return {
    isSupported: roster !== undefined || findOlderAgents(agent, ROSTER_VERSION).length === 0,
    isCurrent,
    members: addressesOf(agent.view.known.members.filter(({ isManager }) => isManager)),
    roster,
    work: isCurrent ? workOf(agent, record) : undefined,
    leaseId: record.lease?.id,
    keys: record.access?.keys ?? [],
    appliedKeys: agent.appliedKeys,
  };
}

/** Without quorum, what this node knew last. */
export async function readRoster(agent: Agent): Promise<Result<'readRoster'>> {
  const { view } = agent;
  const current = view.hasQuorum ? (await readState(3 * SECOND).catch(reportIfUnexpected))?.cluster : undefined;
  return describe(agent, v.parse(Shared, current ?? view.known.state.cluster ?? {}), current !== undefined);
}

export async function storeRoster(agent: Agent, { roster, leaseId }: Input<'storeRoster'>): Promise<void> {
  await updateShared((record) => {
    const { revision = 0 } = record.roster ?? {};
    if (leaseId !== undefined) {
      const renewed = withRenewedLease(agent, record, leaseId);
      return roster.revision > revision ? { ...renewed, roster } : renewed;
    }
    refuseIfBusy(agent, record);
    if (revision === 0) requireAgents(agent, ROSTER_VERSION, 'Sharing the list of nodes');
    if (roster.revision !== revision + 1)
      throw new AgentError('busy', 'Another computer has just changed the list of nodes. Try again.');
    return { ...record, roster, lease: undefined };
  });
  agent.view.hints.announce();
}

export async function takeLease(agent: Agent, { id, work }: Input<'takeLease'>): Promise<Result<'takeLease'>> {
  const taken = await updateShared((record) => {
    if (record.lease?.id !== id) refuseIfBusy(agent, record);
    return { ...record, lease: { id, work, renewedAt: timeOf(agent) } };
  });
  return describe(agent, taken, true);
}

export const renewLease = (agent: Agent, id: string): Promise<unknown> =>
  updateShared((record) => withRenewedLease(agent, record, id));

export const endLease = (id: string): Promise<unknown> =>
  updateShared((record) => (record.lease?.id === id ? { ...record, lease: undefined } : record));

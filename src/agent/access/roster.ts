/** What the computers that manage the cluster share. It is part of the cluster's record, where older agents keep it without reading it. */
import * as v from 'valibot';
import type { Input, Result } from '../../protocol';
import { Roster, ROSTER_VERSION } from '../../protocol/roster';
import type { Agent } from '../apps/agent';
import { AgentError } from '../errors';
import { SECOND } from '../system/timing';
import { addressesOf } from '../cluster/clusterView';
import { CLUSTER_NAME, readState } from '../cluster/records';
import { update } from '../cluster/recordStore';
import { findOlderAgents, requireAgents } from '../cluster/versions';

const Shared = v.looseObject({ roster: v.optional(Roster) });
type Shared = v.InferOutput<typeof Shared>;

const updateShared = (edit: (record: Shared) => Shared): Promise<Shared> => update(CLUSTER_NAME, Shared, edit);

function describe(agent: Agent, { roster }: Shared, isCurrent: boolean): Result<'readRoster'> {
  return {
    isSupported: roster !== undefined || findOlderAgents(agent, ROSTER_VERSION).length === 0,
    isCurrent,
    members: addressesOf(agent.view.known.members.filter(({ isManager }) => isManager)),
    roster,
  };
}

/** Without quorum, what this node knew last. */
export async function readRoster(agent: Agent): Promise<Result<'readRoster'>> {
  const { view } = agent;
  const current = view.hasQuorum ? (await readState(3 * SECOND).catch(() => undefined))?.cluster : undefined;
  return describe(agent, v.parse(Shared, current ?? view.known.state.cluster ?? {}), current !== undefined);
}

export async function storeRoster(agent: Agent, roster: Input<'storeRoster'>): Promise<void> {
  await updateShared((record) => {
    const { revision = 0, text } = record.roster ?? {};
    if (revision === roster.revision && text === roster.text) return record;
    if (revision === 0) requireAgents(agent, ROSTER_VERSION, 'Sharing the list of nodes');
    if (roster.revision !== revision + 1)
      throw new AgentError('busy', 'Another computer has just changed the list of nodes. Try again.');
    return { ...record, roster };
  });
  agent.view.hints.announce();
}

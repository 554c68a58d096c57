/** The work of the node that leads etcd: it admits the nodes of the swarm one at a time, and makes etcd's members match the record. */
import * as v from 'valibot';
import type { Agent } from '../../apps/agent';
import type { DatabaseServerRecord } from '../../cluster/databaseServerRecord';
import { newId } from '../../cluster/recordStore';
import { log } from '../../system/timing';
import { updateServer } from './calls';
import { askEtcd } from './clients';
import { peerUrl } from './settings';
import { findPrimary, readCopies, type Copy } from './status';

const EtcdMember = v.object({ ID: v.string(), peerURLs: v.array(v.string()), isLearner: v.optional(v.boolean()) });
type EtcdMember = v.InferOutput<typeof EtcdMember>;

type Change =
  | { readonly verb: 'remove' | 'promote'; readonly ID: string }
  | { readonly verb: 'forget' | 'admit'; readonly address: string; readonly name: string };

/** A member with a vote is never given up for being down. Only Remove Node and Replace Node do that. */
export function planMembers(
  server: DatabaseServerRecord,
  listed: readonly EtcdMember[],
  copies: readonly Copy[],
): Change | undefined {
  const find = (address: string) => listed.find(({ peerURLs }) => peerURLs.includes(peerUrl(address)));
  const stranger = listed.find((each) => !server.members.some(({ address }) => find(address) === each));
  if (stranger !== undefined) return { verb: 'remove', ID: stranger.ID };
  for (const { address, name, seat } of server.members) {
    const copy = copies.find((each) => each.address === address);
    const isLost =
      copy === undefined ? find(address)?.isLearner === true : (copy.name ?? name) !== name || copy.brokenSeat === seat;
    if (isLost || find(address) === undefined) return { verb: 'forget', address, name };
  }
  const learner = listed.find(({ isLearner }) => isLearner === true);
  if (learner !== undefined) return { verb: 'promote', ID: learner.ID };
  // The first member has the newest data, so it must be the first primary.
  if (listed.length === 1 && findPrimary(server, copies) === undefined) return undefined;
  const next = copies.find(
    ({ address, generation, problem }) =>
      generation === server.generation && problem === undefined && find(address) === undefined,
  );
  return next?.name === undefined ? undefined : { verb: 'admit', address: next.address, name: next.name };
}

export async function keepMembers(agent: Agent, server: DatabaseServerRecord): Promise<void> {
  const plan = async (): Promise<Change | undefined> => {
    const known = agent.view.known.state.databaseServer;
    if (known?.generation !== server.generation) return undefined;
    const answer = await askEtcd(server, 'cluster/member/list', { linearizable: true });
    return planMembers(known, v.parse(v.object({ members: v.array(EtcdMember) }), answer).members, readCopies(agent));
  };
  if ((await plan()) === undefined) return;
  // The record that this node knows may be some seconds old.
  await agent.view.refresh();
  const change = await plan();
  if (change === undefined) return;
  if ('ID' in change) {
    await askEtcd(server, `cluster/member/${change.verb}`, { ID: change.ID });
    return;
  }
  const { verb, address, name } = change;
  log(`${name} ${verb === 'admit' ? 'joins' : 'leaves'} the database.`);
  if (verb === 'admit') await askEtcd(server, 'cluster/member/add', { peerURLs: [peerUrl(address)], isLearner: true });
  await updateServer(agent, (stored) => {
    if (stored.generation !== server.generation) return stored;
    const members = stored.members.filter((each) => each.address !== address);
    if (verb === 'admit') members.push({ address, name, seat: newId() });
    return { ...stored, members, nodes: Math.max(stored.nodes, members.length) };
  });
}

/**
 * After Recover Quorum, the old managers still have the old swarm, and three of five are a majority in it. So a node that sees a later
 * recovery in another's report gives its swarm up and joins that one, whether or not an editor is open.
 */
import * as v from 'valibot';
import { CALLS, type Result } from '../../protocol';
import { readJson } from '../system/http';
import { log, now, SECOND, sleep } from '../system/timing';
import type { ClusterView } from '../cluster/clusterView';
import { readMembers } from '../cluster/members';
import { changeMembers, invite, joinSwarm, leaveSwarm } from './membership';
import { askPeer, type Peers } from '../cluster/peers';
import { keepStateCopy } from './stateCopy';

/** Swarm takes one new manager at a time. */
const TURN_MS = 30 * SECOND;
const JOIN_TRIES = 5;

interface OwnNode {
  readonly address: string;
  readonly view: ClusterView;
  readonly peers: Peers;
}

export async function rejoinAfterRecovery({ address, view, peers }: OwnNode): Promise<void> {
  const { secret, recoveredAt = 0 } = view.known.state.cluster ?? {};
  const [ahead] = peers.living.filter((peer) => (peers.lastReport(peer)?.recoveredAt ?? 0) > recoveredAt).sort();
  if (secret === undefined || ahead === undefined) return;
  await changeMembers(view, async () => {
    // Nothing is given up before a node of the same cluster, with quorum, has invited this one.
    const reply = await askPeer(ahead, '/invitation', { address }, { headers: { authorization: secret } });
    const invitation = v.parse(CALLS.invite.result, await readJson(reply));
    log(`The cluster was recovered without this node. Joining it through ${ahead}.`);
    await keepStateCopy(view.known, peers.lastReport(ahead)?.recoveredAt ?? Date.now());
    await leaveSwarm();
    // Once the node has left, it knows no peer to ask again.
    for (let tries = 1; ; tries++) {
      try {
        await joinSwarm(address, invitation);
        return;
      } catch (error) {
        if (tries === JOIN_TRIES) throw error;
        await sleep(5 * SECOND);
      }
    }
  });
}

let invited = { address: '', at: -Infinity };

/** Undefined while it is another node's turn, and for a node that is a member. */
export async function inviteOldManager(own: string, address: string): Promise<Result<'invite'> | undefined> {
  const [members, invitation] = await Promise.all([readMembers(), invite(own)]);
  const isMember = (wanted: string): boolean => members.some((member) => member.isManager && member.address === wanted);
  const isWaiting = now() - invited.at < TURN_MS && invited.address !== address && !isMember(invited.address);
  if (isWaiting || isMember(address)) return undefined;
  invited = { address, at: now() };
  return invitation;
}

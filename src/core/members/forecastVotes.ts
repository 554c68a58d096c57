import { describeMajority, quorumSize } from '../model/quorum';
import type { NodeChange } from '../model/journal';

/** The members of etcd before a change. `members` counts all configured ones, including dead ones. */
export interface Votes {
  readonly members: number;
  /** Members that answer and have quorum, including the node itself. */
  readonly up: number;
  readonly isNodeMember: boolean;
  readonly isNodeUp: boolean;
}

export interface VoteForecast {
  readonly membersAfter: number;
  /** Present if etcd would lose its quorum during the change. */
  readonly refusal?: string;
  /** "4 etcd members need 3 for a majority, so 1 may fail." */
  readonly sentence: string;
}

const NOTHING_CHANGED = 'Nothing was changed. Power on the other nodes first, or replace a deleted one.';

/**
 * The old member leaves first. A new member counts before it has started, so the quorum has to hold after each of the two
 * changes. `advice`: what to do after a refusal.
 */
export function forecastVotes(verb: NodeChange['verb'], votes: Votes, advice = NOTHING_CHANGED): VoteForecast {
  const { up } = votes;
  const staying = votes.members - (verb !== 'add' && votes.isNodeMember ? 1 : 0);
  const upWithout = up - (verb !== 'add' && votes.isNodeUp ? 1 : 0);
  const membersAfter = staying + (verb === 'remove' ? 0 : 1);
  const leaves = up >= quorumSize(votes.members) && upWithout >= quorumSize(staying);
  // A single member has to accept this: it waits for the second one to start.
  const joins = verb === 'remove' || upWithout >= quorumSize(membersAfter) || (staying === 1 && upWithout === 1);
  const sentence = `${describeMajority(membersAfter)}.`;
  const refusal = `etcd would lose its majority: only ${up} of ${votes.members} members are up. ${sentence} ${advice}`;
  return { membersAfter, sentence, ...(leaves && joins ? {} : { refusal }) };
}

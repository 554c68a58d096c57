import { describeMajority, quorumSize } from '../model/quorum';
import { ClusterError } from '../model/errors';
import type { NodeChange } from '../model/cluster/journal';
import type { ChangeVotes } from '../ports/nodes';
import type { Run } from '../ports/step';

export interface VoteForecast {
  /** Present if the quorum would be lost during the change. */
  readonly refusal?: string;
  /** "4 … members need 3 for a majority, so 1 may fail." */
  readonly sentence: string;
}

const NOTHING_CHANGED = 'Nothing was changed. Power on the other nodes first, or replace a deleted one.';

/**
 * The old member leaves first. A new member counts before it has started, so the quorum has to hold after each of the two
 * changes. `advice`: what to do after a refusal.
 */
export function forecastVotes(
  consensus: string,
  verb: NodeChange['verb'],
  votes: ChangeVotes,
  advice = NOTHING_CHANGED,
): VoteForecast {
  const { up } = votes;
  const staying = votes.members - (verb !== 'add' && votes.isNodeMember ? 1 : 0);
  const upWithout = up - (verb !== 'add' && votes.isNodeUp ? 1 : 0);
  const membersAfter = staying + (verb === 'remove' ? 0 : 1);
  const leaves = up >= quorumSize(votes.members) && upWithout >= quorumSize(staying);
  // A single remaining member is allowed to lose quorum until the second one starts, because it could not grow otherwise.
  const joins = verb === 'remove' || upWithout >= quorumSize(membersAfter) || (staying === 1 && upWithout === 1);
  const sentence = `${describeMajority(membersAfter, consensus)}.`;
  const refusal = `${consensus} would lose its majority: only ${up} of ${votes.members} members are up. ${sentence} ${advice}`;
  return { sentence, ...(leaves && joins ? {} : { refusal }) };
}

/** @throws ClusterError quorumLost if the quorum would be lost during the change */
export function ensureVotes(run: Run, verb: NodeChange['verb'], votes: ChangeVotes, advice?: string): void {
  const { refusal } = forecastVotes(run.platform.consensus, verb, votes, advice);
  if (refusal !== undefined) throw new ClusterError(refusal, { code: 'quorumLost', remedy: 'powerOnNode' });
}

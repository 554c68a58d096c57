/** The part of the protocol that forms the swarm and changes its members. */
import * as v from 'valibot';
import { MEMBERSHIP_MS, type Calls } from './declaration';
import { Address, Nothing, text } from './schemas';

const Invitation = v.object({ swarmId: text(100), token: text(200), address: Address });

export const MEMBERSHIP_CALLS = {
  /** Makes this node the first manager. */
  init: { to: 'chosenNode', timeoutMs: MEMBERSHIP_MS, input: Nothing, result: Nothing },
  /** The token is a secret. With `after`, the answer waits until the node at that address has its vote. */
  invite: { to: 'anyNode', input: v.object({ after: v.optional(Address) }), result: Invitation },
  /** Joins as a manager. The next node may begin when this one has its vote. */
  join: { to: 'chosenNode', timeoutMs: MEMBERSHIP_MS, input: Invitation, result: Nothing },
  /** Demotes and removes another node, dead or alive. Needs quorum. */
  removeMember: {
    to: 'anyNode',
    timeoutMs: MEMBERSHIP_MS,
    input: v.object({ nodeId: v.pipe(v.string(), v.regex(/^[a-z0-9]{1,64}$/)) }),
    result: Nothing,
  },
  /** Forgets the swarm and stops this node's processes, without telling the others. Then the node can join again. */
  leave: { to: 'chosenNode', timeoutMs: MEMBERSHIP_MS, input: Nothing, result: Nothing },
  /** After a lost quorum: makes this node the only manager, keeps the apps, and removes all other members. They join again by themselves. */
  recover: {
    to: 'chosenNode',
    timeoutMs: MEMBERSHIP_MS,
    input: v.object({ at: v.number() }),
    result: Nothing,
  },
} as const satisfies Calls;

/** The part of the protocol that lets several computers manage one cluster. `core/ports/access.ts` describes the fields. */
import * as v from 'valibot';
import { accessKeySchema, computerNameProblem } from '../core/model/cluster/access';
import type { Calls } from './declaration';
import { Nothing, validatedText, text, integer } from './schemas';

/** The first agent and the first extension that know the roster. */
export const ROSTER_VERSION = 3;

/** The agent does not read the text. Nine servers with two jump hosts each need about 20,000 characters. */
export const Roster = v.object({ revision: integer(1, Number.MAX_SAFE_INTEGER), text: text(200_000) });

export const ComputerName = validatedText(computerNameProblem);
export const Work = v.object({ computer: ComputerName, command: text(200) });
const LeaseId = text(64);

const Keys = v.object({ keys: v.array(accessKeySchema) });
const { fingerprint: Fingerprint, line, kind } = accessKeySchema.entries;

const RosterView = v.object({
  /** False while the cluster has no roster and some agent is older. */
  isSupported: v.boolean(),
  isCurrent: v.boolean(),
  members: v.array(v.string()),
  roster: v.optional(Roster),
  work: v.optional(Work),
  leaseId: v.optional(LeaseId),
  ...Keys.entries,
  /** The fingerprints of the keys that this node has last given to its sshd. */
  appliedKeys: v.optional(v.array(v.string())),
});

/** The client asks all nodes at once and then writes through the first with quorum, because an outdated list may name dead nodes. */
export const ROSTER_CALLS = {
  readRoster: { to: 'chosenNode', timeoutMs: 10_000, input: Nothing, result: RosterView },
  storeRoster: {
    to: 'chosenNode',
    input: v.object({ roster: Roster, leaseId: v.optional(LeaseId) }),
    result: Nothing,
  },
  takeLease: { to: 'chosenNode', input: v.object({ id: LeaseId, work: Work }), result: RosterView },
  renewLease: { to: 'chosenNode', input: v.object({ id: LeaseId }), result: Nothing },
  endLease: { to: 'chosenNode', input: v.object({ id: LeaseId }), result: Nothing },
  addAccessKey: {
    to: 'chosenNode',
    input: v.object({ line, kind, name: ComputerName, by: Fingerprint }),
    result: Keys,
  },
  revokeAccessKey: { to: 'chosenNode', input: v.object({ fingerprint: Fingerprint, by: Fingerprint }), result: Keys },
} as const satisfies Calls;

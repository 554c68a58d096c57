/**
 * What the agents decide about a Redis. Each decision is one write to its record, so any agent can go on where another has died.
 *
 * 1. A new term begins, without a primary.
 * 2. Each server enters it, which cuts it off from the former primary. Only then is its stamp read, as its vote.
 * 3. The newest copy among a majority of witnesses is elected. The former primary can confirm nothing without that majority, and each
 *    write that it has confirmed is on one of them.
 *
 * The members change only with the term, one at a time, and only after a majority of the present ones has confirmed a write. So the
 * majorities of successive terms overlap. There is no I/O here.
 */
import { quorumSize } from '../../core/model/quorum';
import { newId } from '../cluster/recordStore';
import type { RedisReport, Store, Vote } from '../cluster/redisRecord';
import { MINUTE, SECOND } from '../system/timing';

/** A member of the swarm. Without `report`, it does not answer. */
export interface NodeSeen {
  readonly address: string;
  readonly report: RedisReport | undefined;
  /** It is being drained, and will go down. */
  readonly isLeaving: boolean;
  /** Its agent is known to be new enough for terms. */
  readonly knowsTerms: boolean;
}

type Decided = Pick<
  Store,
  'term' | 'generation' | 'members' | 'termMembers' | 'elected' | 'passedOver' | 'isRecovering' | 'newcomers'
>;

/** It is carried out when the same `reason` has held for `afterMs`. */
export interface Plan {
  readonly reason: string;
  readonly afterMs: number;
  readonly change: Partial<Decided>;
}

export interface Seen {
  readonly nodes: readonly NodeSeen[];
  /** The time of the last Recover Quorum, or 0. */
  readonly recoveredAt: number;
}

interface Voter extends Vote {
  readonly address: string;
  /** It can write, and its node stays. */
  readonly isFit: boolean;
}

/** Nodes that boot a little later get this time. */
const LATECOMERS_MS = 22 * SECOND;

/** After Recover Quorum, the record may have forgotten terms, and the lost nodes may have gone on counting. Its time exceeds them all. */
function nextTerm(
  old: Pick<Store, 'term' | 'members' | 'newcomers'>,
  recoveredAt: number,
  members = old.members,
): Decided {
  const term = Math.max((old.term ?? 0) + 1, recoveredAt);
  const newcomers = members.flatMap((address) => {
    const since = old.members.includes(address) ? old.newcomers?.[address] : term;
    return since === undefined ? [] : [[address, since] as const];
  });
  return {
    term,
    generation: newId(),
    members: members.toSorted(),
    termMembers: members.toSorted(),
    elected: undefined,
    passedOver: undefined,
    newcomers: Object.fromEntries(newcomers),
  };
}

const votersOf = ({ id, members, generation }: Store, nodes: readonly NodeSeen[]): Voter[] =>
  nodes.flatMap(({ address, report, isLeaving }) => {
    const vote = report?.copies[id]?.vote;
    if (!members.includes(address) || vote?.generation !== generation) return [];
    return { ...vote, address, isFit: vote.canWrite && !isLeaving };
  });

/**
 * Among equal stamps, the others can follow the copy with the highest offset without getting all its data. Under Sentinels, that copy may
 * also have acknowledged writes after its stamp, so there the offset counts first.
 */
const newestFirst = (a: Voter, b: Voter): number =>
  (b.stamp?.term ?? -1) - (a.stamp?.term ?? -1) ||
  (b.stamp?.count ?? 0) - (a.stamp?.count ?? 0) ||
  (a.stamp?.term === 0 ? b.offset - a.offset : 0) ||
  Number(b.isFit) - Number(a.isFit) ||
  b.offset - a.offset;

function choosePrimary(store: Store, nodes: readonly NodeSeen[]): Plan[] {
  const { members, term, newcomers = {}, passedOver = [] } = store;
  const voters = votersOf(store, nodes).map((each) => ({
    ...each,
    isFit: each.isFit && !passedOver.includes(each.address),
  }));
  const isMajority = (some: readonly Voter[]): boolean => some.length >= quorumSize(members.length);
  const elect = (among: readonly Voter[], afterMs: number, reason: string): Plan[] =>
    among
      .toSorted(newestFirst)
      .slice(0, 1)
      .map(({ address, runId }) => ({
        reason,
        afterMs,
        change: { elected: { address, runId }, isRecovering: undefined },
      }));

  // A member that this term has added has confirmed nothing. Under Sentinels, a write could be on the primary alone.
  const witnesses = voters.filter(
    ({ address, isWitness, stamp }) => (isWitness && (stamp?.term ?? 0) > 0) || newcomers[address] === term,
  );
  const fit = witnesses.filter(({ isFit }) => isFit);
  const awaited = nodes.filter(({ address, report }) => members.includes(address) && report !== undefined);
  const isComplete = voters.length === awaited.length;
  if (isMajority(fit)) return elect(fit, isComplete ? 0 : SECOND, 'it has the newest copy of a majority');
  if (isMajority(witnesses))
    return elect(witnesses, isComplete ? 0 : 3 * SECOND, 'it has the newest copy of the only majority');
  if (voters.length === members.length) return elect(voters, 0, 'it has the newest of all copies');
  // A copy that has lost its files can't vouch for anything. FLUSHALL removes only the stamp.
  const known = voters.filter(
    ({ address, isWitness, stamp }) => stamp !== undefined || isWitness || address in newcomers,
  );
  return isMajority(known) ? elect(voters, LATECOMERS_MS, 'it has the newest of the copies that answer') : [];
}

/** For an elected primary that no node reaches. An election can't lose writes, but it closes all connections. */
function replacePrimary(store: Store, { nodes, recoveredAt }: Seen): Plan[] {
  const voters = votersOf(store, nodes);
  if (voters.length < quorumSize(store.members.length) || !voters.some(({ canWrite }) => canWrite)) return [];
  const primary = voters.find(({ runId }) => runId === store.elected?.runId);
  const hasBegun = primary?.stamp?.term === store.term;
  const passedOver = [hasBegun ? [] : (store.passedOver ?? []), primary?.address ?? []].flat().slice(-2);
  const change = { ...nextTerm(store, recoveredAt), passedOver };
  if (primary?.canWrite === true && primary.isCopying)
    return [{ reason: 'its replicas get no copy', afterMs: 5 * MINUTE, change }];
  // A node counts as silent only after 5 seconds.
  if (nodes.some(({ address, report }) => address === store.elected?.address && report === undefined))
    return [{ reason: "its primary's node does not answer", afterMs: SECOND, change }];
  // A script is silent for its first 5 seconds. It can't be interrupted, so after an election the proxies would see two primaries.
  const { stall } = nodes.find(({ address }) => address === store.elected?.address)?.report?.copies[store.id] ?? {};
  if (stall === 'script') return [{ reason: 'a script keeps its primary busy', afterMs: MINUTE, change }];
  if (stall === 'silent') return [{ reason: 'its primary does not answer', afterMs: 6 * SECOND, change }];
  const seconds = primary?.canWrite === true ? (hasBegun ? 6 : 15) : 3;
  return [{ reason: 'its primary takes no writes', afterMs: seconds * SECOND, change }];
}

/** For a Redis that works. `wanted` are the members that it should have. */
function improve(store: Store, { nodes, recoveredAt }: Seen, wanted: readonly string[]): Plan[] {
  const { members, elected, newcomers = {} } = store;
  const witnesses = votersOf(store, nodes).filter(({ isWitness }) => isWitness);
  const waiting = Object.entries(newcomers).filter(([each]) => !witnesses.some(({ address }) => address === each));
  if (waiting.length < Object.keys(newcomers).length)
    return [{ reason: 'a new member has its copy', afterMs: 0, change: { newcomers: Object.fromEntries(waiting) } }];

  const gone = members.find((address) => !wanted.includes(address));
  const added = wanted.find((address) => !members.includes(address));
  const next = gone === undefined ? [...members, added ?? []].flat() : members.filter((address) => address !== gone);
  // With fewer votes, the election would stop a Redis that works.
  const votes = witnesses.filter(({ address }) => next.includes(address)).length + Number(next.length > members.length);
  if (votes < quorumSize(next.length)) return [];
  const change = nextTerm(store, recoveredAt, next);
  if (next.length !== members.length)
    return [{ reason: `the nodes are ${wanted.toSorted().join(', ')}`, afterMs: 3 * SECOND, change }];

  // Without its agent, a primary would go on evicting keys, and its node's proxy would go on bypassing the relay.
  if (!store.isCache && nodes.some(({ report }) => report?.copies[store.id]?.served?.isCache === true))
    return [{ reason: 'its primary is still a cache', afterMs: 10 * SECOND, change }];

  const isLeaving = nodes.some(({ address, isLeaving }) => isLeaving && address === elected?.address);
  const hasHeirs = witnesses.filter(({ isFit }) => isFit).length >= quorumSize(members.length - 1);
  return isLeaving && hasHeirs ? [{ reason: "its primary's node is being drained", afterMs: 0, change }] : [];
}

/** The first term ends the time of the Sentinels. Its election waits for every copy, so it is best held while all are there. */
export function planFirstTerm(store: Store, { nodes, recoveredAt }: Seen): Plan[] {
  if (nodes.length === 0 || !nodes.every(({ knowsTerms }) => knowsTerms)) return [];
  // The nodes that Recover Quorum has left out may return with older agents, and would outvote so few.
  if (recoveredAt > 0 && nodes.length < 3) return [];
  if (store.elected === undefined)
    return [{ reason: 'it is new', afterMs: 0, change: nextTerm({ members: [] }, recoveredAt, store.members) }];
  const isSettled = store.members.every((member) =>
    nodes.some(({ address, report, isLeaving }) => address === member && !isLeaving && report?.copies[store.id]?.own),
  );
  const change = nextTerm(store, recoveredAt);
  return isSettled
    ? [{ reason: 'every node has the agent for it', afterMs: 3 * SECOND, change }]
    : [{ reason: 'every node has the agent for it, although not every copy is there', afterMs: 5 * MINUTE, change }];
}

export function planStore(store: Store, seen: Seen): Plan[] {
  const { id, members, term = 0, elected } = store;
  const { nodes, recoveredAt } = seen;
  if (term < recoveredAt)
    return [
      {
        reason: 'the cluster was recovered',
        afterMs: 0,
        change: { ...nextTerm(store, recoveredAt), isRecovering: true },
      },
    ];
  const left = members.filter((member) => nodes.some(({ address }) => address === member));
  const added = nodes.flatMap(({ address, report, knowsTerms }) =>
    knowsTerms && report?.isInstalled === true && !members.includes(address) ? address : [],
  );
  if (elected !== undefined && nodes.some(({ report }) => report?.copies[id]?.served?.term === term))
    return improve(store, seen, [...left, ...added]);

  const plans = elected === undefined ? choosePrimary(store, nodes) : replacePrimary(store, seen);
  const survivors = left.length > 0 ? left : added;
  if (plans.length > 0 || left.length === members.length || survivors.length === 0) return plans;
  // Recover Quorum removes all nodes but one, and adds the survivors again. One of those may have the newest data.
  const reason = `only ${nodes
    .map(({ address }) => address)
    .toSorted()
    .join(', ')} are left`;
  return [{ reason, afterMs: MINUTE, change: nextTerm(store, recoveredAt, survivors) }];
}

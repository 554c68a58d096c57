/**
 * What the leader decides about a Redis that has no term yet: who its members are, and its primary when the Sentinels can't choose one.
 * That is so at the start, after a power cut, and when the primary has restarted before they noticed. There is no I/O here.
 */
import { quorumSize } from '../../core/model/quorum';
import type { Store } from '../cluster/redisRecord';
import { MINUTE, SECOND } from '../system/timing';
import type { NodeSeen, Plan } from './plan';

/** Longer than the Sentinels take for a failover with a tied vote. Nodes that boot a little later also get this time. */
const SENTINELS_MS = 20 * SECOND;

export function planElection(store: Store, nodes: readonly NodeSeen[]): Plan | undefined {
  const { id, members, generation, elected } = store;
  const copies = nodes.flatMap(({ address, report, isLeaving }) => {
    const own = report?.copies[id]?.own;
    return members.includes(address) && own?.generation === generation ? { address, isLeaving, ...own } : [];
  });
  const areAllThere = copies.length === members.length;
  // Writes need a majority, so every majority has a recent copy. One that has lost its data can't vouch for anything.
  const witnesses = copies.filter(({ stamp }) => stamp > 0 || elected === undefined);
  // A node that is leaving wins only with writes that no other copy has. It then hands them over.
  const [newest] = copies.toSorted(
    (a, b) =>
      b.stamp - a.stamp || Number(a.isLeaving) - Number(b.isLeaving) || Number(b.isPrimary) - Number(a.isPrimary),
  );
  if (newest === undefined || (!areAllThere && witnesses.length < quorumSize(members.length))) return undefined;
  const change = { elected: { address: newest.address, runId: newest.runId } };
  if (elected === undefined) return { reason: 'it is new', afterMs: 0, change };
  return areAllThere && !copies.some(({ isPrimary }) => isPrimary)
    ? { reason: 'all its copies are replicas', afterMs: 3 * SECOND, change }
    : { reason: 'its Sentinels have found no primary', afterMs: SENTINELS_MS, change };
}

export function planWithSentinels(store: Store, nodes: readonly NodeSeen[]): Plan[] {
  const { id, members } = store;
  const addresses = nodes.map(({ address }) => address);
  const primary = nodes.map(({ report }) => report?.copies[id]?.served?.primary).find(Boolean);
  const gone = members.filter((member) => !addresses.includes(member));
  const added = nodes.flatMap(({ address, report }) =>
    report?.isInstalled === true && !members.includes(address) ? address : [],
  );
  const withMembers = (wanted: string[], afterMs: number): Plan => ({
    reason: `the nodes are ${addresses.toSorted().join(', ')}`,
    afterMs,
    change: { members: wanted.toSorted() },
  });

  if (primary !== undefined && addresses.includes(primary)) {
    // One at a time, so that the old majority and the new one overlap.
    if (gone.length > 0)
      return [
        withMembers(
          members.filter((member) => member !== gone[0]),
          3 * SECOND,
        ),
      ];
    return added.length > 0 ? [withMembers([...members, ...added.slice(0, 1)], 3 * SECOND)] : [];
  }
  const election = primary === undefined ? planElection(store, nodes) : undefined;
  const left = members.filter((member) => !gone.includes(member));
  const wanted = left.length > 0 ? left : added;
  // Recover Quorum removes all nodes but one, and adds the survivors again. One of those may have the newest data.
  const recovery = gone.length > 0 && wanted.length > 0 ? withMembers(wanted, MINUTE) : undefined;
  return [election, recovery].filter((plan) => plan !== undefined);
}

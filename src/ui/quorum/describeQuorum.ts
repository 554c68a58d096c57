import { describeTolerance } from '../../core/model/quorum';
import { type ClusterSnapshot, type NodeSnapshot, harmfulOverload } from '../../core/model/cluster/snapshot';
import { canSplitNetwork, isSimulated, providerTitle } from '../../core/model/machines/providers';
import type { Speed } from '../../core/ports/provider';
import type { Line } from '../../core/quorum/lines';
import type { QuorumRecord } from '../../core/quorum/quorumFiles';
import { runningUnits } from '../../core/quorum/scene';
import { countVotes, findSides, hasQuorum, isSplit, isVoting, reach } from '../../core/quorum/sides';
import { describeSlowdown } from '../practice/speedWords';
import { describeIdleNode, describeNoMember, describeState, NO_MEMBER, NODE_STATES, isStale, lastSeen } from '../words';
import type { LineData, MemberData, QuorumData, UnitData } from './pageData';

const MAX_MEMBERS = 9;
/** More would not fit on the screen. */
const MAX_UNITS = 8;

export function describeQuorum(
  { nodes: allNodes, ...rest }: ClusterSnapshot,
  record: QuorumRecord | undefined,
  speed: Speed | undefined,
  slowedTo?: number,
): QuorumData {
  // The page finds a node by its name. Of two machines with one name, the first is the node.
  const nodes = allNodes
    .filter((node) => allNodes.find(({ name }) => name === node.name) === node)
    .slice(0, MAX_MEMBERS);
  const cluster: ClusterSnapshot = { ...rest, nodes };
  const { quorum } = cluster;
  const slowdown = describeSlowdown(slowedTo);
  const seen = lastSeen(cluster);
  const sides = findSides(cluster);
  const units = placeUnits(cluster, record);
  return {
    clusterId: cluster.id,
    name: `${cluster.name} · ${providerTitle(cluster)}`,
    headline: `${describeHeadline({ ...rest, nodes: allNodes })}${seen === undefined ? '' : ` · seen ${seen}`}`,
    ...(isStale(cluster) && { isStale: true }),
    ...(quorum === undefined
      ? {}
      : { votes: { members: quorum.members, up: countVotes(cluster, quorum), needed: quorum.needed } }),
    sides: sides.map(({ nodes: members, votes, hasMajority }) => ({
      ...(sides.length === 1 ? {} : { title: describeSide(votes, hasMajority) }),
      members: members.map((node) => describeMember(cluster, node, units.get(node.name) ?? [])),
    })),
    links: nodes.flatMap((a, i) =>
      nodes.slice(i + 1).flatMap((b): [string, string][] => (reach(cluster, a, b) ? [[a.name, b.name]] : [])),
    ),
    ...(record === undefined ? {} : { lines: record.lines.map(describeLine) }),
    ...(!canSplitNetwork(cluster)
      ? {}
      : {
          practice: {
            isSplit: isSplit(cluster),
            ...(isSimulated(cluster) ? {} : { isReal: true }),
            ...(speed === undefined ? {} : { speed }),
            ...(slowdown === undefined ? {} : { slowdown }),
          },
        }),
  };
}

const describeLine = ({ id, at, isExact, text }: Line): LineData => ({
  id,
  time: `${isExact ? '' : 'before '}${new Date(at).toISOString().slice(11, 19)}`,
  text,
});

/** `4 of 5 up · 1 more may fail` */
function describeHeadline(cluster: ClusterSnapshot): string {
  const { quorum, state, summary } = cluster;
  if (quorum === undefined || state === 'creating' || state === 'destroying') return summary;
  const { members, up, needed, isHeld } = quorum;
  // Only the summary tells a remembered election from a lost quorum.
  if (state === 'unknown' && !isHeld) return summary;
  const known = state === 'unknown' ? 'Last known: ' : '';
  // An election, or members that don't reach each other or this computer: the count alone would mislead.
  if (isHeld !== up >= needed) {
    return `${known}${describeState({ ...cluster, state: state === 'noQuorum' ? state : 'degraded' })}`;
  }
  const reason =
    harmfulOverload(cluster)?.fact ??
    describeNoMember(cluster) ??
    (up === members ? describeIdleNode(cluster) : undefined);
  const verdict = isHeld ? describeTolerance(members, up, quorum.mayFail) : `no quorum: ${needed} needed`;
  return `${known}${up} of ${members} up · ${verdict}${reason === undefined ? '' : ` · ${reason}`}`;
}

const describeSide = (votes: number, hasMajority: boolean): string =>
  `${votes} ${votes === 1 ? 'vote' : 'votes'}: ${hasMajority ? 'the majority' : 'no majority'}`;

function describeMember(cluster: ClusterSnapshot, node: NodeSnapshot, units: readonly UnitData[]): MemberData {
  const { name, state } = node;
  const vote = !isVoting(node) ? 'down' : hasQuorum(cluster) && node.lacksQuorum !== true ? 'votes' : 'alone';
  const words =
    state !== 'ready'
      ? NODE_STATES[state]
      : node.vote === 'proxy'
        ? 'no vote'
        : vote === 'alone'
          ? 'without quorum'
          : vote === 'votes'
            ? 'up'
            : `${cluster.software.consensus} does not answer`;
  return {
    name,
    isLeader: node.vote === 'leader',
    vote,
    state: node.isNoMember === true ? NO_MEMBER : words,
    units: units.slice(0, MAX_UNITS),
    moreUnits: Math.max(0, units.length - MAX_UNITS),
  };
}

/** The units by node. One whose node is down stays there until it runs on another one. */
function placeUnits(cluster: ClusterSnapshot, record: QuorumRecord | undefined): Map<string, UnitData[]> {
  const running = runningUnits(cluster);
  const places = new Map<string, UnitData[]>();
  for (const [name, { node }] of Object.entries({ ...record?.scene.units, ...running })) {
    const isReady = cluster.nodes.some((each) => each.name === node && each.state === 'ready');
    // Without quorum fleet tells nothing, but units go on running.
    const isAway = !isReady || (cluster.quorum?.isHeld !== false && running[name] === undefined);
    places.set(node, [...(places.get(node) ?? []), { name, isAway }]);
  }
  return places;
}

import type { ListedKey } from '../core/model/cluster/access';
import { findDatabaseTrouble } from '../core/model/data/database';
import { findRedisTrouble } from '../core/model/data/redis';
import { formatPrice, formatHourly } from '../core/model/machines/cost';
import { formatAge, joinNames, MAX_NAMES } from '../core/model/format';
import { type AtProvider, isBilled, isOnServers, machineWord } from '../core/model/machines/providers';
import { describeTolerance } from '../core/model/quorum';
import {
  type ClusterSnapshot,
  type ClusterState,
  type NodeState,
  type Vote,
  harmfulOverload,
} from '../core/model/cluster/snapshot';

/** Texts and number formats for the whole user interface. */

export const CLUSTER_STATES: Record<ClusterState, string> = {
  creating: 'creating',
  setupStopped: 'setup stopped',
  healthy: 'healthy',
  degraded: 'degraded',
  atRisk: 'at risk',
  noQuorum: 'no quorum',
  unreachable: 'unreachable',
  destroying: 'destroying',
  unknown: 'not checked yet',
};

export const NODE_STATES: Record<NodeState, string> = {
  missing: 'not created yet',
  new: 'creating',
  booting: 'booting',
  ready: 'ready',
  unreachable: 'unreachable',
  off: 'powered off',
  gone: 'deleted',
};

export const READING = 'reading…';

export const NO_MEMBER = 'not a member';

export const ROLES: Record<Vote, string> = {
  leader: 'leader',
  follower: 'member',
  member: 'member',
  proxy: 'proxy (no vote)',
  down: 'down',
  unknown: 'unknown',
};

/** An unreachable cluster has numbers only if its nodes are known to be off. */
const COUNTED: readonly ClusterState[] = ['healthy', 'degraded', 'atRisk', 'noQuorum', 'unreachable'];

/**
 * The state of a cluster in a few words: `healthy · 2 may fail`, `4 of 5 up · 1 more may fail`, `2 of 5 up · 3 needed`. The most
 * important comes first, because narrow places cut off the end.
 */
export const describeState = (cluster: Stated): string =>
  cluster.partlyDeleted ??
  `${lastKnownState(cluster) === undefined ? '' : 'last known '}${stateParts(cluster).join(' · ')}`;

export function stateParts(cluster: Stated): string[] {
  const { state, recoveredApps } = cluster;
  const parts = [
    harmfulOverload(cluster) && 'overloaded',
    ...describeVotes({ ...cluster, state: lastKnownState(cluster) ?? state }),
    describeDataOutage(cluster),
    describeFailingApps(cluster),
    recoveredApps && `${joinNames(recoveredApps, MAX_FAILING)} had errors`,
  ];
  // The votes may have named one of the later parts already.
  return [...new Set(parts.filter((part) => typeof part === 'string'))];
}

const MAX_FAILING = 2;

/** Why apps can't write their data although the cluster has quorum. Visitors notice that, unlike a missing copy. */
function describeDataOutage({ state, database, redis = [] }: Stated): string | undefined {
  if (state !== 'degraded' && state !== 'atRisk') return undefined;
  const [ofRedis] = redis.flatMap((each) => {
    const trouble = each.isCurrent && each.state !== 'unfinished' ? findRedisTrouble(each, 0) : undefined;
    return trouble === undefined ? [] : `the Redis of ${each.app} ${trouble}`;
  });
  return shorten(findDatabaseTrouble(database, 0) ?? ofRedis);
}

/** `shop is failing`. Undefined if no app is. */
function describeFailingApps({ failingApps = [] }: Pick<Stated, 'failingApps'>): string | undefined {
  if (failingApps.length === 0) return undefined;
  return `${joinNames(failingApps, MAX_FAILING)} ${failingApps.length === 1 ? 'is' : 'are'} failing`;
}

/** The state in a word. A cluster is not called healthy while an app fails. */
export function nameState(cluster: Pick<Stated, 'state' | 'failingApps' | 'partlyDeleted'>): string {
  if (cluster.partlyDeleted !== undefined) return cluster.partlyDeleted;
  const failing = describeFailingApps(cluster);
  if (failing === undefined) return CLUSTER_STATES[cluster.state];
  return cluster.state === 'healthy' ? failing : `${CLUSTER_STATES[cluster.state]} · ${failing}`;
}

/** The state whose icon and rank the cluster gets. */
export const shownState = ({
  state,
  failingApps,
  partlyDeleted,
}: Pick<Stated, 'state' | 'failingApps' | 'partlyDeleted'>): ClusterState =>
  state === 'healthy' && (failingApps ?? partlyDeleted) !== undefined ? 'degraded' : state;

type Stated = Pick<
  ClusterSnapshot,
  | 'state'
  | 'quorum'
  | 'trouble'
  | 'nodes'
  | 'overload'
  | 'failingApps'
  | 'recoveredApps'
  | 'partlyDeleted'
  | 'database'
  | 'redis'
>;

function describeVotes(cluster: Stated): string[] {
  const { state, quorum } = cluster;
  if (quorum === undefined || !COUNTED.includes(state)) {
    return [CLUSTER_STATES[state]];
  }
  const { members, up, needed, isHeld } = quorum;
  const membersUp = `${up} of ${members} up`;
  if (state === 'noQuorum' || state === 'unreachable') {
    return up < needed ? [membersUp, `${needed} needed`] : ['no quorum', "members can't reach each other"];
  }
  if (!isHeld) {
    return ['electing a leader', membersUp];
  }
  if (up < needed) {
    return [`${up} of ${members} reachable`, 'has quorum']; // From here. Other members still reach each other.
  }
  const tolerance = describeTolerance(members, up, quorum.mayFail);
  if (state === 'healthy') return [nameState(cluster), tolerance];
  const trouble = up === members ? describeTrouble(cluster) : undefined;
  if (trouble !== undefined) return [tolerance, trouble];
  return [membersUp, tolerance, describeNoMember(cluster)].filter((part) => part !== undefined);
}

/**
 * What the last numbers say of a cluster that was not checked. Undefined if it was, and if they don't tell an election from members
 * that can't reach each other.
 */
export function lastKnownState({ state, quorum }: Pick<ClusterSnapshot, 'state' | 'quorum'>): ClusterState | undefined {
  if (state !== 'unknown' || quorum === undefined) return undefined;
  if (!quorum.isHeld) return quorum.up < quorum.needed ? 'noQuorum' : undefined;
  return quorum.mayFail === 0 ? 'atRisk' : 'degraded';
}

/** Why a member is down although a machine has its name. */
export function describeNoMember({ nodes }: Pick<ClusterSnapshot, 'nodes'>): string | undefined {
  const node = nodes.find(({ isNoMember }) => isNoMember === true);
  return node && `${node.name} is ${NO_MEMBER}`;
}

/** A node that is not ready although every member is up is not a member. */
export function describeIdleNode({ nodes }: Pick<ClusterSnapshot, 'nodes'>): string | undefined {
  const node = nodes.find(({ state }) => state !== 'ready');
  return node && `${node.name} ${NODE_STATES[node.state]}`;
}

/** So that the price stays visible in the status bar. The tooltip has the whole text. */
const MAX_TROUBLE = 44;

/** What is wrong although every member is up. */
function describeTrouble({ trouble, nodes }: Pick<ClusterSnapshot, 'trouble' | 'nodes'>): string | undefined {
  return shorten(trouble ?? describeIdleNode({ nodes }));
}

function shorten(text: string | undefined): string | undefined {
  return text === undefined || text.length <= MAX_TROUBLE ? text : `${text.slice(0, MAX_TROUBLE - 1)}…`;
}

/** `$0.037/h`. */
export const shortHourly = (amount: number, at: AtProvider): string => `${formatHourly(amount, at)}/h`;

/** The current cost of a cluster. For a practice cluster, also the price of real machines. */
export function describeCost({ cost, provider }: Pick<ClusterSnapshot, 'cost' | 'provider'>): string {
  const price = cost.hourly === 0 ? undefined : formatPrice(cost, { provider });
  if (isBilled({ provider })) {
    return cost.isUnknown === true
      ? `unknown; its ${machineWord({ provider })}s are billed`
      : (price ?? 'nothing billed');
  }
  if (isOnServers({ provider })) return "billed by your servers' vendor";
  return price === undefined ? 'free' : `free; real ${machineWord({ provider })}s would cost ${price}`;
}

export const count = (n: number, one: string, many = `${one}s`): string => `${n} ${n === 1 ? one : many}`;

/** `['a', 'b', 'c']` -> `a, b and c`. */
export function list(words: readonly string[]): string {
  if (words.length > MAX_NAMES) return joinNames(words);
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1) ?? ''}`;
}

export { formatAge as age } from '../core/model/format';

/** Data younger than this counts as current, because a few polls may be pending. */
const FRESH_MS = 45_000;

/** `3 min ago`. Undefined if the data is current, or was never received. */
export function lastSeen(thing: { readonly seenAt?: number }, now = Date.now()): string | undefined {
  if (thing.seenAt === undefined || now - thing.seenAt < FRESH_MS) {
    return undefined;
  }
  return ago(thing.seenAt, now);
}

/** `just now`, `3 min ago`. Without seconds, which would redraw a row at every check and make VS Code forget the rows below it. */
export const ago = (time: number, now = Date.now()): string =>
  now - time < FRESH_MS ? 'just now' : `${now - time < 90_000 ? '1 min' : formatAge(now - time)} ago`;

/** Whether all that is known about the cluster may be out of date. */
export const isStale = (cluster: Pick<ClusterSnapshot, 'state' | 'seenAt'>, now = Date.now()): boolean =>
  cluster.state === 'unknown' || lastSeen(cluster, now) !== undefined;

/** For a row whose subject has not been read. */
export function unknownState(cluster: Pick<ClusterSnapshot, 'state' | 'seenAt'>): string {
  if (cluster.state === 'unknown') return CLUSTER_STATES.unknown;
  const seen = lastSeen(cluster);
  return seen === undefined ? 'unknown' : `unknown · seen ${seen}`;
}

/** Said wherever a git key is added. */
export const GIT_KEY_POWER = "A git key can replace any app, and so read that app's configuration.";

export const keyName = ({ comment, line }: { readonly comment: string; readonly line: string }): string =>
  comment === '' ? (line.split(' ')[0] ?? '') : comment;

export const describeAccessKey = ({ isOwn, kind, addedAt }: ListedKey): string =>
  [
    isOwn && 'this computer',
    kind === 'original' ? "the cluster's first key" : `added ${formatAge(Date.now() - addedAt)} ago`,
  ]
    .filter(Boolean)
    .join(' · ');

/** Makes any text a part of one line of Markdown that shows it as it is. */
export const escapeMarkdown = (text: string): string =>
  text.replace(/[\\`*_{}[\]()#+\-.!|<>~&]/g, '\\$&').replace(/\n/g, ' ');

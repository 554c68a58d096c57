import { publicProcessName } from '../model/apps/processes';
import { MEMBER_DOWN, type ClusterSnapshot, type NodeSnapshot } from '../model/cluster/snapshot';
import { isRunning } from '../model/cluster/units';
import { isElecting } from './sides';

/**
 * `up`: it votes. `cutOff`: it answers, but can't reach the majority. `silent`: it has power, but does not answer. `MEMBER_DOWN`: only
 * its member does not answer.
 */
export type NodeCondition = 'up' | 'booting' | 'off' | 'silent' | 'cutOff' | typeof MEMBER_DOWN;

export type Newcomer = 'replaced' | 'added';

export interface NodeInScene {
  readonly instanceId: number;
  readonly condition: NodeCondition;
  /** When it last stopped voting, in the provider's time. */
  readonly lostAt?: number;
  /** False: `lostAt` is when the loss was noticed. */
  readonly isLossExact?: boolean;
  /** Until a new member votes: whether another machine had its name. */
  readonly isNew?: Newcomer;
}

export interface UnitInScene {
  /** The unit's full name. */
  readonly unit: string;
  readonly node: string;
}

/** What the timeline has told so far. A new snapshot is compared with it. */
export interface Scene {
  readonly members: number;
  readonly nodes: Readonly<Record<string, NodeInScene>>;
  /** The machine ids of the nodes that it had before, by name. Replace Node and Recover Quorum take a node out for a while. */
  readonly formerIds?: Readonly<Record<string, number>>;
  /** Absent without quorum. During an election, the last one. */
  readonly leader?: string;
  readonly isHeld: boolean;
  /**
   * When quorum returned, taken as the time of the latest answer from a node, by this computer's clock. Earlier answers are
   * outdated.
   */
  readonly heldAt?: number;
  /** Where each unit runs or last ran, by the name in the picture. */
  readonly units: Readonly<Record<string, UnitInScene>>;
}

/** Reduces a snapshot to a scene. What the snapshot does not know stays as it was. Undefined: it shows nothing certain. */
export function toScene(cluster: ClusterSnapshot, before?: Scene): Scene | undefined {
  const { quorum } = cluster;
  if (quorum === undefined && before === undefined) return undefined;
  if (['creating', 'destroying', 'unknown'].includes(cluster.state)) return before;
  const seenLeader = cluster.nodes.find((node) => node.vote === 'leader')?.name;
  // Nothing is known while no member answers, and an election changes nothing.
  const isUncertain = isElecting(cluster) || isLeaderAwaited(cluster, before, seenLeader);
  const isHeld = (isUncertain ? undefined : quorum?.isHeld) ?? before?.isHeld ?? true;
  const leader = seenLeader ?? (isHeld ? before?.leader : undefined);
  const heldAt = isHeld && before?.isHeld === false ? latestAnswer(cluster) : before?.heldAt;
  // During an election it is open whether there is a majority from which a member could be cut off.
  const isProven = isHeld && quorum?.isHeld === true;
  const nodes = cluster.nodes
    // If two machines have the same name, the first is the node.
    .filter((node) => cluster.nodes.find(({ name }) => name === node.name) === node)
    .filter((node) => node.state !== 'missing' && node.vote !== 'proxy')
    .map((node): [string, NodeInScene] => [node.name, toNode(node, { before, isHeld: isProven, heldAt })]);
  const former = [
    ...Object.entries(before?.formerIds ?? {}),
    ...Object.entries(before?.nodes ?? {}).flatMap(([name, { isNew, instanceId }]) =>
      isNew === undefined ? [[name, instanceId] as const] : [],
    ),
  ].filter(([name]) => !nodes.some(([each, { isNew }]) => each === name && isNew === undefined));
  return {
    members: quorum?.members ?? before?.members ?? nodes.length,
    nodes: Object.fromEntries(nodes),
    ...(former.length === 0 ? {} : { formerIds: Object.fromEntries(former) }),
    ...(leader === undefined ? {} : { leader }),
    isHeld,
    ...(heldAt === undefined ? {} : { heldAt }),
    units: { ...findWaiting(cluster, before), ...runningUnits(cluster) },
  };
}

/** Quorum is back, but its leader has not answered yet. It will tell when it was elected. */
const isLeaderAwaited = (cluster: ClusterSnapshot, before: Scene | undefined, leader: string | undefined): boolean =>
  before?.isHeld === false &&
  leader === undefined &&
  cluster.nodes.some(({ state, lacksQuorum }) => state === 'booting' || lacksQuorum === true);

const latestAnswer = ({ nodes }: ClusterSnapshot): number => Math.max(0, ...nodes.map(({ seenAt = 0 }) => seenAt));

type SceneQuorum = Pick<Scene, 'isHeld'> & { readonly heldAt: number | undefined };

function toNode(
  node: NodeSnapshot,
  { before, ...quorum }: SceneQuorum & { readonly before: Scene | undefined },
): NodeInScene {
  const known = before?.nodes[node.name];
  // A new node of the same name replaces the old one.
  const old = known?.instanceId === node.instanceId ? known : undefined;
  const isNew = before === undefined ? undefined : findNewcomer(before, node);
  const condition =
    conditionOf(node, quorum) ?? (old && onceAnswering(old.condition)) ?? (isNew === undefined ? 'up' : 'booting');
  if (isNew !== undefined) return { instanceId: node.instanceId, condition, ...(condition === 'up' ? {} : { isNew }) };
  // After its power-off a machine counts as unreachable until the provider lists it as off.
  if (condition === 'silent' && old?.condition === 'off') return old;
  return { ...old, instanceId: node.instanceId, condition };
}

/** The condition of a node that answers, while it can't be told whether it votes. */
const onceAnswering = (before: NodeCondition): NodeCondition =>
  before === 'off' ? 'booting' : before === 'silent' ? 'up' : before;

/** Undefined if the scene knows the machine as a member. */
export function findNewcomer(
  { nodes, formerIds = {} }: Scene,
  { name, instanceId }: Pick<NodeSnapshot, 'name' | 'instanceId'>,
): Newcomer | undefined {
  const known = nodes[name];
  if (known?.instanceId === instanceId) return known.isNew;
  const formerId = known === undefined || known.isNew !== undefined ? formerIds[name] : known.instanceId;
  return formerId === undefined || formerId === instanceId ? 'added' : 'replaced';
}

/** Undefined: it can't be told now, for example during an election. */
function conditionOf(node: NodeSnapshot, { isHeld, heldAt = -1 }: SceneQuorum): NodeCondition | undefined {
  switch (node.state) {
    case 'off':
    case 'gone':
      return 'off';
    case 'unreachable':
      return 'silent';
    case 'new':
    case 'booting':
    case 'missing':
      return 'booting';
    case 'ready':
      break;
  }
  if (node.vote === 'down') return MEMBER_DOWN;
  // A member counts as cut off only if other members still have quorum.
  if (node.lacksQuorum === true) return isHeld && (node.seenAt ?? Infinity) > heldAt ? 'cutOff' : undefined;
  return node.vote === 'leader' || node.vote === 'follower' ? 'up' : undefined;
}

/** Units that should still run. The units of a deleted app are forgotten. */
function findWaiting(cluster: ClusterSnapshot, before: Scene | undefined): Scene['units'] {
  const isCurrent = cluster.quorum?.isHeld === true && cluster.unitsSeenAt === undefined;
  const wanted = new Set([
    ...cluster.missingUnits,
    ...cluster.units.map(({ name }) => name),
    ...(cluster.processes ?? []).map(publicProcessName),
  ]);
  return Object.fromEntries(
    Object.entries(before?.units ?? {}).filter(([, { unit }]) => !isCurrent || wanted.has(unit)),
  );
}

/** Where key units and processes of apps run, by the name in the picture: `database`, `shop web.1`. */
export function runningUnits({ units, processes = [], software }: ClusterSnapshot): Record<string, UnitInScene> {
  const shown = units.flatMap((row): [string, UnitInScene][] => {
    const name = software.keyUnits?.[row.name];
    const isThere = name !== undefined && row.node !== undefined && !row.isStale && isRunning(row);
    return isThere ? [[name, { unit: row.name, node: row.node }]] : [];
  });
  const ofApps = processes.flatMap((process): [string, UnitInScene][] => {
    const { app, type, number, node, state, isStale } = process;
    const isThere = node !== undefined && state === 'running' && !isStale;
    return isThere ? [[`${app} ${type}.${number}`, { unit: publicProcessName(process), node }]] : [];
  });
  return Object.fromEntries([...shown, ...ofApps]);
}

import { hasFinished } from '../operations/finishedSetup';
import { failureTolerance } from '../model/quorum';
import type { ClusterSnapshot } from '../model/cluster/snapshot';
import { isBilled } from '../model/machines/providers';

/**
 * The steps of the guide that are done when something has happened. VS Code ticks the step `deploy` when the context key
 * `deis.lesson.deploy` is set, and stores ticks by these ids: never change them.
 */
export type LessonStep =
  | 'create'
  | 'look'
  | 'terminal'
  | 'deploy'
  | 'powerOff'
  | 'thirdOff'
  | 'repair'
  | 'split'
  | 'drill'
  | 'destroy'
  | 'own';

/**
 * `unsettled` means that nodes are off, booting or regaining quorum, which can briefly look like a network split. It lasts until the
 * cluster is healthy.
 */
type Condition = 'healthy' | 'unsettled' | 'quorumLost';

export interface Progress {
  readonly reached: ReadonlySet<LessonStep>;
  /** What has happened to each cluster since it was last healthy. */
  readonly conditions: ReadonlyMap<string, Condition>;
}

export const NO_PROGRESS: Progress = { reached: new Set(), conditions: new Map() };

/**
 * Adds the steps that the clusters have reached since the last call. When Start Over has replaced a cluster, the next lesson
 * begins without steps.
 */
export function followClusters(
  before: Progress,
  clusters: readonly ClusterSnapshot[],
  isReplaced: (clusterId: string) => boolean = () => false,
): Progress {
  // A cluster disappears only when its destroy has finished.
  const destroyed = [...before.conditions.keys()].filter((id) => !clusters.some((cluster) => cluster.id === id));
  const isNextLesson = destroyed.some(isReplaced);
  const reached = new Set(isNextLesson ? [] : before.reached);
  const conditions = new Map<string, Condition>();
  for (const cluster of clusters) {
    const last = before.conditions.get(cluster.id) ?? 'unsettled';
    for (const step of stepsOf(cluster, last)) reached.add(step);
    conditions.set(cluster.id, nextCondition(cluster, last));
  }
  if (destroyed.length > 0 && !isNextLesson && !clusters.some(isBilled)) reached.add('destroy');
  return { reached, conditions };
}

/** The cluster that has lost quorum and was not healthy since. Undefined: none. */
export const findBroken = ({ conditions }: Progress): string | undefined =>
  [...conditions].find(([, condition]) => condition === 'quorumLost')?.[0];

/** Continues with a cluster that has lost quorum in an earlier window. */
export const withBroken = (progress: Progress, clusterId: string): Progress =>
  progress.conditions.has(clusterId)
    ? { ...progress, conditions: new Map([...progress.conditions, [clusterId, 'quorumLost']]) }
    : progress;

function stepsOf(cluster: ClusterSnapshot, last: Condition): LessonStep[] {
  if (!isSetUp(cluster)) return [];
  const isHeld = cluster.quorum?.isHeld === true;
  // A split that cuts off the leader begins with an election, which may be seen as a lost quorum.
  const hasSplit = cluster.faults?.some(({ fault }) => fault.kind === 'network-split') === true;
  const isReached: Readonly<Partial<Record<LessonStep, boolean>>> = {
    create: true,
    deploy: (cluster.processes ?? []).some(({ state, isStale }) => state === 'running' && !isStale),
    powerOff: isHeld && countOff(cluster) >= Math.max(1, toleranceOf(cluster)),
    thirdOff: hasLostQuorum(cluster),
    repair: last === 'quorumLost' && cluster.state === 'healthy',
    split: (last === 'healthy' || hasSplit) && isHeld && cluster.nodes.some(({ lacksQuorum }) => lacksQuorum === true),
  };
  return (Object.keys(isReached) as LessonStep[]).filter((step) => isReached[step]);
}

function nextCondition(cluster: ClusterSnapshot, last: Condition): Condition {
  if (cluster.state === 'healthy') return 'healthy';
  if (last === 'quorumLost' || hasLostQuorum(cluster)) return 'quorumLost';
  return countOff(cluster) > 0 || cluster.state === 'noQuorum' ? 'unsettled' : last;
}

const isSetUp = ({ state, steps }: ClusterSnapshot): boolean =>
  !['creating', 'setupStopped', 'destroying'].includes(state) && hasFinished({ steps });

const countOff = ({ nodes }: ClusterSnapshot): number => nodes.filter(({ state }) => state === 'off').length;

/** How many nodes may be off without a loss of quorum, such as two of five. */
const toleranceOf = ({ quorum, nodes }: ClusterSnapshot): number => failureTolerance(quorum?.members ?? nodes.length);

/** Whether too many nodes are off and the cluster's state confirms it. If all nodes are off, that state is `unreachable`. */
const hasLostQuorum = (cluster: ClusterSnapshot): boolean =>
  ['noQuorum', 'unreachable'].includes(cluster.state) && countOff(cluster) > toleranceOf(cluster);

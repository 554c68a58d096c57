import type { Fault } from '../../../practice/src/protocol';
import { quorumSize } from '../model/quorum';
import { readExactTime } from '../steps/poll';
import { withNode } from '../ssh/nodes';
import type { MachineActionType } from '../model/machines/cloud';
import type { NodeCondition, Scene } from './scene';
import type { Change } from './changes';
import type { PlatformRun } from '../ports/platform';

/** When something happened, in the provider's milliseconds since the epoch. */
export interface Moment {
  readonly at: number;
  /** False: no source knows it. This is when it was noticed, so it happened before. */
  readonly isExact: boolean;
}

/** What the timeline has told, and when it was last compared with the cluster, in the provider's time. */
export interface TimelineState {
  readonly scene: Scene;
  readonly comparedAt: number;
}

/** What the recorder itself has seen, in the provider's time. Nodes and quorum may have come and gone before that. */
export interface Watched {
  /** Since when it has watched without a pause. Infinity in the first comparison after one. */
  readonly since: number;
  /** Since when it knows that quorum has been held, or has been lost. */
  readonly quorumSince: number;
}

/** A busy node may answer late. The change was noticed long before that. */
const ANSWER_MS = 10_000;
/** A snapshot may be seconds old, which may be minutes for the cluster. An older moment belongs to something else. */
const MAX_LATE_MS = 20 * 60_000;
/** Clocks of nodes may differ this much from the provider's. */
const MAX_EARLY_MS = 5_000;

const POWER_OFF: readonly MachineActionType[] = ['power_off', 'shutdown'];
const POWER_ON: readonly MachineActionType[] = ['power_on', 'power_cycle', 'reboot'];

/**
 * Reads when a change really happened from the source that knows it: the provider's list of actions, a member or a node. Never rejects,
 * except when aborted: if the source does not answer, the moment is now.
 */
export async function readMoment(
  run: PlatformRun,
  change: Change,
  { scene, comparedAt }: TimelineState,
  watched: Watched,
): Promise<Moment> {
  const noticedAt = await readExactTime(run.provider.clock, run.signal).catch(() => run.provider.clock.now());
  const limit = run.provider.clock.deadline(ANSWER_MS, run.signal);
  try {
    const at = await readSource({ ...run, signal: limit.signal }, change, scene);
    const lostAt = change.kind === 'node' && change.from !== 'up' ? scene.nodes[change.node]?.lostAt : undefined;
    const earliest = Math.max(lostAt ?? comparedAt - MAX_LATE_MS, earliestOf(change, watched));
    const isLikely = at !== undefined && at >= earliest && at <= noticedAt + MAX_EARLY_MS;
    return isLikely ? { at, isExact: true } : { at: noticedAt, isExact: false };
  } catch (error) {
    run.signal.throwIfAborted();
    run.log.debug(`${run.clusterId}: the moment of a change could not be read: ${String(error)}`);
    return { at: noticedAt, isExact: false };
  } finally {
    limit.dispose();
  }
}

/** The sources of these changes tell only of the latest election, split or start, which after a pause may not be that of the change. */
function earliestOf(change: Change, { since, quorumSince }: Watched): number {
  if (change.kind === 'quorum' || (change.kind === 'node' && change.to === 'cutOff')) return quorumSince;
  return change.kind === 'unit' || (change.kind === 'node' && change.to === 'up') ? since : -Infinity;
}

async function readSource(run: PlatformRun, change: Change, scene: Scene): Promise<number | undefined> {
  switch (change.kind) {
    case 'leader':
      return await readLeaderSince(run, change.node);
    case 'unit':
      return await withNode(
        run,
        change.to,
        async (node) => await run.platform.watch.readStart?.(node, change.unit, run.signal),
      );
    case 'node':
      return await readNodeChange(run, change, scene.nodes[change.node]?.instanceId);
    case 'quorum':
      if (!change.isHeld) return await readFault(run, (fault, since) => endsQuorum(fault, since, scene));
      return scene.leader === undefined ? undefined : await readLeaderSince(run, scene.leader);
  }
}

async function readNodeChange(
  run: PlatformRun,
  { node, from, to }: Change & { kind: 'node' },
  instanceId: number | undefined,
): Promise<number | undefined> {
  if (instanceId === undefined) return undefined;
  if (to === 'up') return await readLeaderSince(run, node);
  // A node that boots into a split is cut off only since then.
  if (to === 'cutOff' && from !== 'up') return undefined;
  if (to === 'booting') return await readAction(run, instanceId, POWER_ON);
  return (
    (to === 'off' ? await readAction(run, instanceId, POWER_OFF) : undefined) ??
    (await readFault(run, (fault) => canCause(fault, to, instanceId)))
  );
}

/** Whether a node that does not answer was powered off. The provider may list it as active for some seconds more. */
export async function findTrueCondition(
  run: PlatformRun,
  change: Change,
  scene: Scene,
): Promise<NodeCondition | undefined> {
  if (change.kind !== 'node' || change.to !== 'silent') return undefined;
  const id = scene.nodes[change.node]?.instanceId;
  const machine = id === undefined ? undefined : await run.provider.cloud.getMachine(id, run.signal);
  return machine?.status === 'off' ? 'off' : undefined;
}

/** When the machine's latest power action ended, if it is one of these. An older one belongs to an earlier change. */
async function readAction(
  { provider, signal }: PlatformRun,
  instanceId: number,
  types: readonly string[],
): Promise<number | undefined> {
  const isPower = (type: string): boolean => [...POWER_OFF, ...POWER_ON].some((each) => each === type);
  const latest = ((await provider.cloud.listActions?.(signal)) ?? [])
    .filter((action) => action.instanceId === instanceId && isPower(action.type) && action.status === 'completed')
    .sort((a, b) => (a.completedAt ?? 0) - (b.completedAt ?? 0))
    .at(-1);
  return latest !== undefined && types.includes(latest.type) ? latest.completedAt : undefined;
}

/** When the latest of these simulated failures began. */
async function readFault(
  { provider, signal }: PlatformRun,
  isIt: (fault: Fault, since: number) => boolean,
): Promise<number | undefined> {
  const faults = (await provider.faults?.list(signal)) ?? [];
  const times = faults.flatMap(({ fault, since }) => (since !== undefined && isIt(fault, since) ? since : []));
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Whether the simulated failure is a split that left no side with a majority when it began. A machine in no group reaches all. */
function endsQuorum(fault: Fault, since: number, { members, nodes }: Scene): boolean {
  if (fault.kind !== 'network-split') return false;
  const on = Object.values(nodes).filter(({ condition, lostAt = 0 }) => condition !== 'off' || lostAt > since);
  const countVotes = (group: readonly number[]): number =>
    on.filter(({ instanceId }) => group.includes(instanceId) || !fault.groups.flat().includes(instanceId)).length;
  return fault.groups.every((group) => countVotes(group) < quorumSize(members));
}

/** Whether the simulated failure can be why the node got into this condition. */
function canCause(fault: Fault, condition: NodeCondition, instanceId: number): boolean {
  if (condition === 'cutOff') {
    return fault.kind === 'network-split' && fault.groups.some((group) => group.includes(instanceId));
  }
  if (condition === 'off' && fault.kind !== 'node-loses-power') return false;
  return 'dropletId' in fault && fault.dropletId === instanceId;
}

/** A member that has been away follows its leader only since it is back. */
const readLeaderSince = (run: PlatformRun, name: string): Promise<number | undefined> =>
  withNode(run, name, async (node) => (await run.platform.votes.readRole(node, run.signal)).leaderSince);

import { formatDuration } from '../model/format';
import { quorumSize } from '../model/quorum';
import type { NodeCondition, Scene } from './scene';
import type { Change, ConditionChange } from './changes';
import type { Moment } from './moments';
import { MEMBER_DOWN } from '../model/cluster/snapshot';

/** A line of the timeline. */
export interface Line extends Moment {
  /** Grows with each new line. */
  readonly id: number;
  readonly text: string;
  /** The lines about one thing are told in the order in which they happened. Absent in lines up to version 0.9.0. */
  readonly subject?: string;
}

export const MAX_LINES = 200;
/** A unit that starts on another node later than this after the loss of its node moves for another reason. */
const MAX_MOVE_MS = 30 * 60_000;
/** Two editors read the exact time of one event with at most this difference. */
const SAME_MOMENT_MS = 5_000;

export function subjectOf(change: Change): string {
  if (change.kind === 'node') return `node ${change.node}`;
  return change.kind === 'unit' ? `unit ${change.name}` : change.kind;
}

/** Adds lines, newest first. The oldest are dropped. A change that was noticed late came before the next one of its subject. */
export function addLines(lines: readonly Line[], added: readonly Line[]): Line[] {
  const beforeNext = (line: Line): Line => {
    if (line.isExact || line.subject === undefined) return line;
    const later = added.filter(({ id, subject }) => id > line.id && subject === line.subject);
    return { ...line, at: Math.min(line.at, ...later.map(({ at }) => at)) };
  };
  return [...lines, ...added]
    .map(beforeNext)
    .sort((a, b) => b.at - a.at || b.id - a.id)
    .slice(0, MAX_LINES);
}

/** Whether the lines of two editors tell the same event. Their durations may differ. */
export function isSameEvent(a: Line, b: Line): boolean {
  const gist = ({ text }: Line): string => text.replace(/ (after|within) .*/, '');
  const isApart = a.isExact && b.isExact && Math.abs(a.at - b.at) > SAME_MOMENT_MS;
  return a.subject === b.subject && gist(a) === gist(b) && !isApart;
}

interface Words {
  readonly consensus: string;
  readonly machine: string;
}

/** The text of a change. `scene` is that after it. */
export function describeChange(change: Change, { at, isExact }: Moment, scene: Scene, words: Words): string {
  switch (change.kind) {
    case 'node':
      return describeNode(change, words);
    case 'leader':
      return `${change.node} leads`;
    case 'quorum':
      return change.isHeld ? 'quorum again' : 'no quorum: nothing can be changed or moved';
    case 'unit': {
      const { lostAt = Infinity, isLossExact = true } = scene.nodes[change.from] ?? {};
      const tookMs = at - lostAt;
      const after = tookMs >= 0 && tookMs <= MAX_MOVE_MS;
      // A start that was only noticed may have been much earlier.
      const how = !isLossExact ? 'after about' : isExact ? 'after' : 'within';
      return `${change.name} moved to ${change.to}${after ? ` ${how} ${formatDuration(tookMs)}` : ''}`;
    }
  }
}

function describeNode({ node, from, to }: ConditionChange, { consensus, machine }: Words): string {
  const texts: Readonly<Record<Exclude<NodeCondition, 'up'>, string>> = {
    off: `${node} off`,
    booting: `${node} on`,
    silent: `${node} does not answer`,
    cutOff: `${node} cut off from the majority`,
    [MEMBER_DOWN]: `${consensus} on ${node} down`,
  };
  if (to !== 'up') return texts[to];
  if (from === 'replaced') return `${node} is back as a new ${machine}`;
  if (from === 'added') return `${node} joins`;
  if (from === 'cutOff') return `${node} reaches the majority again`;
  // It may have voted all the time, and only this computer could not reach it.
  return from === 'silent' ? `${node} answers again` : `${node} votes again`;
}

/**
 * When too many members were lost. Undefined unless the losses prove it: a node that does not answer or still boots may have voted all
 * the time, and while the members change, the majority changes too. A node without `lostAt` was lost before all others.
 */
export function findQuorumLoss({ members, nodes }: Scene): Moment | undefined {
  const down = Object.values(nodes).filter(({ condition }) => condition !== 'up');
  const isCertain = down.every(({ condition }) => condition === 'off' || condition === 'cutOff');
  if (!isCertain || Object.keys(nodes).length !== members) return undefined;
  const { lostAt: at, isLossExact: isExact = true } =
    down.sort((a, b) => (a.lostAt ?? 0) - (b.lostAt ?? 0))[members - quorumSize(members)] ?? {};
  return at === undefined ? undefined : { at, isExact };
}

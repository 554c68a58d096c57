import type { DashboardData, NodeHistory } from './data';
import type { Steps } from '../../core/model/apps/traffic';

const MINUTE = 60;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** The shown times, and the seconds for which a chart has one point. More points would only make the lines thicker. */
export const RANGES = {
  '15 minutes': { seconds: 15 * MINUTE, step: MINUTE },
  '1 hour': { seconds: HOUR, step: MINUTE },
  '6 hours': { seconds: 6 * HOUR, step: 5 * MINUTE },
  '24 hours': { seconds: DAY, step: 10 * MINUTE },
  '7 days': { seconds: 7 * DAY, step: HOUR },
  '30 days': { seconds: 30 * DAY, step: 4 * HOUR },
} as const;
export type RangeName = keyof typeof RANGES;

export const RANGE_NAMES = Object.keys(RANGES) as RangeName[];

/** The shortest range that shows all values. */
export function fittingRange({ times, nodes, now }: Pick<DashboardData, 'times' | 'nodes' | 'now'>): RangeName {
  const first = times.find((_, i) => nodes.some(({ memory }) => memory[i] !== null)) ?? now / 1000;
  return RANGE_NAMES.find((name) => now / 1000 - first <= RANGES[name].seconds - RANGES[name].step) ?? '30 days';
}

/** The steps of a range that ends at `now`, in milliseconds since the epoch. */
export function stepsOf(range: RangeName, now: number): Steps {
  const { seconds, step } = RANGES[range];
  const count = seconds / step;
  return { from: (Math.floor(now / 1000 / step) - count + 1) * step * 1000, stepMinutes: step / MINUTE, count };
}

/** Samples are up to five minutes apart while VS Code is open. Only a longer pause is a gap in the lines. */
const MAX_PAUSE = 6 * MINUTE;

const KEYS = ['memory', 'swap', 'disk', 'load'] as const;
type Key = (typeof KEYS)[number];

/**
 * The highest values of each step, with nulls where nothing was measured, and at last the current values if there are any. The points are
 * evenly spaced.
 */
export function reduceTo(
  range: RangeName,
  { times, nodes, now }: Pick<DashboardData, 'times' | 'nodes' | 'now'>,
): Reduced {
  const { seconds, step } = RANGES[range];
  const end = now / 1000;
  const { from, count } = stepsOf(range, now);
  const first = from / 1000 / step;
  const starts = Array.from({ length: count }, (_, i) => (first + i) * step);
  const begin = starts.at(-1) ?? 0;
  const last = times.length - 1;
  const lastTime = times[last];
  const isCurrent = lastTime !== undefined && lastTime >= begin;
  const reduce = (values: NodeHistory['memory']): (number | null)[] => {
    const highest = new Array<number | null>(count).fill(null);
    times.forEach((time, i) => {
      const slot = Math.floor(time / step) - first;
      const value = values[i] ?? null;
      if (value === null) return;
      if (slot >= 0 && slot < count) highest[slot] = Math.max(value, highest[slot] ?? 0);
      const next = times[i + 1] ?? Infinity;
      if (next - time <= MAX_PAUSE)
        highest.fill(value, Math.max(0, slot + 1), Math.max(0, Math.floor(next / step) - first));
    });
    return isCurrent ? [...highest, values[last] ?? null] : highest;
  };
  const change = (map: (values: NodeHistory['memory']) => NodeHistory['memory']): NodeHistory[] =>
    nodes.map((node) => ({ ...node, ...Object.fromEntries(KEYS.map((key) => [key, map(node[key])])) }));
  return {
    from: end - seconds,
    to: end,
    times: isCurrent ? [...starts, Math.max(lastTime, begin + 1)] : starts,
    nodes: change(reduce),
    latest: { times: times.slice(-1), nodes: change((values) => values.slice(-1)) },
  };
}

/** The values of each node by time, in seconds since the epoch. */
interface Table {
  readonly times: readonly number[];
  readonly nodes: readonly NodeHistory[];
}

export interface Reduced extends Table {
  /** The shown time, in seconds since the epoch. */
  readonly from: number;
  readonly to: number;
  /** Only the last values, with their own time: it may be long before the shown one. Without times if there are none. */
  readonly latest: Table;
}

/** The values of all nodes at one time. */
export interface Moment {
  /** In seconds since the epoch. Absent: nothing was ever measured. */
  readonly time?: number;
  readonly isLast: boolean;
  readonly nodes: readonly (Pick<NodeHistory, 'name' | 'state'> & Readonly<Record<Key, number | null>>)[];
}

/** At the last index of the times, these are the last values, however old they are. */
export function momentAt(reduced: Reduced, index: number): Moment {
  const isLast = index >= reduced.times.length - 1;
  const { times, nodes } = isLast ? reduced.latest : reduced;
  const row = isLast ? 0 : index;
  const time = times[row];
  const valueOf = (values: NodeHistory['memory']): number | null => values[row] ?? null;
  return {
    ...(time === undefined ? {} : { time }),
    isLast,
    nodes: nodes.map(({ memory, swap, disk, load, ...node }) => ({
      ...node,
      memory: valueOf(memory),
      swap: valueOf(swap),
      disk: valueOf(disk),
      load: valueOf(load),
    })),
  };
}

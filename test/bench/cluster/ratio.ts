import { median } from './figures';

export interface Pair<T> {
  readonly ours: T;
  readonly plain: T;
}

/** scripts/bench/verdict.mjs judges a row by these. */
export interface Goal {
  readonly limit?: number;
  readonly recorded?: number;
  readonly margin?: number;
  readonly isMinimum?: true;
}

export const s = (seconds: number): string => `${seconds.toFixed(seconds < 1 ? 3 : 1)} s`;

/** Gives the run with the median ratio, so that the ratio agrees with the two numbers beside it. */
export function ratio(name: string, pairs: Pair<number>[], goal: Goal, show = s, rival = 'plain') {
  const ratios = pairs.map(({ ours, plain }) => ours / plain);
  const value = median(ratios);
  const pair = pairs.find(({ ours, plain }) => Object.is(ours / plain, value));
  if (pair === undefined) return [];
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  const note = `${show(pair.ours)}; ${rival}: ${show(pair.plain)}; all runs: ${range}`;
  return [{ name, value, unit: `× ${rival}`, ...goal, note }];
}

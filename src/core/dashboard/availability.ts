import type { Sample } from './sample';

/** After a longer time without a sample, nothing is known of that time. */
export const MAX_COVERED_MS = 7 * 60_000;

/** A time in which a router or app answered, or did not. Times outside of all periods were not measured. */
export interface Period {
  readonly from: number;
  readonly to: number;
  readonly isUp: boolean;
}

export interface Outage {
  readonly from: number;
  readonly to: number;
  /** False if it was already down when measuring began. */
  readonly isStartKnown: boolean;
  /** `lasting`: it was down at the last measurement. `unknown`: measuring ended before the outage. */
  readonly end: 'known' | 'unknown' | 'lasting';
}

export interface Availability {
  /** Between 0 and 1. Absent if nothing was measured. */
  readonly share?: number;
  readonly measuredMs: number;
  readonly outages: readonly Outage[];
}

/** The periods of every router and app, oldest first. */
export function findPeriods(samples: readonly Sample[]): Map<string, Period[]> {
  const all = new Map<string, { from: number; to: number; isUp: boolean }[]>();
  for (const { at, coversMs, up, down } of samples) {
    const add = (target: string, isUp: boolean): void => {
      let periods = all.get(target);
      if (periods === undefined) all.set(target, (periods = []));
      const last = periods.at(-1);
      const from = Math.max(at - coversMs, last?.to ?? 0);
      if (last?.isUp === isUp && last.to === from && coversMs > 0) last.to = at;
      else periods.push({ from, to: at, isUp });
    };
    for (const target of up) add(target, true);
    for (const target of down) add(target, false);
  }
  return all;
}

/** The availability of one router or app from `from` on. `lastAt` is the time of the last sample. */
export function evaluatePeriods(periods: readonly Period[], from: number, lastAt: number): Availability {
  const shown = periods.filter(({ to }) => to >= from).map((each) => ({ ...each, from: Math.max(each.from, from) }));
  const sum = (list: readonly Period[]): number => list.reduce((ms, period) => ms + period.to - period.from, 0);
  const measuredMs = sum(shown);
  const outages = shown.flatMap((period, i): Outage[] => {
    if (period.isUp) return [];
    const isStartKnown = shown[i - 1]?.to === period.from;
    const isEndKnown = shown[i + 1]?.from === period.to;
    const end = isEndKnown ? 'known' : period.to >= lastAt ? 'lasting' : 'unknown';
    // The outage has no measurable duration, because an answer came right after measuring began.
    if (period.to === period.from && end !== 'lasting') return [];
    return [{ from: period.from, to: period.to, isStartKnown, end }];
  });
  const upMs = sum(shown.filter(({ isUp }) => isUp));
  return { measuredMs, outages, ...(measuredMs === 0 ? {} : { share: upMs / measuredMs }) };
}

/** `99.98%`. Rounded down, so that 100% means no outage. */
export const formatShare = (share: number): string =>
  `${(Math.floor(share * 10_000) / 100).toFixed(share === 1 ? 0 : 2)}%`;

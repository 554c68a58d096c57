import type { DrillSupport } from '../ports/platform';

/** What a visitor's request got in place of the page, and from where. A number is the status of an error page. */
export interface Miss {
  readonly address: string;
  readonly got: number | 'noConnection' | 'noPage';
}

/** One probe of a part of the platform. Times are the provider's milliseconds since the epoch. */
export interface Sample {
  readonly sentAt: number;
  /** When the answer came or the request was given up. Absent: at once. */
  readonly endedAt?: number;
  readonly isAnswered: boolean;
  /** This computer was asleep or offline, so the missing answer says nothing about the part. */
  readonly isUnmeasured?: true;
  /** Routers that were tried before the one whose answer counts. Absent: none. */
  readonly detours?: number;
  readonly miss?: Miss;
}

/** A time in which a part did not answer: from the first request that failed to the next one that was answered. */
export interface Outage {
  readonly from: number;
  /** The time between the requests around its beginning or its end, or that of the answer that ended it, whichever is longest. */
  readonly precisionMs: number;
  /** Absent: it still did not answer at the end. */
  readonly to?: number;
}

export interface Span {
  readonly from: number;
  readonly to: number;
}

/** How a part answered from the power-off on. */
export interface Availability {
  readonly sent: number;
  readonly failed: number;
  /** Requests that had ended before the power-off. */
  readonly before: { readonly sent: number; readonly failed: number; readonly outages: readonly Outage[] };
  /** Answered, but not by the router that was tried first. */
  readonly detoured: number;
  readonly outages: readonly Outage[];
  readonly longestOutageMs: number;
  readonly totalOutageMs: number;
  /** The longest time between two requests. A shorter outage may not be noticed. */
  readonly longestPauseMs: number;
  /** When this computer was asleep or offline. Outages and pauses don't count this time. */
  readonly unmeasured: readonly Span[];
  readonly unmeasuredMs: number;
}

/**
 * Evaluates the probes of one part. `endedAt` limits an outage that lasted to the end. A request that was on its way when the nodes went
 * off at `offAt` may have failed because of that, so it counts and its outage begins there. One that had ended before does not count.
 */
export function evaluateSamples(
  samples: readonly Sample[],
  { offAt, endedAt }: { readonly offAt: number; readonly endedAt: number },
): Availability {
  const sorted = samples.filter(({ sentAt }) => sentAt < endedAt).sort((a, b) => a.sentAt - b.sentAt);
  const unmeasured = findUnmeasured(sorted, endedAt).flatMap(({ from, to }) =>
    to > offAt ? [{ from: Math.max(from, offAt), to }] : [],
  );
  const measuredMs = (from: number, to: number): number => to - from - overlapMs(unmeasured, { from, to });
  const measured = sorted.filter(({ isUnmeasured }) => isUnmeasured !== true);
  const isEarlier = (sample: Sample): boolean => (sample.endedAt ?? sample.sentAt) < offAt;
  const earlier = measured.filter(isEarlier);
  const counted = measured.filter((sample) => !isEarlier(sample));
  const outages = findOutages(counted, earlier.at(-1)?.sentAt, offAt);
  const durations = outages.map(({ from, to = endedAt }) => measuredMs(from, to));
  return {
    sent: counted.length,
    failed: countFailed(counted),
    before: { sent: earlier.length, failed: countFailed(earlier), outages: findOutages(earlier) },
    detoured: counted.filter(({ isAnswered, detours = 0 }) => isAnswered && detours > 0).length,
    outages,
    longestOutageMs: Math.max(0, ...durations),
    totalOutageMs: durations.reduce((sum, ms) => sum + ms, 0),
    longestPauseMs: Math.max(
      0,
      ...measured.slice(1).map(({ sentAt }, i) => measuredMs(measured[i]?.sentAt ?? sentAt, sentAt)),
    ),
    unmeasured,
    unmeasuredMs: overlapMs(unmeasured, { from: offAt, to: endedAt }),
  };
}

const countFailed = (samples: readonly Sample[]): number => samples.filter(({ isAnswered }) => !isAnswered).length;

/** Each span lasts from an unmeasured request to the next measured one. */
function findUnmeasured(sorted: readonly Sample[], endedAt: number): Span[] {
  const spans: Span[] = [];
  let from: number | undefined;
  for (const { sentAt, isUnmeasured } of sorted) {
    if (isUnmeasured === true) {
      from ??= sentAt;
    } else if (from !== undefined) {
      spans.push({ from, to: sentAt });
      from = undefined;
    }
  }
  return from === undefined ? spans : [...spans, { from, to: endedAt }];
}

const overlapMs = (spans: readonly Span[], { from, to }: Span): number =>
  spans.reduce((ms, span) => ms + Math.max(0, Math.min(span.to, to) - Math.max(span.from, from)), 0);

/** `before` is the time of the request before the first sample. No outage begins before `earliest`, and each ends after it began. */
function findOutages(sorted: readonly Sample[], before?: number, earliest = -Infinity): Outage[] {
  const outages: Outage[] = [];
  let open: Outage | undefined;
  for (const { sentAt, endedAt = sentAt, isAnswered } of sorted) {
    const pauseMs = sentAt - (before ?? sentAt);
    before = sentAt;
    if (!isAnswered) {
      open ??= { from: Math.max(sentAt, earliest), precisionMs: pauseMs };
    } else if (open !== undefined && sentAt > open.from) {
      // The part may have begun to answer while this request waited.
      outages.push({ ...open, to: sentAt, precisionMs: Math.max(open.precisionMs, pauseMs, endedAt - sentAt) });
      open = undefined;
    }
  }
  return open === undefined ? outages : [...outages, open];
}

/** A part that fails again within this time does not count as recovered. */
const STEADY_MS = 30_000;

/**
 * How long after `offAt` the part answered again without another failure until `until`. Zero: it did not stop. Undefined: it did not
 * recover.
 */
export function recoveryMs(outages: readonly Outage[], offAt: number, until: number): number | undefined {
  const last = outages.findLast(({ from, to = Infinity }) => to > offAt && from < until);
  if (last === undefined) return 0;
  const { to = Infinity } = last;
  const failsAgain = outages.some(({ from }) => from >= until && from - to < STEADY_MS);
  return to > until || failsAgain ? undefined : to - offAt;
}

export interface DrillPart {
  readonly id: string;
  readonly title: string;
}

/**
 * What a drill measures: what a visitor gets by name, the same page from the routers that stay on, their health check, and the parts of
 * the platform. Without an app, the first two request the health check.
 */
export const partsOf = (app: string | undefined, { probes }: DrillSupport): readonly DrillPart[] => [
  { id: 'web', title: 'As a visitor' },
  { id: 'livingRouters', title: 'At the surviving routers' },
  ...(app === undefined ? [] : [{ id: 'routers', title: 'Health of the routers' }]),
  ...probes,
];

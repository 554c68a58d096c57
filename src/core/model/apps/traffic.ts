/** What the nodes keep about the last days: the requests to each app, its log, and their own load. Times are milliseconds since the epoch. */

import { KEPT_DAYS } from '../../defaults/traffic';
import { DAY, MINUTE, SECOND } from '../measures';

export const TRAFFIC_KEPT_MS = KEPT_DAYS * DAY;
/** The app's row and its alert judge the requests of this time. */
export const FAILURE_WINDOW_MS = 5 * MINUTE;
/** A request is counted up to this long after its answer. */
export const COUNT_DELAY_MS = 5 * SECOND;
/** A router does not count a request with this User-Agent. */
export const PROBE_AGENT = 'deis-cheap-cluster';
/** Stands for the process in the log lines about failed requests. */
export const ROUTER_PROCESS = 'router';
/** The same for slow requests. */
export const SLOW_PROCESS = 'router.slow';

/** `count` periods of `stepMinutes` each. */
export interface Steps {
  readonly from: number;
  readonly stepMinutes: number;
  readonly count: number;
}

export const startOfStep = ({ from, stepMinutes }: Steps, step: number): number => from + step * stepMinutes * MINUTE;

/** The lists of numbers have one for each step. */
export interface AppTraffic {
  readonly name: string;
  readonly requests: readonly number[];
  readonly failed: readonly number[];
  /** The sum of the response times. */
  readonly totalMs: readonly number[];
  readonly releases: readonly { readonly version: number; readonly createdAt: number }[];
}

export const VITALS = [
  'memoryUsedMb',
  'memoryTotalMb',
  'swapUsedMb',
  'swapTotalMb',
  'diskUsedMb',
  'diskTotalMb',
  'load',
] as const;

export interface Traffic {
  readonly apps: readonly AppTraffic[];
  /** For each of `VITALS`, the highest value of each step. All are 0 while the node was off. */
  readonly nodes: readonly { readonly address: string; readonly vitals: readonly (readonly number[])[] }[];
  /** The names of the nodes that did not answer. */
  readonly missingNodes: readonly string[];
}

export const sumOfSteps = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

export interface RequestFailures {
  readonly percent: number;
  readonly since: number;
  /** The release with which they began. */
  readonly release?: number | undefined;
  /** The latest requests were answered. */
  readonly hasEnded?: boolean | undefined;
}

export const describeFailedRequests = ({ percent, release, hasEnded }: RequestFailures): string =>
  `${percent}% of requests ${hasEnded === true ? 'failed' : 'fail'}${release === undefined ? '' : ` since v${release}`}`;

export interface LogPeriod {
  readonly since: number;
  readonly until: number;
}

export interface LogFilter extends LogPeriod {
  /** Only the lines that contain it, in upper or lower case. It may be empty. */
  readonly text: string;
  /** Only so many of the newest matches. */
  readonly lines: number;
}

const MAX_TEXT = 200;

export const searchTextProblem = (text: string): string | undefined =>
  text.length > MAX_TEXT || /[\0\n]/.test(text) ? `Search for one line of at most ${MAX_TEXT} characters.` : undefined;

export interface AppLogLine {
  /** `2026-01-02T03:04:05Z` */
  readonly time: string;
  readonly process: string;
  /** The release that has printed it. */
  readonly version: number;
  readonly text: string;
  /** It is from a change that has failed, and not from the later release with the same number. */
  readonly isOfFailedAttempt?: boolean | undefined;
  /** Known only on the way from Docker to the kept log. */
  readonly isStderr?: boolean;
}

export interface FoundLine extends AppLogLine {
  /** For a line of a stack trace that does not match itself: the time of the line that does. */
  readonly broughtBy?: string | undefined;
}

export const countMatches = (lines: readonly FoundLine[]): number =>
  lines.filter(({ broughtBy }) => broughtBy === undefined).length;

/** Why a kept log may lack lines. */
export const GAP_CAUSES = {
  expired: `lines are kept for ${TRAFFIC_KEPT_MS / DAY} days`,
  trimmed: "the log outgrew the app's share of a node's disk",
  flood: 'the app printed faster than a node stores',
  fullDisk: "a node's disk was nearly full",
  unreadable:
    "Docker can't read the output of a process, as happens after a full disk. A deploy or `deis ps:restart` fixes that",
  stopped: 'a node or its agent stopped suddenly',
  nodeRemoved: 'a node has left the cluster with its part of the log',
} as const;

export interface LogGap extends LogPeriod {
  readonly cause: keyof typeof GAP_CAUSES;
}

/** `2026-01-02 03:04` */
export const inUtc = (time: number): string => new Date(time).toISOString().slice(0, 16).replace('T', ' ');

/** One sentence for each cause. */
export const describeGaps = (gaps: readonly LogGap[]): string[] =>
  [...new Set(gaps.map(({ cause }) => cause))].map((cause) => {
    const alike = gaps.filter((gap) => gap.cause === cause);
    const since = inUtc(Math.min(...alike.map((gap) => gap.since)));
    const until = inUtc(Math.max(...alike.map((gap) => gap.until)));
    return `Lines may be missing between ${since} and ${until} UTC, because ${GAP_CAUSES[cause]}.`;
  });

/** The result of a search. */
export interface FoundLines {
  /** Oldest first. */
  readonly lines: readonly FoundLine[];
  /** The parts of the period that may lack lines. */
  readonly gaps: readonly LogGap[];
  /** Earlier lines match too. */
  readonly isTruncated: boolean;
  readonly missingNodes: readonly string[];
}

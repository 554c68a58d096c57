/** What the nodes keep about the last days: the requests to each app, its log, and their own load. Times are milliseconds since the epoch. */

import { DAY, MINUTE, SECOND } from './measures';

export const TRAFFIC_KEPT_MS = 7 * DAY;
/** The app's row and its alert judge the requests of this time. */
export const FAILURE_WINDOW_MS = 5 * MINUTE;
/** A request is counted up to this long after its answer. */
export const COUNT_DELAY_MS = 5 * SECOND;
/** A router does not count a request with this User-Agent. */
export const PROBE_AGENT = 'deis-cheap-cluster';
/** Stands for the process in the log lines about failed requests. */
export const ROUTER_PROCESS = 'router';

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
}

export const describeFailedRequests = ({ percent, release }: RequestFailures): string =>
  `${percent}% of requests fail${release === undefined ? '' : ` since v${release}`}`;

export interface LogPeriod {
  readonly since: number;
  readonly until: number;
}

export interface LogFilter extends LogPeriod {
  /** Only the lines that contain it, in upper or lower case. It may be empty. */
  readonly text: string;
  /** Only so many of the newest. */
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
}

/** The result of a search. */
export interface FoundLines {
  /** Oldest first. */
  readonly lines: readonly AppLogLine[];
  /** Earlier lines match too. */
  readonly isTruncated: boolean;
  readonly missingNodes: readonly string[];
}

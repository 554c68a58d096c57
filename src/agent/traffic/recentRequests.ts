/** Decides whether the visitors of an app get errors now. The app's row and its alert follow this one rule. */

import { MINUTE } from '../system/timing';
import type { AppRecord } from '../cluster/appRecord';
import type { Peers, RecentSummary } from '../cluster/peers';
import { COUNT_DELAY_MS, FAILURE_WINDOW_MS, sumOfSteps, type RequestFailures } from '../../core/model/apps/traffic';
import type { RequestCounts } from '../router/counting';

const MIN_FAILED = 10;
const MIN_SHARE = 0.05;
/** After this time without errors, those that are still in the window no longer count. */
const QUIET_MS = 2 * MINUTE;
/** Errors that begin later are not put down to the release. */
const AFTER_RELEASE_MS = 15 * MINUTE;
/** So many good answers after the last error show that the app has recovered. */
const MIN_ANSWERED = 10;
/** A router that has counted no errors for this long has had a whole interval without any, and time to report it. */
const IDLE_MS = 2 * COUNT_DELAY_MS;
const SETTLING = { withinMs: 1.5 * MINUTE, quietMs: 0.5 * MINUTE } as const;

/** One app's last minutes at this node's router. */
export class RecentRequests {
  #batches: (RequestCounts & { readonly at: number })[] = [];
  #errors: RecentSummary['errors'];

  add(counts: RequestCounts): void {
    const at = Date.now();
    this.#forget();
    this.#batches.push({ ...counts, at });
    if (counts.failed >= counts.requests * MIN_SHARE) this.#errors = { first: this.#errors?.first ?? at, last: at };
  }

  summarize(app: string): RecentSummary | undefined {
    this.#forget();
    if (this.#batches.length === 0) return undefined;
    const { requests, failed } = addUp(this.#batches.filter(({ at }) => Date.now() - at <= SETTLING.quietMs));
    const goodAt = this.#batches.findLast((batch) => batch.failed < batch.requests * MIN_SHARE)?.at;
    return { app, ...addUp(this.#batches), errors: this.#errors, justAnswered: requests - failed, goodAt };
  }

  #forget(): void {
    const start = Date.now() - FAILURE_WINDOW_MS;
    this.#batches = this.#batches.filter(({ at }) => at > start);
    if (Date.now() - (this.#errors?.last ?? 0) > QUIET_MS) this.#errors = undefined;
  }
}

const addUp = (all: readonly Pick<RequestCounts, 'requests' | 'failed'>[]) => ({
  requests: sumOfSteps(all.map(({ requests }) => requests)),
  failed: sumOfSteps(all.map(({ failed }) => failed)),
});

interface Circumstances {
  /** The time of the last planned work on the nodes. */
  readonly maintainedAt?: number | undefined;
  /** Since when the app has had no outage of a node, its database or its Redis. */
  readonly calmSince?: number;
  readonly members?: readonly { readonly address: string }[];
}

interface Judgement {
  readonly failures?: RequestFailures;
  /** The errors neither begin nor end an alarm: they are too few, or have stopped soon after a deploy, planned work or an outage. */
  readonly isUnclear?: boolean;
  /** The errors have stopped, so the app is not shown as failing. An alarm lasts longer, so that it does not come and go. */
  readonly hasRecovered?: boolean;
  /** The requests since the last errors were answered. It is too early to call that a recovery, but the errors are in the past. */
  readonly hasEnded?: boolean;
}

/** A release is not blamed if there was an outage since then, or if a member has gone down since then. */
export function judgeRequests(
  { name, releases }: Pick<AppRecord, 'name' | 'releases'>,
  peers: Pick<Peers, 'living' | 'lastReport'>,
  { maintainedAt = 0, calmSince = 0, members = [] }: Circumstances = {},
): Judgement {
  const summaries = peers.living.flatMap(
    (address) => peers.lastReport(address)?.requests?.find(({ app }) => app === name) ?? [],
  );
  const errors = summaries.flatMap((summary) => summary.errors ?? []);
  const { requests, failed } = addUp(summaries);
  if (failed < requests * MIN_SHARE || errors.length === 0) return {};
  if (failed < MIN_FAILED) return { isUnclear: true };
  const since = Math.min(...errors.map(({ first }) => first));
  const suspect = releases.find(({ createdAt }) => createdAt <= since && since - createdAt < AFTER_RELEASE_MS);
  const silent = members.filter(({ address }) => !peers.living.includes(address));
  const lostAt = Math.max(...silent.map(({ address }) => peers.lastReport(address)?.time ?? Infinity));
  const release =
    suspect !== undefined && Math.max(lostAt, calmSince) < suspect.createdAt ? suspect.version : undefined;
  const lastAt = Math.max(...errors.map(({ last }) => last));
  const workAt = Math.max(maintainedAt, calmSince, releases[0]?.createdAt ?? 0);
  const isQuiet = Date.now() - lastAt > SETTLING.quietMs;
  const isUnclear = isQuiet && lastAt - workAt < SETTLING.withinMs;
  const answered = sumOfSteps(summaries.map(({ justAnswered = 0 }) => justAnswered));
  const hasRecovered = isUnclear || (isQuiet && answered >= MIN_ANSWERED);
  const isOver = ({ errors: own, goodAt = 0 }: RecentSummary): boolean =>
    own === undefined || goodAt > own.last || Date.now() - own.last > IDLE_MS;
  const hasEnded = summaries.every(isOver) && summaries.some(({ goodAt = 0 }) => goodAt > lastAt);
  return {
    isUnclear,
    hasRecovered,
    hasEnded,
    failures: { percent: Math.round((100 * failed) / requests), since, release },
  };
}

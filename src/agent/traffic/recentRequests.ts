/** Decides whether the visitors of an app get errors now. The app's row and its alert follow this one rule. */

import { MINUTE } from '../system/timing';
import type { AppRecord } from '../cluster/records';
import type { Peers, RecentSummary } from '../cluster/peers';
import { FAILURE_WINDOW_MS, sumOfSteps, type RequestFailures } from '../../core/model/traffic';
import type { RequestCounts } from '../router/counting';

const MIN_FAILED = 10;
const MIN_SHARE = 0.05;
/** After this time without errors, those that are still in the window no longer count. */
const QUIET_MS = 2 * MINUTE;
/** Errors that begin later are not put down to the release. */
const AFTER_RELEASE_MS = 15 * MINUTE;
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
    return this.#batches.length === 0 ? undefined : { app, ...addUp(this.#batches), errors: this.#errors };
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

/**
 * `isUnclear`: the errors neither begin nor end an alarm, because they are too few, or have stopped soon after a deploy or after the planned
 * work of the time `maintainedAt`. A release is not blamed if one of the `members` has gone down since then.
 */
export function judgeRequests(
  { name, releases }: Pick<AppRecord, 'name' | 'releases'>,
  peers: Pick<Peers, 'living' | 'lastReport'>,
  maintainedAt = 0,
  members: readonly { readonly address: string }[] = [],
): { failures?: RequestFailures; isUnclear?: boolean } {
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
  const release = suspect !== undefined && lostAt < suspect.createdAt ? suspect.version : undefined;
  const lastAt = Math.max(...errors.map(({ last }) => last));
  const workAt = Math.max(maintainedAt, releases[0]?.createdAt ?? 0);
  const isUnclear = lastAt - workAt < SETTLING.withinMs && Date.now() - lastAt > SETTLING.quietMs;
  return { isUnclear, failures: { percent: Math.round((100 * failed) / requests), since, release } };
}

/** The slow requests to an app in the last hour. A node keeps those of its own router, and only in memory. */
import * as v from 'valibot';
import { HOUR, MINUTE } from '../system/timing';

/** Of each minute, only the slowest paths are kept. */
const PATHS_A_MINUTE = 10;
const MAX_LENGTH = 200;

export const SlowPath = v.object({
  /** The method and the path. */
  request: v.string(),
  count: v.number(),
  slowestMs: v.number(),
});
export type SlowPath = v.InferOutput<typeof SlowPath>;

/** Joins the entries for the same request, and gives the slowest first. */
export function joinSlowPaths(paths: readonly SlowPath[], limit: number): SlowPath[] {
  const joined = new Map<string, SlowPath>();
  for (const { request, count, slowestMs } of paths) {
    const before = joined.get(request) ?? { count: 0, slowestMs };
    joined.set(request, { request, count: before.count + count, slowestMs: Math.max(before.slowestMs, slowestMs) });
  }
  return [...joined.values()].sort((a, b) => b.slowestMs - a.slowestMs).slice(0, limit);
}

export class SlowRequests {
  /** By the time at which their minute began. */
  readonly #minutes = new Map<number, SlowPath[]>();

  get list(): SlowPath[] {
    this.#forget();
    return joinSlowPaths([...this.#minutes.values()].flat(), Infinity);
  }

  add(request: string, ms: number): void {
    this.#forget();
    const minute = Date.now() - (Date.now() % MINUTE);
    const added = { request: request.slice(0, MAX_LENGTH), count: 1, slowestMs: ms };
    this.#minutes.set(minute, joinSlowPaths([...(this.#minutes.get(minute) ?? []), added], PATHS_A_MINUTE));
  }

  #forget(): void {
    for (const minute of this.#minutes.keys()) if (Math.abs(Date.now() - minute) > HOUR) this.#minutes.delete(minute);
  }
}

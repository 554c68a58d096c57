/** The last requests to an app that have failed at this node's router. They are kept only in memory, because a path may hold a token. */
import * as v from 'valibot';
import { FAILURE_WINDOW_MS } from '../../core/model/apps/traffic';
import { RequestKey } from '../router/goodAnswers';

const MAX_KEPT = { all: 100, ofPath: 3 } as const;

export const FailedRequest = v.object({
  key: RequestKey,
  method: v.string(),
  path: v.string(),
  /** The app's own status, or how the request has ended without one. */
  outcome: v.union([v.number(), v.picklist(['closed', 'unanswered'])]),
  startedAt: v.number(),
  endedAt: v.number(),
  processId: v.string(),
  /** The release of that process. */
  version: v.number(),
});
export type FailedRequest = v.InferOutput<typeof FailedRequest>;

export class FailedRequests {
  #list: FailedRequest[] = [];

  get list(): FailedRequest[] {
    return this.#list.filter(({ endedAt }) => Date.now() - endedAt < FAILURE_WINDOW_MS);
  }

  add(request: FailedRequest): void {
    const dropped = this.#list.filter(({ key }) => key === request.key).at(-MAX_KEPT.ofPath);
    this.#list = [...this.#list.filter((each) => each !== dropped), request].slice(-MAX_KEPT.all);
  }
}

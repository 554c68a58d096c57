import type { Agent } from '../apps/agent';
import { MINUTE, now, SECOND } from '../system/timing';

const CALM_MS = MINUTE;
const REST_MS = 15 * SECOND;

/** Lets a costly loop rest while all nodes answer, and neither the records nor the nodes' reports have changed for a minute. */
export class Calm {
  #last: { readonly known: unknown; readonly reports: string } | undefined;
  #since = now();
  #ranAt = -Infinity;

  /** Call it before each round. */
  mayRest({ view: { known }, peers }: Pick<Agent, 'view' | 'peers'>): boolean {
    const reports = JSON.stringify(
      peers.living.map((address) => {
        const { count, isFull, missingImages, incidents } = peers.lastReport(address) ?? {};
        return [address, count, isFull, missingImages, incidents];
      }),
    );
    const isBusy =
      known.members.some(({ address }) => !peers.answers(address)) ||
      known.state.apps.some(({ change }) => change !== undefined);
    if (isBusy || known !== this.#last?.known || reports !== this.#last.reports) this.#since = now();
    this.#last = { known, reports };
    if (now() - this.#since > CALM_MS && now() - this.#ranAt < REST_MS) return true;
    this.#ranAt = now();
    return false;
  }
}

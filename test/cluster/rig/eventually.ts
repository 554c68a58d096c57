import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterError } from '../../../src/core/model/errors';

const LOOK_MS = 250;
/** DigitalOcean allows 250 calls a minute, and a look at a cluster takes about four. */
const CLOUD_LOOK_MS = 1_500;

/** Tries until `attempt` no longer throws. The limit is for a busy machine; then its last error is thrown. */
export async function eventually<T>(attempt: () => Promise<T>, timeoutMs = 180_000, pauseMs = LOOK_MS): Promise<T> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > end) throw error;
      await sleep(pauseMs);
    }
  }
}

/** For attempts that call DigitalOcean's API. */
export const eventuallyInCloud = <T>(attempt: () => Promise<T>, timeoutMs?: number): Promise<T> =>
  eventually(attempt, timeoutMs, CLOUD_LOOK_MS);

/** Repeats a change while other work has the lock. */
export async function whenFree<T>(change: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await change();
    } catch (error) {
      if (!ClusterError.is(error, 'locked') || attempt === 20) throw error;
      await sleep(LOOK_MS);
    }
  }
}

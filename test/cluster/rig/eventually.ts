import { setTimeout as sleep } from 'node:timers/promises';

const LOOK_MS = 250;

/** Tries until `attempt` no longer throws. The limit is for a busy machine; then its last error is thrown. */
export async function eventually<T>(attempt: () => Promise<T>, timeoutMs = 180_000): Promise<T> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > end) throw error;
      await sleep(LOOK_MS);
    }
  }
}

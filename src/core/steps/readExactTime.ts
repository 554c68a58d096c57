import type { Clock } from '../ports/host';

/** The provider's time, asked for again where the clock can only estimate it. */
export async function readExactTime(clock: Clock, signal: AbortSignal): Promise<number> {
  await clock.resync?.(signal);
  return clock.now();
}

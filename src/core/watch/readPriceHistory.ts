import type { Droplet } from '../model/cloud';
import { extendHistory, priceOf, type Price, type PriceHistory } from '../model/cost';
import type { Provider } from '../ports/provider';
import type { DropletSeen } from './observation';

/** After a longer pause, a droplet with its last price may have had another size meanwhile. */
const MAX_PAUSE_MS = 3_600_000;

/**
 * The prices that a droplet had before its present one. Its actions tell when it was resized, but not to which size. A droplet that
 * was never listed began with `firstSize`.
 */
export async function readPriceHistory(
  { cloud, clock }: Provider,
  { droplet, last, firstSize }: { droplet: Droplet; last: DropletSeen | undefined; firstSize: string },
  signal: AbortSignal,
): Promise<PriceHistory> {
  const [from, to] = [last?.listedOn ?? Date.parse(droplet.createdAt), clock.now()];
  const isSame = last === undefined ? droplet.sizeSlug === firstSize : last.priceHourly === droplet.priceHourly;
  const history = last?.pastPrices === undefined ? {} : { pastPrices: last.pastPrices };
  if (Number.isNaN(from) || (isSame && to - from < MAX_PAUSE_MS)) return history;
  const orUnknown = (): undefined => {
    signal.throwIfAborted();
    return undefined;
  };
  const resizes = (await cloud.listDropletActions?.(droplet.id, signal).catch(orUnknown))
    ?.filter(({ type, status }) => type === 'resize' && status !== 'errored')
    .map(({ completedAt = to }) => Math.min(completedAt, to))
    .filter((at) => at > from);
  // Without a resize, a droplet that is listed for the first time was created with its size.
  if (last === undefined && resizes?.length === 0) return history;
  const price = priceOf(droplet, 1);
  let before: Price | undefined = last === undefined ? price : priceOf(last, 1);
  if (last === undefined && !isSame) {
    const size = (await cloud.listSizes?.(signal).catch(orUnknown))?.find(({ slug }) => slug === firstSize);
    before = size === undefined ? undefined : priceOf(size, 1);
  }
  return extendHistory(history, { from, to, before, after: price, resizes: resizes ?? [] });
}

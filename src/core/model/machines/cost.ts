/** Prices and costs by the billing rules of a provider's descriptor. Powered-off machines are still billed. */

import { HOUR } from '../measures';
import { type AtProvider, billingOf } from './providers';

const CENT = 0.01;

export interface Price {
  readonly hourly: number;
  readonly monthly: number;
}

/** The price of `count` machines. Without a monthly price, it follows from the hourly price. */
export function priceOf(size: { priceHourly: number; priceMonthly: number }, count: number, at: AtProvider): Price {
  const monthly = size.priceMonthly > 0 ? size.priceMonthly : size.priceHourly * billingOf(at).hoursPerMonth;
  return { hourly: size.priceHourly * count, monthly: monthly * count };
}

export const addPrices = (prices: readonly Price[]): Price => ({
  hourly: prices.reduce((sum, price) => sum + price.hourly, 0),
  monthly: prices.reduce((sum, price) => sum + price.monthly, 0),
});

function startOfNextMonth(at: number): number {
  const date = new Date(at);
  return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1, 1);
}

/** A price that a machine had until it was resized. */
export interface PastPrice extends Price {
  readonly until: number;
  /** The price or its end is not known. */
  readonly isGuess?: true;
}

export interface PriceHistory {
  /** The oldest first. */
  readonly pastPrices?: readonly PastPrice[];
}

/** The time between two listings of a machine. */
interface Pause {
  readonly from: number;
  readonly to: number;
  /** Undefined: not known. */
  readonly before: Price | undefined;
  readonly after: Price;
  /** When the machine was resized. */
  readonly resizes: readonly number[];
}

/** Whether this hourly price adds up to a cent in this time. */
export const isWorthACent = (hourly: number, ms: number): boolean => (Math.abs(hourly) * ms) / HOUR >= CENT;

/** Adds the prices that ended during a pause. */
export function extendHistory(history: PriceHistory, { from, to, before, after, resizes }: Pause): PriceHistory {
  const isSame = before?.hourly === after.hourly;
  if (isSame && resizes.length < 2) return history;
  const price = before ?? after;
  // With several resizes, the sizes in between are unknown. If no resize is recorded, the middle of the pause is the best estimate.
  const until = resizes.length === 0 ? (from + to) / 2 : Math.max(...resizes);
  const isGuess =
    before === undefined ||
    resizes.length > 1 ||
    (resizes.length === 0 && isWorthACent(after.hourly - price.hourly, to - from));
  return { pastPrices: [...(history.pastPrices ?? []), { ...price, until, ...(isGuess && { isGuess }) }] };
}

function costBetween(price: Price, from: number, to: number): number {
  let total = 0;
  for (let at = from; at < to;) {
    const end = Math.min(to, startOfNextMonth(at));
    total += Math.min(((end - at) / HOUR) * price.hourly, price.monthly);
    at = end;
  }
  return total;
}

/** The cost of one machine between two times (milliseconds since the epoch). Each past price counts for its own time. */
export function accruedCost(
  price: Price,
  from: number,
  to: number,
  cluster: AtProvider,
  pastPrices: readonly PastPrice[] = [],
): number {
  let total = 0;
  let at = from;
  for (const period of [...pastPrices, { ...price, until: to }]) {
    const end = Math.max(at, Math.min(period.until, to));
    total += costBetween(period, at, end);
    at = end;
  }
  return price.hourly > 0 ? Math.max(total, billingOf(cluster).minimum) : 0;
}

/** `$25`, `$0.05`, `$12.40`. */
export function formatMoney(amount: number, at: AtProvider): string {
  const cents = amount.toFixed(2);
  return `${billingOf(at).currency}${cents.endsWith('.00') ? cents.slice(0, -3) : cents}`;
}

/** `$0.037`. An hourly price needs three decimals, because a small machine costs less than a cent an hour. */
export const formatHourly = (amount: number, at: AtProvider, decimals = 3): string =>
  `${billingOf(at).currency}${amount.toFixed(decimals)}`;

/** `$0.037 an hour ($25 a month)`. */
export const formatPrice = (price: Price, at: AtProvider): string =>
  `${formatHourly(price.hourly, at)} an hour (${formatMoney(price.monthly, at)} a month)`;

/** `$12.40`, or `about $12.40`. */
export const formatCostSoFar = (cost: { sinceCreation: number; isEstimate?: boolean }, at: AtProvider): string =>
  `${cost.isEstimate === true ? 'about ' : ''}${formatMoney(cost.sinceCreation, at)}`;

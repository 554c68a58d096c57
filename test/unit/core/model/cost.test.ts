import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { accruedCost, formatMoney, formatPrice, priceOf } from '../../../../src/core/model/machines/cost';

const AT = { provider: 'digitalocean' } as const;

const HOUR = 3_600_000;
const SMALLEST = { priceHourly: 0.00744, priceMonthly: 5 };

describe('The cost of droplets', () => {
  it('five of the smallest droplets cost $0.037 an hour and $25 a month, as in the guide', () => {
    assert.equal(formatPrice(priceOf(SMALLEST, 5, AT), AT), '$0.037 an hour ($25 a month)');
  });

  it('a month has 672 hours if the price list has no monthly price', () => {
    assert.equal(priceOf({ priceHourly: 0.01, priceMonthly: 0 }, 1, AT).monthly, 6.72);
  });

  it('the cost grows hourly up to the monthly price in each calendar month', () => {
    const start = Date.UTC(2026, 0, 1);
    const price = priceOf(SMALLEST, 1, AT);
    assert.equal(accruedCost(price, start, start + 100 * HOUR, AT).toFixed(3), '0.744');
    assert.equal(accruedCost(price, start, start + 700 * HOUR, AT), 5, 'January has 744 hours, 672 are billed');
    assert.equal(accruedCost(price, start, start + (744 + 100) * HOUR, AT).toFixed(3), '5.744');
  });

  it('a droplet costs at least one cent', () => {
    const price = priceOf(SMALLEST, 1, AT);
    assert.equal(accruedCost(price, 1_000, 61_000, AT), 0.01);
    assert.equal(accruedCost(price, 2_000, 1_000, AT), 0.01, 'a clock that was set back');
    assert.equal(accruedCost({ hourly: 0, monthly: 0 }, 0, HOUR, AT), 0);
  });

  it('money is formatted without .00', () => {
    assert.deepEqual(
      [25, 12.4, 0.372, 0].map((amount) => formatMoney(amount, AT)),
      ['$25', '$12.40', '$0.37', '$0'],
    );
  });
});

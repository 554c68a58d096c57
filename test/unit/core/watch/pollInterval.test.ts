import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createPollInterval } from '../../../../src/core/watch/pollInterval';

const RESTART_MS = 5_000;
const MINUTE_MS = 60_000;

describe('The checks of a quiet cluster', () => {
  it('A unit that crashes at a fixed interval of up to 40 s is always seen restarting, on average within five minutes', () => {
    const interval = createPollInterval();
    const checks: number[] = [];
    for (let at = 0; at < 60 * MINUTE_MS; at += interval.next({ hasChanged: false, isExpecting: false, tookMs: 0 })) {
      checks.push(at);
    }

    for (let periodMs = 6_000; periodMs <= 40_000; periodMs += 250) {
      const delays: number[] = [];
      for (let firstAt = 5 * MINUTE_MS; firstAt < 30 * MINUTE_MS; firstAt += 1_000) {
        const seenAt = checks.find((at) => at >= firstAt && (at - firstAt) % periodMs < RESTART_MS) ?? Infinity;
        delays.push(seenAt - firstAt);
      }
      const meanMs = delays.reduce((sum, delay) => sum + delay) / delays.length;
      assert.ok(meanMs < 5 * MINUTE_MS, `every ${periodMs} ms: seen after ${meanMs} ms`);
    }
  });
});

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkTarget } from '../../../../src/core/drill/runDrill';
import { AdaptiveTimeout } from '../../../../src/core/drill/adaptiveTimeout';
import type { WebTarget } from '../../../../src/core/drill/webProbe';
import { FakeClock } from '../../fakes/fakeClock';
import { code } from '../../fakes/harness';
import { FakeWorld } from '../watch/fakeWorld';
import { answer } from './webServer';

describe('Before a fault drill', () => {
  /** `statuses` are the answers, of which the last one is repeated. A 404 is followed by the question whether the routers know the app. */
  async function check(...statuses: readonly number[]): Promise<WebTarget> {
    const left = [...statuses];
    const clock = new FakeClock();
    const provider = {
      ...new FakeWorld().provider(),
      clock,
      dialer: {
        connect: () => Promise.resolve(answer((left.length > 1 ? left.shift() : left[0]) ?? 500)),
        probe: () => Promise.resolve(true),
      },
    };
    const target = { routers: ['203.0.113.1'], host: 'shop.example.com' };
    const { signal } = new AbortController();
    return await checkTarget({ provider, target, signal, timeout: new AdaptiveTimeout(clock) });
  }
  const UNKNOWN = [404, 200];

  it('an app works that answers its first page with 404 or 401', async () => {
    assert.equal((await check(404)).status, 404);
    assert.equal((await check(401)).status, 401);
  });

  it('an app is asked again until the routers know it and its processes have started', async () => {
    assert.equal((await check(...UNKNOWN, ...UNKNOWN, 503, 201)).status, 201);
  });

  it('an app is refused that the routers do not know, or that fails', async () => {
    const always = Array<number[]>(5).fill(UNKNOWN).flat();
    await assert.rejects(check(...always), /The routers have no route to shop\.example\.com/);
    await assert.rejects(check(503), code('unitFailed'));
  });
});

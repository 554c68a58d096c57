import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { waitForAnswer } from '../../../../src/core/deploy/release/waitForAnswer';
import { isGoodAnswer } from '../../../../src/core/deploy/release/deployNotes';
import type { HttpRequest } from '../../../../src/core/ports/nodeConnection';
import { runOnNodes } from '../../../nodesRun';
import { FakeClock } from '../../fakes/fakeClock';

/** `statusOf`: what the router answers for a path. */
async function isAnswering(statusOf: (path: string, host?: string) => number): Promise<boolean> {
  const node = {
    name: 'deis-1',
    publicAddress: '203.0.113.1',
    privateAddress: '10.132.0.1',
    isUp: true,
    exec: () => Promise.reject(new Error('not needed')),
    request: ({ path, headers }: HttpRequest) =>
      Promise.resolve({ status: statusOf(path, headers?.['host']), headers: {}, body: '' }),
  };
  const { run } = runOnNodes(() => [node], { clock: new FakeClock() });
  return isGoodAnswer((await waitForAnswer(run, 'shop.example.com')).status);
}

describe('The first answer of a deployed app', () => {
  it('An app that the routers do not know, as without EXPOSE, is not reported as running', async () => {
    assert.equal(await isAnswering((path) => (path.startsWith('/health-check') ? 200 : 404)), false);
    assert.equal(await isAnswering(() => 503), false);
  });

  it('An app that answers with 500 is reported as running only if that ends', async () => {
    let answers = 0;
    assert.equal(await isAnswering(() => 500), false);
    assert.equal(await isAnswering(() => (++answers > 3 ? 200 : 500)), true);
  });

  it('A steady error is reported within seconds', async () => {
    const clock = new FakeClock();
    const start = clock.now();
    const { run } = runOnNodes(() => [], { clock });
    const { status } = await waitForAnswer(run, 'shop.example.com', () => Promise.resolve({ status: 503 }));
    assert.equal(status, 503);
    assert.ok(clock.now() - start < 15_000);
  });

  it("A router's redirect to HTTPS is not the app's answer", async () => {
    assert.equal(await isAnswering((_, host) => (host === 'shop.localhost' ? 503 : 308)), false);
    assert.equal(await isAnswering((_, host) => (host === 'shop.localhost' ? 200 : 308)), true);
  });

  it('An app that answers its first page with 404 is reported as running when the routers know it', async () => {
    let answers = 0;
    const isKnown = (): boolean => ++answers > 4;

    assert.equal(await isAnswering((path) => (!isKnown() && path.startsWith('/health-check') ? 200 : 404)), true);
  });
});

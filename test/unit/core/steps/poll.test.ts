import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterError } from '../../../../src/core/model/errors';
import { waitUntil } from '../../../../src/core/steps/poll';
import { withRetry } from '../../../../src/core/steps/retry';
import { FakeClock } from '../../fakes/fakeClock';
import { FakeLog } from '../../fakes/fakeWorld';
import { code } from '../../fakes/harness';

const never = new AbortController().signal;
const onTimeout = (): { message: string } => ({ message: 'It did not come true.' });
const down = new ClusterError('No answer.', { code: 'cloudUnavailable' });
const passing = (): ClusterError => new ClusterError('No answer.', { code: 'sshUnreachable' });

describe('waitUntil', () => {
  it('waitUntil asks at once, then with growing pauses up to a limit', async () => {
    const clock = new FakeClock();
    let asked = 0;

    await waitUntil(() => Promise.resolve(++asked === 8 ? true : undefined), {
      clock,
      signal: never,
      timeoutMs: 60_000,
      onTimeout,
      firstWaitMs: 400,
      maxWaitMs: 1_000,
    });

    assert.deepEqual(clock.slept, [400, 600, 900, 1_000, 1_000, 1_000, 1_000]);
  });

  it('waitUntil does not count the time in which the computer was asleep', async () => {
    const clock = new FakeClock();
    let asked = 0;

    await waitUntil(
      () => {
        asked += 1;
        clock.jump(asked === 2 ? 8 * 3_600_000 : 0);
        return Promise.resolve(asked === 5 ? true : undefined);
      },
      { clock, signal: never, timeoutMs: 5 * 60_000, onTimeout },
    );

    assert.equal(asked, 5);
  });

  it('waitUntil ends although the clock is set back repeatedly', async () => {
    const clock = new FakeClock();
    let asked = 0;

    await assert.rejects(
      waitUntil(
        () => {
          clock.jump(++asked % 3 === 0 ? -3_600_000 : 0);
          return Promise.resolve(undefined);
        },
        { clock, signal: never, timeoutMs: 60_000, onTimeout },
      ),
      code('timedOut'),
    );
  });

  it('waitUntil ignores transient errors until the time is up, then rejects with the given message', async () => {
    await assert.rejects(
      waitUntil(() => Promise.reject(passing()), {
        clock: new FakeClock(),
        signal: never,
        timeoutMs: 30_000,
        onTimeout,
      }),
      (error: unknown) => {
        assert.ok(ClusterError.is(error, 'timedOut') && ClusterError.is(error.cause, 'sshUnreachable'));
        return error.message === 'It did not come true.';
      },
    );
  });

  it('waitUntil continues when the condition is met just before it gives up', async () => {
    const clock = new FakeClock();
    let isTrue = false;

    await waitUntil(() => Promise.resolve(isTrue ? true : undefined), {
      clock,
      signal: never,
      timeoutMs: 60_000,
      onTimeout() {
        isTrue = true;
        return undefined;
      },
    });

    assert.ok(isTrue);
  });

  it('waitUntil rejects at once after a permanent error and a cancel', async () => {
    const clock = new FakeClock();
    const options = { clock, signal: never, timeoutMs: 30_000, onTimeout };
    const refused = new ClusterError('No.', { code: 'cloudRefused' });
    await assert.rejects(
      waitUntil(() => Promise.reject(refused), options),
      code('cloudRefused'),
    );
    const controller = new AbortController();
    const cancelled = waitUntil(
      () => {
        controller.abort();
        return Promise.resolve(undefined);
      },
      { ...options, signal: controller.signal },
    );

    await assert.rejects(cancelled, { name: 'AbortError' });
    assert.deepEqual(clock.slept, []);
  });
});

describe('withRetry', () => {
  it('withRetry doubles its pauses and rejects with the last error after five attempts', async () => {
    const clock = new FakeClock();
    let tries = 0;

    const attempt = (): Promise<never> => {
      tries += 1;
      return Promise.reject(down);
    };
    await assert.rejects(
      withRetry(attempt, { clock, signal: never, log: new FakeLog(), what: 'It' }),
      code('cloudUnavailable'),
    );

    assert.equal(tries, 5);
    assert.deepEqual(clock.slept, [1_000, 2_000, 4_000, 8_000]);
  });

  it('withRetry keeps trying for more than a minute when fleet does not answer', async () => {
    const clock = new FakeClock();
    const silent = new ClusterError('503', { code: 'sshClosed' });

    await assert.rejects(
      withRetry(() => Promise.reject(silent), { clock, signal: never, log: new FakeLog(), what: 'It' }),
      code('sshClosed'),
    );

    assert.ok(clock.slept.reduce((sum, ms) => sum + ms, 0) > 75_000);
  });
});

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OwnConnection } from '../../../../src/core/drill/monitor';
import { ClusterError } from '../../../../src/core/model/errors';
import { FakeWorld } from '../watch/fakeWorld';

const { signal } = new AbortController();

describe('A request of a fault drill without an answer', () => {
  function open() {
    const world = new FakeWorld();
    return { world, time: world.time, own: new OwnConnection(world.provider(), world.time) };
  }
  const offline = new ClusterError('No answer.', { code: 'cloudUnavailable' });

  it('A request of a fault drill without an answer counts as a failure of the app while the provider answers, which is asked at most every five seconds', async () => {
    const { world, time, own } = open();
    for (let second = 0; second < 10; second++) {
      assert.equal(own.noteTurn(), false);
      assert.equal(await own.isCauseOfFailure(time.now(), signal), false);
      await time.advance(1000);
    }
    assert.equal(world.calls.filter((call) => call.includes('getAccount')).length, 2);
  });

  it('A request of a fault drill without an answer does not count while this computer is offline, nor when it was sent in that time', async () => {
    const { world, time, own } = open();
    world.cloudFailure = offline;
    const sentAt = time.now();
    assert.equal(await own.isCauseOfFailure(sentAt, signal), true);

    world.cloudFailure = undefined;
    await time.advance(10_000);
    assert.equal(await own.isCauseOfFailure(sentAt, signal), true);
    assert.equal(await own.isCauseOfFailure(time.now(), signal), false);
  });

  it('A request of a fault drill without an answer does not count when this computer was asleep meanwhile', async () => {
    const { time, own } = open();
    const sentAt = time.now();
    await time.advance(60_000);
    assert.equal(await own.isCauseOfFailure(sentAt, signal), true);
    assert.equal(own.noteTurn(), true);
    await time.advance(1000);
    assert.equal(await own.isCauseOfFailure(time.now(), signal), false);
  });
});

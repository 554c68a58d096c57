import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it, mock } from 'node:test';
import { Slowdown } from '../../../../src/providers/practice/speed';
import type { Speed } from '../../../../src/core/ports/provider';

describe('The speed that a practice cloud reaches', () => {
  let slowdown: Slowdown;
  let now = 0;
  let silences = 0;
  beforeEach(() => {
    mock.timers.enable({ apis: ['setTimeout', 'Date'] });
    [now, silences] = [0, 0];
    slowdown = new Slowdown(
      () => (silences += 1),
      () => Date.now(),
    );
  });
  afterEach(() => mock.timers.reset());

  /** Announces the time for six seconds. */
  function run(speed: Speed, rate: number): number | undefined {
    for (let second = 0; second < 6; second += 1) {
      mock.timers.tick(1_000);
      slowdown.hear({ speed, now: (now += rate * 1_000) });
    }
    return slowdown.reached;
  }

  it('is told while it is clearly below the speed, and no longer', () => {
    assert.deepEqual([run(60, 55), run(60, 12), run(60, 60), run(60, 60)], [undefined, 10, undefined, undefined]);
  });

  it('is not confused by a change of the speed, and "max" is always reached', () => {
    assert.deepEqual([run(1, 1), run(60, 60), run('max', 2)], [undefined, undefined, undefined]);
  });

  it('is still too low right after a pause', () => {
    run(60, 60);
    mock.timers.tick(3_000);
    slowdown.hear({ speed: 60, now: now + 30_000 });
    assert.equal(slowdown.reached, 10);
  });

  it('is 0 while the practice cloud is silent', () => {
    run('max', 60);
    mock.timers.tick(3_000);
    assert.deepEqual([slowdown.reached, silences], [0, 1]);
    assert.equal(run('max', 60), undefined);
  });
});

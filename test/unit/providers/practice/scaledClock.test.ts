import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it, mock } from 'node:test';
import { waitUntil } from '../../../../src/core/steps/poll';
import { createScaledClock, type ScaledClock } from '../../../../src/providers/practice/scaledClock';

const BEGIN = 1_000_000;
const MINUTE = 60_000;

describe('The clock of a practice cloud', () => {
  let clock: ScaledClock;
  beforeEach(() => {
    mock.timers.enable({ apis: ['setTimeout', 'Date'], now: BEGIN });
    clock = createScaledClock(() => Date.now());
  });
  afterEach(() => mock.timers.reset());

  const pass = async (realMs: number): Promise<void> => {
    mock.timers.tick(realMs);
    await new Promise(setImmediate);
  };
  /** Beats for `realMs`, in which the practice cloud runs at `rate` from `from` on. */
  const beat = async (realMs: number, from: number, rate: number, speed: number | 'max' = 60): Promise<void> => {
    for (let ms = 200; ms <= realMs; ms += 200) {
      await pass(200);
      clock.follow({ speed, now: from + ms * rate });
    }
  };
  /** Notes the real milliseconds after which each wait has ended. */
  const ends = new Map<string, number>();
  beforeEach(() => ends.clear());
  const note = (name: string, wait: Promise<void>): void =>
    void wait.then(() => ends.set(name, Date.now() - BEGIN)).catch(() => undefined);

  it('the practice clock runs at the announced speed, and shows the earlier time of a process that was stopped', async () => {
    clock.sync({ speed: 60, now: 7_000_000 });
    await pass(1_000);
    assert.equal(clock.now(), 7_060_000);
    clock.sync({ speed: 60, now: 7_010_000 });
    assert.equal(clock.now(), 7_010_000);
  });

  it('the practice clock shortens waits, and the deadlines of calls to four real seconds at least', async () => {
    clock.sync({ speed: 60, now: 0 });
    note('wait', clock.sleep(MINUTE));
    const short = clock.deadline(30_000);
    const long = clock.deadline(10 * MINUTE);
    const endless = clock.deadline(Infinity);
    await pass(1_000);
    assert.equal(ends.get('wait'), 1_000);
    await pass(2_999);
    assert.equal(short.hasPassed, false);
    await pass(1);
    assert.deepEqual([short.hasPassed, long.hasPassed], [true, false]);
    await pass(6_000);
    assert.deepEqual([long.hasPassed, endless.hasPassed], [true, false]);
  });

  it('the practice clock waits only a moment at full speed', async () => {
    clock.sync({ speed: 'max', now: 1_000 });
    note('wait', clock.sleep(60 * MINUTE));
    const deadline = clock.deadline(60 * MINUTE);
    await pass(20);
    assert.equal(ends.get('wait'), 20);
    await pass(3_970);
    assert.equal(deadline.hasPassed, false);
    await pass(10);
    assert.equal(deadline.hasPassed, true);
  });

  it('the practice clock has no jump at a change of speed, and waits and deadlines go on with the time that they had left', async () => {
    clock.sync({ speed: 60, now: 0 });
    note('slower', clock.sleep(2 * MINUTE));
    const deadline = clock.deadline(6 * MINUTE);
    await pass(1_000);
    clock.follow({ speed: 5, now: MINUTE });
    assert.equal(clock.now(), MINUTE);
    await beat(12_000, MINUTE, 5, 5);
    assert.equal(ends.get('slower'), 13_000);

    note('faster', clock.sleep(60 * MINUTE));
    clock.follow({ speed: 'max', now: clock.now() });
    await pass(20);
    assert.equal(ends.get('faster'), 13_020);
    assert.equal(deadline.hasPassed, true);
  });

  it('the practice clock measures a wait in the time that has passed in a practice cloud which is slower than its speed', async () => {
    clock.sync({ speed: 60, now: 0 });
    note('wait', clock.sleep(10 * MINUTE));
    const droplet = waitUntil(() => Promise.resolve(undefined), {
      clock,
      signal: new AbortController().signal,
      timeoutMs: 10 * MINUTE,
      onTimeout: () => ({ message: 'The droplet did not become active for 10 minutes.' }),
    });
    note(
      'failure',
      droplet.catch(() => undefined),
    );
    // The computer is busy: a second is ten in the practice cloud, and not sixty.
    await beat(61_000, 0, 10);
    assert.equal(ends.get('wait'), 60_000);
    const failedAt = ends.get('failure') ?? assert.fail('it did not fail');
    assert.ok(failedAt > 53_000, `it failed after ${failedAt} ms`);
  });

  it('no call of the practice clock fails because the practice cloud has jumped ahead at full speed', async () => {
    clock.sync({ speed: 'max', now: 0 });
    const deadline = clock.deadline(10 * MINUTE);
    await pass(1_000);
    clock.follow({ speed: 'max', now: 60 * MINUTE });
    clock.follow({ speed: 60, now: 61 * MINUTE });
    assert.equal(clock.now(), 61 * MINUTE);
    await beat(5_000, 61 * MINUTE, 60);
    assert.equal(deadline.hasPassed, false);
    await beat(4_200, 66 * MINUTE, 60);
    assert.equal(deadline.hasPassed, true);
  });

  it('the practice clock stands still while the practice cloud is late, and runs again when it has ended or hangs', async () => {
    clock.sync({ speed: 60, now: 0 });
    clock.follow({ speed: 60, now: 0 });
    await pass(10_000);
    assert.equal(clock.now(), 18_000);
    note('retry', clock.sleep(MINUTE));
    clock.follow(undefined);
    await pass(1_000);
    assert.equal(ends.get('retry'), 11_000);

    clock.follow({ speed: 60, now: clock.now() });
    const deadline = clock.deadline(5 * MINUTE);
    for (let second = 0; second < 30; second += 1) await pass(1_000);
    assert.equal(deadline.hasPassed, false);
    for (let second = 0; second < 5; second += 1) await pass(1_000);
    assert.equal(deadline.hasPassed, true);
  });

  it('no wait or call loses the time in which the editor was frozen', async () => {
    clock.sync({ speed: 60, now: 0 });
    clock.follow({ speed: 60, now: 0 });
    note('wait', clock.sleep(10 * MINUTE));
    const timeout = clock.timeout(45_000);
    await pass(2 * MINUTE);
    await beat(1_000, 18_000, 60);
    assert.deepEqual([ends.has('wait'), timeout.aborted, clock.isHung()], [false, false, false]);
  });

  it('the practice clock ignores an announcement that a later one has overtaken', async () => {
    clock.sync({ speed: 60, now: 0 });
    await pass(1_000);
    clock.follow({ speed: 1, now: 60_010 });
    clock.follow({ speed: 60, now: 60_000 });
    assert.equal(clock.speed, 1);
  });

  it('a wait is as long as it was when the time of the practice cloud is months away from ours', async () => {
    note('wait', clock.sleep(2_000));
    const deadline = clock.deadline(5_000);
    await pass(1_000);
    clock.sync({ speed: 1, now: BEGIN - 90 * 24 * 60 * MINUTE });
    await pass(1_000);
    assert.equal(ends.get('wait'), 2_000);
    clock.sync({ speed: 1, now: BEGIN + 90 * 24 * 60 * MINUTE });
    await pass(2_000);
    assert.equal(deadline.hasPassed, false);
    deadline.dispose();
  });

  it('no call runs out of time while the practice cloud is paused, at any speed', async () => {
    for (const speed of [60, 'max'] as const) {
      clock.sync({ speed, now: 0 });
      clock.follow({ speed, now: 0 });
      const deadline = clock.deadline(10_000);
      note(`answer ${speed}`, clock.waitForAnswer(2_000, new AbortController().signal));
      await pass(20_000);
      assert.deepEqual([deadline.hasPassed, ends.has(`answer ${speed}`), clock.isHung()], [false, false, false]);
      await beat(5_000, 0, 60, speed);
      assert.deepEqual([deadline.hasPassed, ends.has(`answer ${speed}`)], [true, true]);
    }
  });

  it('a practice cloud at half its speed gets twice the time to answer', async () => {
    clock.sync({ speed: 60, now: 0 });
    await beat(1_000, 0, 30);
    note('answer', clock.waitForAnswer(2_000, new AbortController().signal));
    await beat(6_000, 30_000, 30);
    assert.equal(ends.get('answer'), 4_800);
  });

  it('a call has time for a dozen exchanges, however slow they are, and at any speed', async () => {
    for (const speed of [1, 60, 'max'] as const) {
      clock.follow(undefined);
      clock.sync({ speed, now: 0 });
      clock.follow({ speed, now: 0 });
      const limits = [clock.deadline(1_000).signal, clock.timeout(4_000)];
      const passed: boolean[][] = [];
      for (let exchange = 1; exchange <= 14; exchange += 1) {
        await pass(5_000);
        clock.follow({ speed, now: exchange * 5_000 * (speed === 1 ? 1 : 60) });
        passed.push(limits.map(({ aborted }) => aborted));
      }
      assert.deepEqual(passed.slice(-2), [
        [false, false],
        [true, true],
      ]);
    }
  });

  it('no call loses time because the exact time is read again and again from a slow practice cloud', async () => {
    clock.sync({ speed: 60, now: 0 });
    clock.follow({ speed: 60, now: 0 });
    const deadline = clock.deadline(10 * MINUTE);
    for (let now = 1_000; now < 9 * MINUTE; now += 1_000) {
      await pass(200);
      clock.sync({ speed: 60, now });
    }
    assert.equal(deadline.hasPassed, false);
  });

  it('the practice clock tells that the practice cloud hangs, and continues with its time when it is back', async () => {
    clock.sync({ speed: 60, now: 0 });
    clock.follow({ speed: 60, now: 0 });
    for (let second = 0; second < 600; second += 1) mock.timers.tick(1_000);
    assert.ok(clock.isHung() && clock.now() > 60 * MINUTE);
    clock.follow({ speed: 60, now: 30_000 });
    assert.deepEqual([clock.isHung(), clock.now()], [true, 30_000]);
    await pass(5_000);
    assert.equal(clock.isHung(), false);
  });
});

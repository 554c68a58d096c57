import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it, mock } from 'node:test';
import { VirtualTimeline } from '../../src/time/timeline';

const SPEEDS = [0.1, 1, 5, 60, 1_000, 10_000, Infinity];
const END = 20 * 60_000;

/** Numbers from 0 to below `limit`, the same for each seed. */
function dice(seed: number): (limit: number) => number {
  let state = seed;
  return (limit) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
}

/** Our own time passes only by `pass`. */
class Computer {
  #real = 0;
  readonly now = (): number => this.#real;

  async pass(ms: number): Promise<void> {
    this.#real += ms;
    mock.timers.tick(ms);
    for (let turn = 0; turn < 8; turn += 1) await new Promise(setImmediate);
  }
}

/** Waits, timers that are cancelled or not, and heartbeats of several actors; each writes down what happened when. */
async function act(time: VirtualTimeline, log: string[], seed: number): Promise<void> {
  const actors = Array.from({ length: 6 }, async (_, actor) => {
    const roll = dice(seed + actor);
    const note = (what: string): number => log.push(`${time.now()} ${actor} ${what}`);
    let beats = 0;
    const stop = time.every(1 + roll(90_000), () => {
      note('beat');
      if ((beats += 1) === 20) stop();
    });
    for (let step = 0; step < 12; step += 1) {
      const cancel = time.after(roll(60_000), () => note(`timer ${step}`));
      await time.sleep(roll(60_000));
      note(`step ${step}`);
      if (roll(2) === 0) cancel();
    }
  });
  await Promise.all([...actors, time.sleep(END)]);
}

async function record(seed: number, beforeEachPause: (time: VirtualTimeline) => void): Promise<string[]> {
  const computer = new Computer();
  const time = new VirtualTimeline(60, 0, computer.now);
  const log: string[] = [];
  const state = { isOver: false };
  void act(time, log, seed).then(() => (state.isOver = true));
  const roll = dice(seed);
  while (!state.isOver) {
    beforeEachPause(time);
    await computer.pass(roll(10) === 0 ? 3_000 : roll(50));
  }
  time.dispose();
  return log.filter((line) => Number.parseInt(line, 10) < END);
}

describe('a change of speed', () => {
  let timeline: VirtualTimeline | undefined;
  beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }));
  afterEach(() => {
    timeline?.dispose();
    mock.timers.reset();
  });

  it('Any sequence of speeds leaves the order and the simulated time of all events as they are without it', async () => {
    for (let seed = 1; seed <= 30; seed += 1) {
      const expected = await record(seed, () => undefined);
      const roll = dice(1_000 + seed);
      const seen = await record(seed, (time) => {
        if (roll(3) > 0) return;
        const before = time.now();
        time.changeSpeed(SPEEDS[roll(SPEEDS.length)] ?? 1);
        assert.equal(time.now(), before, `seed ${seed}: time has jumped`);
      });

      assert.ok(expected.length > 100);
      assert.deepEqual(seen, expected, `seed ${seed}`);
    }
  });

  it('What is waited for keeps its remaining simulated time when the speed changes', async () => {
    const computer = new Computer();
    const time = (timeline = new VirtualTimeline(60, 0, computer.now));
    let isOver = false;
    void time.sleep(60_000).then(() => (isOver = true));
    await computer.pass(500);
    time.changeSpeed(1);
    await computer.pass(1_000);
    assert.equal(time.now(), 31_000);
    for (let second = 0; second < 28; second += 1) await computer.pass(1_000);
    assert.equal(isOver, false);
    await computer.pass(1_000);
    assert.equal(isOver, true);
  });

  it('A machine that was busy does not make up for lost time at the new speed', async () => {
    const computer = new Computer();
    const time = (timeline = new VirtualTimeline(1_000, 0, computer.now));
    const steps: number[] = [];
    const walk = async (): Promise<void> => {
      for (;;) {
        await time.sleep(1_000);
        steps.push(time.now());
      }
    };
    void walk();
    await computer.pass(3_000); // 3000 steps are due, and there were turns for a few only
    const reached = time.now();
    assert.ok(reached < 100_000);
    time.changeSpeed(1);
    for (let second = 0; second < 5; second += 1) await computer.pass(1_000);

    assert.ok(time.now() <= reached + 5_000);
  });

  it('A machine that was busy slows time down, and does not race to make up for it', async () => {
    const computer = new Computer();
    const time = (timeline = new VirtualTimeline(60, 0, computer.now));
    time.every(1_000, () => undefined);
    await computer.pass(4_000);
    for (let turn = 0; turn < 10; turn += 1) await computer.pass(0);
    assert.equal(time.now(), 31_000);

    await computer.pass(500);
    assert.equal(time.now(), 61_000);
  });
});

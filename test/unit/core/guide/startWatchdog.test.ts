import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { StartWatchdog } from '../../../../src/core/guide/steps/startWatchdog';
import { FakeClock } from '../fakes/fakeClock';

const MACHINES = ['a', 'b', 'c'].map((id) => ({ id, primaryIp: '', metadata: {} }));
const VOLUME = 'deis-store-volume.service';

/** `unit` crashes on these machines while the volume waits. Returns the minutes until the watchdog names it. */
function minutesUntilStuck(unit: string, crashingOn: readonly string[]): number {
  const clock = new FakeClock();
  const watchdog = new StartWatchdog(clock);
  const names = [unit, VOLUME];
  for (let second = 0; ; second += 3) {
    const rows = names.flatMap((name) =>
      MACHINES.map(({ id }) => {
        const isDown = name === unit && crashingOn.includes(id) && second % 6 === 0;
        const sub = isDown ? 'auto-restart' : 'start-pre';
        return { name, machineId: id, hash: '', load: 'loaded', active: 'activating', sub };
      }),
    );
    const stuck = watchdog.check({
      expected: names.map((name) => ({ name, target: name, isGlobal: true })),
      units: names.map((name) => ({ name, desiredState: 'launched', currentState: 'launched', options: [] })),
      rows,
      machines: MACHINES,
    });
    if (stuck?.unit === unit) return Math.round(second / 60);
    clock.jump(3_000);
  }
}

describe('A start in which units crash while others wait', () => {
  it("the start ends after three minutes if Ceph's monitor crashes on every node", () => {
    assert.equal(minutesUntilStuck('deis-store-monitor.service', ['a', 'b', 'c']), 3);
  });

  it('the start waits while a monitor, or a unit that the crashing one needs, may still be pulling its image', () => {
    assert.equal(minutesUntilStuck('deis-store-monitor.service', ['a', 'b']), 30);
    assert.equal(minutesUntilStuck('deis-store-daemon.service', ['a', 'b', 'c']), 30);
  });
});

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { StartWatchdog } from '../../../../../src/platforms/deis/units/startWatchdog';
import { FakeClock } from '../../../fakes/fakeClock';

const MACHINES = ['a', 'b', 'c'].map((id) => ({ id, primaryIp: '', metadata: {} }));

/** Each unit is seen in the same state at every poll. Returns the minutes until the watchdog gives up. */
function minutesUntilStuck(subStates: Readonly<Record<string, string>>): number {
  const clock = new FakeClock();
  const watchdog = new StartWatchdog(clock);
  const names = Object.keys(subStates);
  const rows = Object.entries(subStates).flatMap(([name, sub]) =>
    MACHINES.map(({ id }) => ({ name, machineId: id, hash: '', load: 'loaded', active: 'activating', sub })),
  );
  for (let second = 0; ; second += 3) {
    const stuck = watchdog.check({
      expected: names.map((name) => ({ name, target: name, isGlobal: true })),
      units: names.map((name) => ({ name, desiredState: 'launched', currentState: 'launched', options: [] })),
      rows,
      machines: MACHINES,
    });
    if (stuck !== undefined) return Math.round(second / 60);
    clock.jump(3_000);
  }
}

describe('A start in which units crash too fast to be seen starting', () => {
  const crashing = { 'deis-store-daemon.service': 'auto-restart' };

  it('the start ends after three minutes if every unit crashes', () => {
    assert.equal(minutesUntilStuck({ ...crashing, 'deis-store-monitor.service': 'auto-restart' }), 3);
  });

  it('the start waits while another unit may still be pulling its image', () => {
    assert.equal(minutesUntilStuck({ ...crashing, 'deis-store-monitor.service': 'start-pre' }), 30);
  });
});

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { addressOf, Simulation } from './simulation';

const DAY = 86_400;

describe('Alerts about reboots', () => {
  it('report once that reboots have been due for a week, and again when all are done', async () => {
    const cluster = new Simulation();
    cluster.reports = { 2: { rebootDueSince: cluster.time }, 3: { rebootDueSince: cluster.time + DAY * 1000 } };
    for (const day of [6.9, 7, 8, 13]) {
      cluster.seconds = day * DAY;
      await cluster.pass(2);
      assert.deepEqual(cluster.events, day < 7 ? [] : ['problem rebootDue']);
    }
    assert.match(cluster.received[0]?.text ?? '', /reboot of shop-2 for a week\..*Schedule Reboots/);
    cluster.reports = {};
    await cluster.pass(3);
    assert.deepEqual(cluster.events, ['problem rebootDue', 'resolved rebootDue']);
  });

  it('with a window, report a due reboot only after two windows have passed', async () => {
    const cluster = new Simulation();
    cluster.reports = { 2: { rebootDueSince: 1 } };
    cluster.state.reboots = { kind: 'reboots', window: { day: 'Sunday', hour: 3, since: cluster.time } };
    for (const day of [14, 15]) {
      cluster.seconds = day * DAY;
      await cluster.pass(2);
      assert.deepEqual(cluster.events, day < 15 ? [] : ['problem rebootDue']);
    }
  });

  it('report a node that is late', async () => {
    const cluster = new Simulation();
    cluster.state.reboots = { kind: 'reboots', current: { address: addressOf(4), stage: 'late', since: 0 } };
    await cluster.pass(1);
    cluster.state.reboots = { kind: 'reboots' };
    await cluster.pass(1);
    assert.deepEqual(cluster.events, ['problem reboot shop-4', 'resolved reboot shop-4']);
  });
});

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

  for (const what of ['an update', 'a weekly reboot'])
    it(`report after a week that ${what} waits for the data of an app`, async () => {
      const cluster = new Simulation();
      const findings = [{ kind: 'sqlite', subject: '/app/shop.db', text: '' }];
      const checks = { version: 1, findings, isPageSettled: true, dismissed: [] };
      const releases = [{ id: 'a', version: 1, summary: '', createdAt: 0 }];
      cluster.state.apps = [{ kind: 'app', name: 'blog', releases, configNames: [], scale: {}, restarts: {}, checks }];
      const containers = [{ id: 'a', app: 'blog', type: 'web', number: 1, version: 1, state: 'up' as const }];
      cluster.reports = { 2: { containers, ...(what !== 'an update' && { rebootDueSince: cluster.time }) } };
      cluster.state.reboots = { kind: 'reboots', window: { day: 'Sunday', hour: 3, since: 0 } };
      const waitingSince = what === 'an update' ? { [addressOf(2)]: cluster.time } : {};
      cluster.state.turn = { kind: 'turn', purposes: [], drains: false, renewedAt: 0, waitingSince };
      const news = () => cluster.events.filter((event) => !/data|reminder/.test(event));
      for (const day of [6.9, 7, 16]) {
        cluster.seconds = day * DAY;
        await cluster.pass(2);
        assert.deepEqual(news(), day < 7 ? [] : ['problem updatesWait blog']);
      }
      assert.match(cluster.received.find(({ kind }) => kind === 'updatesWait')?.text ?? '', /shop-2.*a week.*blog/);
      cluster.state.apps = cluster.state.apps.map((app) => ({ ...app, checks: undefined }));
      await cluster.pass(11);
      assert.ok(news().includes('resolved updatesWait blog'));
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

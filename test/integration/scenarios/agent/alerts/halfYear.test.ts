/** What an owner hears of a cluster that runs unattended for 180 days. */
import assert from 'node:assert/strict';
import { beforeEach, describe, it } from 'node:test';
import { describeAlerts } from '../../../../../src/agent/alerts/alertCalls';
import { DAY } from '../../../../../src/core/model/measures';
import { addressOf, NODES, Simulation } from './simulation';

const GB = 2 ** 30;
const DAY_SECONDS = DAY / 1000;

let cluster: Simulation;

const reminders = () => cluster.received.filter(({ kind }) => kind === 'reminder');
const news = () => cluster.events.filter((event) => event !== 'problem reminder');
const dayOf = (event: string): number =>
  Math.floor((cluster.received[cluster.events.indexOf(event)]?.at ?? NaN) / DAY_SECONDS);

/** The backups stay current, unless `fields` say otherwise. */
function storeBackups(fields: object): void {
  const backups = {
    bucket: {},
    get lastAt() {
      return cluster.time;
    },
  };
  Object.assign(cluster.state, { backups: Object.assign(backups, fields) });
}

/** Each node has 16 GB for its databases. */
function storeDatabases(sizes: Record<string, number>): void {
  const members = NODES.map((node) => ({ name: `n${node}`, address: addressOf(node) }));
  Object.assign(cluster.state, { databaseServer: { generation: 1, isSetUp: true, members } });
  const primary = { timeline: 1, standbys: ['n2', 'n3', 'n4', 'n5'], awaited: 2, connections: 50, sizes };
  const freeBytes = Object.values(sizes).reduce((free, bytes) => free - bytes, 16 * GB);
  for (const node of NODES)
    cluster.reports[node] = {
      database: {
        name: `n${node}`,
        generation: 1,
        votes: true,
        freeBytes,
        ...(node === 1 && { primary: { ...primary, isReadOnly: false } }),
      },
    };
}

function assertWeekly(since: number): void {
  const times = [since, ...reminders().map(({ at }) => at)];
  const gaps = times.slice(1).map((time, index) => (time - (times[index] ?? 0)) / DAY_SECONDS);
  assert.ok(gaps.length > 0 && gaps.every((days) => days > 6 && days <= 8), gaps.join());
  assert.ok(cluster.seconds - (times.at(-1) ?? 0) <= 8 * DAY_SECONDS, 'The reminders have stopped.');
}

describe('In 180 days without its owner, a cluster', () => {
  beforeEach(() => void (cluster = new Simulation()));

  it('says nothing while all is well, and keeps up its heartbeat', async () => {
    storeBackups({ databases: [{ app: 'blog', restoreTest: { outcome: 'passed' } }] });
    storeDatabases({ app_blog: GB });
    await cluster.passDays(180);
    assert.deepEqual(cluster.events, []);
    assert.ok(cluster.seconds - (cluster.heartbeats.at(-1) ?? 0) <= DAY_SECONDS);
  });

  it('repeats two dead nodes and failing backups in one message a week, whichever agent is in charge', async () => {
    await cluster.passDays(10);
    storeBackups({ problem: 'The key is wrong.' });
    await cluster.off(4, 5).pass(5);
    const since = cluster.seconds;
    await cluster.passDays(80);
    cluster.withoutAgent = [1];
    await cluster.restartAgents().pass(1);
    cluster.withoutAgent = [];
    await cluster.passDays(90);
    assert.deepEqual(news().sort(), ['problem backup', 'problem node shop-4', 'problem node shop-5']);
    assertWeekly(since);
    for (const { text } of reminders()) {
      assert.match(text, /3 problems are still open\..*shop-4 is down.*Replace Node.*shop-5 is down.*3 of 5 nodes/);
      assert.match(text, /The last backup has failed\. Run Back Up/);
    }
  });

  it('repeats only what is still open, and adds no second weekly message for a later problem', async () => {
    await cluster.off(5).passDays(3);
    storeBackups({ problem: 'The key is wrong.' });
    await cluster.passDays(15);
    await cluster.off().passDays(7);
    assertWeekly(0);
    assert.match(reminders().at(-1)?.text ?? '', /^Cluster shop: A problem is still open\. The last backup has failed/);
    storeBackups({});
    await cluster.passDays(155);
    assert.deepEqual([reminders().length, cluster.events.at(-1)], [3, 'resolved backup']);
  });

  it('repeats a lost quorum', async () => {
    await cluster.pass(1);
    await cluster.off(1, 2, 3).pass(5);
    await cluster.passDays(180);
    assert.deepEqual(news(), ['problem quorum shop-4']);
    assertWeekly(0);
  });

  it('repeats what an older agent has reported, a week after the update', async () => {
    const alarms = [{ kind: 'node', subject: 'shop-5', isRecurring: false }];
    cluster.record = { ...cluster.record, ledger: { alarms, outbox: [] } };
    await cluster.off(5).passDays(15);
    assert.deepEqual(news(), []);
    assertWeekly(0);
  });

  it("keeps a reminder of many problems below Discord's limit, and counts the rest", async () => {
    const restoreTest = { outcome: 'failed' };
    storeBackups({ databases: Array.from({ length: 50 }, (_, index) => ({ app: `app-${index}`, restoreTest })) });
    await cluster.pass(15);
    await cluster.passDays(8);
    const [{ text } = assert.fail(), ...others] = reminders();
    const told = text.split('could not be restored').length - 1;
    assert.ok(text.length < 2_000 && told > 3 && others.length === 0, text);
    assert.match(text, new RegExp(`50 problems are still open.* for ${50 - told} more`));
  });

  it('stops its heartbeat after an hour with a dead webhook, and resumes it when the alerts arrive', async () => {
    cluster.answer = () => ({ problem: 'The webhook answered with status 404.' });
    await cluster.off(5).pass(70);
    await cluster.restartAgents().passDays(180);
    const minutes = (cluster.heartbeats.at(-1) ?? 0) / 60;
    assert.ok(minutes > 55 && minutes < 63, `The last heartbeat came after ${minutes} minutes.`);
    const status = () => describeAlerts({ ...cluster.state, alerts: cluster.record });
    assert.match(status()?.heartbeatProblem ?? '', /stopped/);

    cluster.answer = () => undefined;
    await cluster.pass(15);
    assert.deepEqual(cluster.events, ['problem node shop-5', 'problem reminder']);
    assert.ok(cluster.seconds - (cluster.heartbeats.at(-1) ?? 0) <= 300);
    assert.equal(status()?.heartbeatProblem, undefined);
  });

  it('warns of a growing database while its restore and the test still fit', async () => {
    storeBackups({ databases: [{ app: 'my-blog', restoreTest: { outcome: 'passed' } }] });
    const gigabytesOn = (day: number): number => day / 20;
    for (let day = 0; day < 180; day++) {
      storeDatabases({ app_my_blog: gigabytesOn(day) * GB });
      await cluster.passDays(1);
    }
    assert.deepEqual(news(), ['problem restoreRoom']);
    const gigabytes = gigabytesOn(dayOf('problem restoreRoom'));
    assert.ok(gigabytes >= 5 && gigabytes < 5.2, `The alert came at ${gigabytes} GB.`);
    assert.match(reminders().at(-1)?.text ?? '', /room to restore the database of my-blog.*Resize Nodes/);

    storeDatabases({ app_my_blog: GB });
    await cluster.pass(11);
    assert.equal(cluster.events.at(-1), 'resolved restoreRoom');
  });

  it('does not count the data that a restore keeps for a day', async () => {
    storeBackups({ databases: [{ app: 'blog' }] });
    storeDatabases({ app_blog: 4 * GB, deis_replaced_1767225600000: 4 * GB });
    await cluster.passDays(1);
    assert.deepEqual(cluster.events, []);
  });

  it('reports restore tests that are skipped', async () => {
    storeBackups({ databases: [{ app: 'blog', restoreTest: { outcome: 'skipped' } }] });
    await cluster.passDays(180);
    assert.deepEqual(news(), ['problem restoreRoom']);
    assert.ok([1, 2].includes(dayOf('problem restoreRoom')));
    assertWeekly(cluster.received[0]?.at ?? 0);
  });

  it('reports updates that have failed for three days, but not those that fail for two', async () => {
    cluster.reports = { 2: { updatesFailSince: cluster.time } };
    await cluster.passDays(2);
    cluster.reports = {};
    await cluster.passDays(8);
    cluster.reports = { 3: { updatesFailSince: cluster.time }, 4: { updatesFailSince: cluster.time + DAY } };
    await cluster.passDays(170);
    cluster.reports = {};
    await cluster.pass(5);
    assert.deepEqual([news(), dayOf('problem updates')], [['problem updates', 'resolved updates'], 13]);
    assert.match(reminders()[0]?.text ?? '', /Security updates have failed .* on shop-3, shop-4 /);
  });

  it("warns in February 2028 that Debian 13's image will go", async () => {
    cluster.seconds = (Date.UTC(2027, 9, 1) - cluster.time) / 1000;
    await cluster.passDays(180);
    assert.deepEqual(news(), ['problem oldSystem']);
    assert.match(cluster.received[0]?.text ?? '', /Debian 13.*August 2028.*Restore Cluster.*\(2028-02-01 /);
  });
});

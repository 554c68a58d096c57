import assert from 'node:assert/strict';
import { beforeEach, describe, it } from 'node:test';
import { MAX_WAITING } from '../../../../../src/agent/alerts/alarms';
import { describeAlerts } from '../../../../../src/agent/alerts/alertCalls';
import type { AppRecord } from '../../../../../src/agent/cluster/appRecord';
import { jobsOf } from '../../../../../src/agent/jobs/definitions/describeJobs';
import { addressOf, NODES, Simulation } from './simulation';

const SECRET = 's3cret';
const cron = [{ name: 'cron.1', command: SECRET, schedules: [] }];
const APP: AppRecord = {
  kind: 'app',
  name: 'blog',
  configNames: [],
  scale: { web: 1 },
  restarts: {},
  releases: [{ id: 'a', version: 1, summary: '', createdAt: 0, cron }],
};
const PROCESS = { id: 'a', app: 'blog', type: 'web', number: 1, version: 1, state: 'up' } as const;

let cluster: Simulation;
const store = (records: object): unknown => Object.assign(cluster.state, records);
const report = (fields: Simulation['reports'][number]): unknown => (cluster.reports[2] = fields);
const endJob = (outcome: string) =>
  store({ cron: [{ id: jobsOf(APP)[0]?.id, last: { outcome, exitCode: 3, startedAt: cluster.time } }] });
const storeBackups = (fields: object) => store({ backups: { bucket: {}, lastAt: cluster.time, ...fields } });
const endRestoreTest = (outcome: string) =>
  storeBackups({ databases: [{ app: 'blog', restoreTest: { outcome, detail: SECRET } }] });
const failApp = (isBad: boolean) => report({ containers: [{ ...PROCESS, health: isBad ? 'failing' : undefined }] });

function certify(domains: string[], isBad: boolean): void {
  const issued = { directory: 'ca', renewAt: 0, expiresAt: Date.UTC(2026, 1, 1) };
  const tries = isBad ? { directory: 'ca', count: 1, lastAt: 0, error: SECRET } : undefined;
  store({
    https: { directory: 'ca', onSince: 0 },
    domains: domains.map((domain) => ({ domain, app: 'blog' })),
    certificates: domains.map((domain) => ({ domain, issued, tries })),
  });
}

function loseCopy(isBad: boolean): void {
  const members = NODES.map((node) => ({ name: `n${node}`, address: addressOf(node) }));
  store({ databaseServer: { generation: 1, isSetUp: true, members } });
  const standbys = ['n2', 'n3', 'n4', ...(isBad ? [] : ['n5'])];
  const primary = { timeline: 1, standbys, awaited: 2, connections: 50, sizes: {}, isReadOnly: false };
  for (const node of NODES)
    cluster.reports[node] = {
      database: { name: `n${node}`, generation: 1, votes: true, ...(node === 1 && { primary }) },
    };
}

const CASES: Record<string, (isBad: boolean) => unknown> = {
  'The database has 4 of 5 copies': loseCopy,
  'The last backup has failed': (isBad) => storeBackups({ problem: isBad ? SECRET : undefined }),
  'Expired backups have not been deleted': (isBad) =>
    storeBackups({ expiry: { problem: SECRET, firstAt: cluster.time - (isBad ? 24 : 23) * 3_600_000 } }),
  'backup of blog could not be restored': (isBad) => endRestoreTest(isBad ? 'failed' : 'passed'),
  'with all rows, but without some other objects': (isBad) => endRestoreTest(isBad ? 'incomplete' : 'passed'),
  'blog has lost 90% of its size since its backup of 2026-01-01 00:05 UTC': (isBad) =>
    storeBackups({
      databases: [{ app: 'blog', shrinkage: isBad ? { percent: 90, completeAt: cluster.time } : undefined }],
    }),
  'The scheduled job cron.1 of blog exited with code 3': (isBad) => endJob(isBad ? 'failed' : 'succeeded'),
  'missed its run at 2026-01-01 00:05 UTC': (isBad) =>
    isBad ? store({ cron: [{ id: jobsOf(APP)[0]?.id, missed: { lastAt: cluster.time } }] }) : endJob('succeeded'),
  'App blog is failing': failApp,
  'App blog keeps running out of memory': (isBad) => {
    const incident = { ...PROCESS, kind: 'outOfMemory', at: cluster.time, detail: SECRET };
    report({ containers: [PROCESS], incidents: Array.from({ length: isBad ? 3 : 2 }, () => incident) });
  },
  'The disk of shop-2 is nearly full': (isBad) => report({ freeBytes: isBad ? 9e8 : 11e8 }),
  'The certificate of example[.]com could not be renewed': (isBad) => certify(['example.com'], isBad),
  'The provider rejects the reserved IP token': (isBad) =>
    store({ mover: { token: SECRET, problem: isBad ? SECRET : undefined } }),
};

describe('Alerts about what runs on the nodes', () => {
  beforeEach(() => {
    cluster = new Simulation();
    store({ apps: [APP] });
  });

  for (const [cause, arrange] of Object.entries(CASES))
    it(`reports "${cause}" once, and its end`, async () => {
      for (const [count, isBad] of [false, true, false].entries()) {
        arrange(isBad);
        await cluster.pass(5);
        assert.equal(cluster.received.length, count);
      }
      const [began = assert.fail(), ended] = cluster.received;
      assert.equal(began.text.split(cause).length, 2, began.text);
      const advice = /^Cluster shop: .* more may fail\. (.*)\(.* UTC\)$/.exec(began.text)?.[1] ?? '';
      assert.match(advice, /^[A-Z].* .*\. $/, `A sentence of advice is missing in: ${began.text}`);
      assert.equal(ended?.status, 'resolved');
      assert.ok(!JSON.stringify(cluster.received).includes(SECRET));
    });

  it('takes a skipped restore test neither for a problem nor for its end', async () => {
    for (const outcome of ['skipped', 'failed', 'skipped']) {
      endRestoreTest(outcome);
      await cluster.pass(2);
    }
    assert.deepEqual(cluster.events, ['problem restoreTest blog']);
  });

  it('counts the copies in the message about a dead node, and sends no second one', async () => {
    loseCopy(true);
    await cluster.off(5).pass(10);
    assert.deepEqual(cluster.events, ['problem node shop-5']);
    assert.match(cluster.received[0]?.text ?? '', /4 of 5 copies/);
  });

  it('reports an app that runs briefly between crashes, but not during a deploy', async () => {
    store({ apps: [{ ...APP, change: {} }] });
    failApp(true);
    await cluster.pass(5);
    assert.equal(cluster.events.length, 0);
    store({ apps: [APP] });
    for (let round = 0; round < 20; round++) {
      failApp(round % 2 === 0);
      await cluster.pass(0.25);
    }
    store({ apps: [] });
    await cluster.pass(1);
    assert.deepEqual(cluster.events, ['problem app blog', 'resolved app blog']);
    assert.match(cluster.received[1]?.text ?? '', /has been destroyed/);
  });

  for (const [title, diedAfterMinutes, expected] of [
    ['a release for errors if a node had died before it', -60, /fail since v1\..*Roll Back App/],
    ['no release for errors if a node has died since', 1, /of requests fail\..*nodes that are down may be the cause/],
  ] as const)
    it(`blames ${title}`, async () => {
      const createdAt = cluster.time - 120_000;
      store({ apps: [{ ...APP, releases: [{ ...APP.releases[0], createdAt }] }] });
      const errors = { first: cluster.time, last: cluster.time + 120_000 };
      report({ requests: [{ app: 'blog', requests: 100, failed: 40, errors }] });
      cluster.reports[5] = { time: createdAt + diedAfterMinutes * 60_000 };
      await cluster.off(5).pass(2);
      assert.match(cluster.received.find(({ kind }) => kind === 'requests')?.text ?? '', expected);
    });

  it('does not report a job or a backup that an update has interrupted, but a later interruption', async () => {
    store({ turn: { address: addressOf(5), purposes: ['reboot'], renewedAt: cluster.time } });
    await cluster.pass(1);
    endJob('interrupted');
    store({ turn: undefined, backups: { bucket: {}, lastAt: cluster.time, problem: SECRET } });
    await cluster.restartAgents().pass(11);
    assert.equal(cluster.events.length, 0);
    endJob('interrupted');
    await cluster.pass(5);
    assert.deepEqual(cluster.events, ['problem job cron.1 of blog', 'problem backup']);
  });

  it('limits the waiting messages without losing a problem, and shows the failure without the address', async () => {
    cluster.answer = () => ({ problem: 'Down.' });
    certify(
      Array.from({ length: 25 }, (_, index) => `a${index}.example.com`),
      true,
    );
    await cluster.pass(3);
    const status = describeAlerts({ ...cluster.state, alerts: cluster.record });
    assert.deepEqual([status?.waiting, status?.problem], [MAX_WAITING, 'Down.']);
    assert.doesNotMatch(JSON.stringify(status), /example/);
    cluster.answer = () => undefined;
    await cluster.pass(6);
    assert.deepEqual([cluster.events.length, new Set(cluster.events).size], [25, 25]);
  });
});

it('The data of an app makes one alert, which names no file and outlasts a release', async () => {
  cluster = new Simulation();
  const storeFindings = (kinds: string[]) => {
    const findings = kinds.map((kind) => ({ kind, subject: SECRET, text: SECRET }));
    store({ apps: [{ ...APP, checks: { version: 1, findings, isPageSettled: true, dismissed: [] } }] });
  };
  for (const kinds of [['debug'], ['sqlite', 'uploads'], [], ['sqlite']]) {
    storeFindings(kinds);
    await cluster.pass(3);
    assert.deepEqual(cluster.events, kinds[0] === 'debug' ? [] : ['problem data blog']);
  }
  storeFindings([]);
  await cluster.pass(11);
  assert.deepEqual(cluster.events, ['problem data blog', 'resolved data blog']);
  assert.doesNotMatch(JSON.stringify(cluster.received), new RegExp(SECRET));
});

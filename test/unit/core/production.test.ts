import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { DnsReport } from '../../../src/core/dns/checkDns';
import type { DnsChoice } from '../../../src/core/dns/appNames';
import type { DrillReport } from '../../../src/core/drill/drillReport';
import type { ProductionChange, ProductionLine, ProductionStatus } from '../../../src/core/model/cluster/production';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { JUDGES } from '../../../src/core/production/lines';
import { withProduction } from '../../../src/core/production/productionOperations';
import { describeSoftware } from '../../../src/core/watch/describe';
import { swarmPlatform } from '../../../src/platforms/swarm/platform';
import { FakeTime } from './watch/fakeTime';

const DOMAIN = 'apps.example.com';
const IP = '192.0.2.1';
const MINUTE = 60_000;
const RESERVED = { address: IP, state: 'assigned', movesByItself: true } as const;
const FACTS = { dnsChoice: { kind: 'own' }, dnsReport: undefined, accessKeys: undefined, now: 1e9 } as const;
const context = { signal: new AbortController().signal, report: () => undefined };

const clusterWith = (changes: object = {}): ClusterSnapshot =>
  ({
    id: 'shop',
    provider: 'digitalocean',
    software: describeSoftware(swarmPlatform),
    state: 'healthy',
    domain: DOMAIN,
    nodes: [{ instanceId: 1 }, { instanceId: 2 }],
    production: { dismissed: [] },
    ...changes,
  }) as unknown as ClusterSnapshot;

const reportOf = (state: DnsReport['state'], address = IP): DnsReport => ({
  state,
  message: '',
  domain: DOMAIN,
  names: [],
  servers: [{ address, answers: true }],
});

function judge(line: ProductionLine, changes = {}, notes: Partial<ProductionStatus> = {}, dnsReport?: DnsReport) {
  const status = { dismissed: [], ...notes };
  return JUDGES[line]({ ...FACTS, cluster: clusterWith(changes), status, dnsReport });
}

describe('The lines of "Ready for production"', () => {
  it('failover needs an address and a token that works, and does not apply to own servers', () => {
    const withIp = (changes: object) => judge('failover', { reservedIp: { ...RESERVED, ...changes } });
    assert.deepEqual(
      [{}, { movesByItself: false }, { movesByItself: false, tokenProblem: 'Rejected' }, { state: 'deleted' }].map(
        withIp,
      ),
      ['done', 'off', 'tokenFails', 'addressLost'],
    );
    assert.deepEqual([judge('failover'), judge('failover', { provider: 'servers' })], ['noAddress', 'inapplicable']);
  });

  it('DNS trusts the check of another computer until this one has checked, and only for the same domain', () => {
    const checked = { dnsDomain: DOMAIN };
    assert.equal(judge('dns'), 'needsRecords');
    assert.equal(judge('dns', {}, checked), 'done');
    assert.equal(judge('dns', {}, checked, reportOf('failed')), 'failed');
    assert.equal(judge('dns', { domain: 'new.example.com' }, checked, reportOf('working')), 'needsRecords');
    assert.equal(judge('dns', { domain: '192-0-2-1.sslip.io' }), 'noDomain');
  });

  it('DNS opens again if failover is turned on while the records point to the nodes', () => {
    const toNode = reportOf('working', '192.0.2.9');
    assert.equal(judge('dns', {}, {}, toNode), 'done');
    assert.equal(judge('dns', { reservedIp: RESERVED }, {}, toNode), 'bypassesReservedIp');
    assert.equal(judge('dns', { reservedIp: RESERVED }, {}, reportOf('working')), 'done');
  });

  it('what is turned on but does not work stays open', () => {
    const https = (isStaging: boolean, uncertifiedApp?: string) =>
      judge('https', {}, { https: { isStaging, uncertifiedApp } });
    assert.deepEqual(
      [judge('https'), https(false), https(true), https(false, 'shop')],
      ['off', 'done', 'staging', 'uncertified'],
    );
    const alerts = (given?: object) => judge('alerts', { alerts: given });
    assert.deepEqual([alerts(), alerts({}), alerts({ problem: 'Down.' })], ['off', 'done', 'failing']);
    const backups = (given?: object) => judge('backups', { backups: given && { includesApps: true, ...given } });
    const databases = [{ restoreTest: { outcome: 'failed' } }];
    assert.deepEqual(
      [
        backups(),
        backups({ lastAt: 1e9, includesApps: false }),
        backups({ lastAt: 1e9 }),
        backups({ lastAt: 0 }),
        backups({ lastAt: 1e9, databases }),
      ],
      ['off', 'withoutApps', 'done', 'failing', 'testFailed'],
    );
    const withTest = (outcome: string, outgrowing?: string[]) =>
      backups({ lastAt: 1e9, outgrowing, databases: [{ app: 'shop', restoreTest: { outcome } }] });
    assert.deepEqual(
      [withTest('passed'), withTest('passed', ['shop']), withTest('skipped')],
      ['done', 'noRoom', 'noRoom'],
    );
  });

  it('an access file counts while one of its nodes exists', () => {
    const access = (...accessNodes: number[]) => judge('access', {}, { accessNodes });
    assert.deepEqual([judge('access'), access(2, 9), access(8, 9)], ['off', 'done', 'outdated']);
  });

  it('there is no second way of access once all other keys are revoked', () => {
    const facts = { ...FACTS, cluster: clusterWith(), status: { dismissed: [], accessNodes: [1] } };
    const withKeys = (count: number) => JUDGES.access({ ...facts, accessKeys: Array<never>(count) });
    assert.deepEqual([withKeys(2), withKeys(1)], ['done', 'oneKey']);
  });
});

function setUp(test: TestContext, changes: object = {}, kind: DnsChoice['kind'] = 'own') {
  const time = new FakeTime();
  const world = { cluster: clusterWith(changes), dns: reportOf('working'), drill: {}, checks: 0, isDown: false };
  const store = async (_: unknown, { notes }: ProductionChange) => {
    if (world.isDown) throw new Error('No node answers.');
    world.cluster = { ...world.cluster, production: { dismissed: [], ...world.cluster.production, ...notes } };
  };
  const observer = { snapshots: () => [world.cluster], refresh: async () => undefined, onDidChange: () => undefined };
  const parts = {
    deps: { observer, log: { warn: () => undefined } },
    runner: { use: (...given: [string, string, object, (member: object) => unknown]) => given[3]({ change: store }) },
  };
  const dns = {
    choiceOf: () => ({ kind }),
    lastCheck: () => (world.checks === 0 ? undefined : world.dns),
    check: async () => (world.checks += 1) && world.dns,
  };
  const given = { dns, drills: { run: async () => world.drill }, access: { import: async () => world.cluster } };
  const operations = withProduction(parts as never, given as never, time);
  const watching = operations.production.watch();
  test.after(() => watching.dispose());
  return { time, world, ...operations };
}

describe('What the cluster remembers for production', () => {
  it('own DNS records are not looked up before the user asks, and are then followed', async (test) => {
    const { time, world, dns } = setUp(test);
    await time.advance(20 * MINUTE);
    assert.equal(world.checks, 0);

    world.dns = reportOf('failed');
    await dns.check('shop');
    world.dns = reportOf('working');
    await time.advance(5 * MINUTE);
    assert.equal(world.cluster.production?.dnsDomain, DOMAIN);

    world.dns = reportOf('failed');
    await time.advance(5 * MINUTE);
    assert.equal(world.cluster.production.dnsDomain, '');
  });

  for (const [name, checks, changes, kind] of [
    ['records at the vendor are checked at once', 1, {}, 'managed'],
    [
      'records that another computer has checked are checked again',
      1,
      { production: { dismissed: [], dnsDomain: DOMAIN } },
      'own',
    ],
    ['a dismissed line is not checked', 0, { production: { dismissed: ['dns'] } }, 'managed'],
    ['a practice cluster is not checked', 0, { provider: 'practice' }, 'managed'],
  ] as const)
    it(name, async (test) => {
      const { time, world } = setUp(test, changes, kind);
      await time.settle();
      assert.equal(world.checks, checks);
    });

  it('a drill passes only if everything has recovered and no row is missing', async (test) => {
    const { world, drills } = setUp(test);
    const passes = async (changes: Partial<Record<keyof DrillReport, unknown>>) => {
      world.drill = { livingRouters: { recoveredAfterSeconds: 12 }, notBack: [], ...changes };
      await drills.run('shop', {}, context);
      return world.cluster.production?.drill?.hasPassed;
    };
    assert.equal(await passes({}), true);
    assert.equal(await passes({ database: { rowsLost: 1 } }), false);
    assert.equal(await passes({ database: { rowsLost: 0 } }), true);
    assert.equal(await passes({ database: { rowsLost: null } }), false);
    assert.equal(await passes({ notBack: ['shop'] }), false);
    assert.equal(await passes({ livingRouters: { recoveredAfterSeconds: null } }), false);
  });

  it('an import is a second way of access, and succeeds even if the cluster cannot store that', async (test) => {
    const { world, access } = setUp(test);
    world.isDown = true;
    assert.equal((await access.import('', '')).id, 'shop');
    world.isDown = false;
    await access.import('', '');
    assert.deepEqual(world.cluster.production?.accessNodes, [1, 2]);
  });
});

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { Operator } from '../../../../../src/core/operator';
import { SPEC } from '../../../../samples';
import { DEIS } from '../../../../software';
import { areRecordsOutdated } from '../../../../../src/core/dns/recordFollower';
import { code, context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';

const MAIL = { id: 1, type: 'MX', name: 'example.com', data: 'mail.example.com' };
const SITE = { id: 2, type: 'A', name: 'www.example.com', data: '192.0.2.1' };
const WITH_RECORDS = { ...SPEC, domain: 'apps.example.com', dnsZone: 'example.com' };

describe('DNS records at DigitalOcean', () => {
  let harness: Harness;
  let operator: Operator;
  beforeEach(async () => {
    harness = await Harness.create();
    ({ operator } = await harness.open());
    harness.world.cloud.domains.set('example.com', [MAIL, SITE]);
  });
  afterEach(() => harness.dispose());

  const records = (): string[] =>
    (harness.world.cloud.domains.get('example.com') ?? []).map(({ type, name }) => `${type} ${name}`);
  const before = ['MX example.com', 'A www.example.com'];
  const made = ['A apps.example.com', 'CNAME *.apps.example.com'];

  it('A setup adds records for the nodes with a router and a wildcard, and a destroy deletes only those', async () => {
    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);
    assert.deepEqual(records(), [...before, ...made]);

    await operator.clusters.destroy(id, context());

    assert.deepEqual(records(), before);
  });

  it('Without DigitalOcean records, a setup makes no call about domains, and a destroy changes none', async () => {
    const { cloud } = harness.world;
    const { id } = await operator.clusters.create({ ...SPEC, domain: 'apps.example.com' }, context(), OWN_KEY);
    assert.ok(!cloud.calls.some((call) => call.includes('Domain')));

    await operator.clusters.destroy(id, context());

    assert.deepEqual([records(), operator.dns.danglingRecords(id)], [before, []]);
  });

  it('A destroy names the records that another computer has created for the cluster', async () => {
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    const exported = await readFile(harness.fileOf(id), 'utf8');
    await operator.platformConfig.change(id, { domain: 'apps.example.com', dnsZone: 'example.com' }, context());
    // The other computer's journal also has the addresses of nodes that were replaced since.
    await writeFile(harness.fileOf(id), exported.replace(/("publicAddress": )"[^"]*"/g, '$1"192.0.2.99"'));

    await operator.clusters.destroy(id, context());

    assert.deepEqual(records(), [...before, ...made], 'the records may be of the user');
    assert.deepEqual(operator.dns.danglingRecords(id), ['apps.example.com']);
  });

  it('A record whose reply was lost is found, not created again', async () => {
    harness.world.cloud.fail('createDomainRecord', 'outcomeUnknown', { isAfterEffect: true });

    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);
    assert.deepEqual(records(), [...before, ...made]);

    await operator.clusters.destroy(id, context());
    assert.deepEqual(records(), before);
  });

  it('A name with records of the user is refused before anything is created, with a free name to use instead', async () => {
    const create = operator.clusters.create({ ...WITH_RECORDS, domain: 'www.example.com' }, context(), OWN_KEY);

    await assert.rejects(create, (error: unknown) => {
      assert.ok(ClusterError.is(error, 'preflightFailed'));
      assert.match(error.message, /www\.example\.com is taken: .* such as apps\.example\.com/);
      return true;
    });
    assert.deepEqual([records(), harness.world.cloud.droplets], [before, []]);
  });

  it('A domain that is not in the account is refused before anything is created', async () => {
    harness.world.cloud.domains.clear();

    await assert.rejects(
      operator.clusters.create(WITH_RECORDS, context(), OWN_KEY),
      /has no domain example\.com\. Add it/,
    );

    assert.deepEqual(harness.world.cloud.droplets, []);
  });

  it('Configure Platform changes neither the domain nor a record if the new name is taken', async () => {
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    const domain = harness.world.cluster.etcdKeys.get('/deis/platform/domain');

    const change = operator.platformConfig.change(id, { domain: 'www.example.com', dnsZone: 'example.com' }, context());

    await assert.rejects(change, code('invalidInput'));
    assert.equal(harness.world.cluster.etcdKeys.get('/deis/platform/domain'), domain);
    assert.deepEqual(records(), before);
  });

  it('Configure Platform with the same domain keeps the records, unless the user chose to manage them', async () => {
    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);

    await operator.platformConfig.change(id, { domain: 'apps.example.com' }, context());
    assert.deepEqual(records(), [...before, ...made]);

    await operator.platformConfig.change(id, { domain: 'apps.example.com', dnsZone: null }, context());
    assert.deepEqual(records(), before);
  });

  /** Like an edit in DigitalOcean's control panel, which keeps the id. */
  const pointElsewhere = (name: string): void => {
    const zone = harness.world.cloud.domains.get('example.com') ?? [];
    const edited = zone.map((record) => (record.name === name ? { ...record, data: '198.51.100.7' } : record));
    harness.world.cloud.domains.set('example.com', edited);
  };
  const addresses = (): string[] =>
    (harness.world.cloud.domains.get('example.com') ?? []).flatMap(({ type, name, data }) =>
      type === 'A' && name === 'apps.example.com' ? data : [],
    );

  it('A destroy leaves a record that the owner has pointed elsewhere, with the wildcard that points to it', async () => {
    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);
    pointElsewhere('apps.example.com');

    await operator.clusters.destroy(id, context());

    assert.deepEqual(records(), [...before, ...made]);
    assert.deepEqual(addresses(), ['198.51.100.7']);
    assert.deepEqual(operator.dns.changedRecords(id), ['apps.example.com A 198.51.100.7']);
  });

  it('Configure Platform neither deletes nor joins a record that the owner has pointed elsewhere', async () => {
    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);
    pointElsewhere('apps.example.com');

    await operator.platformConfig.change(id, { domain: 'apps.example.com', dnsZone: 'example.com' }, context());
    assert.deepEqual(addresses(), ['198.51.100.7']);
    assert.deepEqual(operator.dns.changedRecords(id), ['apps.example.com A 198.51.100.7']);

    await operator.platformConfig.change(id, { domain: 'new.example.com', dnsZone: 'example.com' }, context());
    assert.deepEqual(addresses(), ['198.51.100.7']);
    assert.deepEqual(records(), [...before, ...made, 'A new.example.com', 'CNAME *.new.example.com']);
  });

  it('After the owner has set another domain with deisctl, Resume Setup and Configure Platform leave all DNS records alone', async () => {
    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);
    harness.world.cluster.etcdKeys.set('/deis/platform/domain', 'www.example.com'); // This name has a record of the owner.

    await operator.platformConfig.change(id, { domain: 'www.example.com', dnsZone: null }, context());
    await operator.platformConfig.change(id, {}, context());
    await operator.clusters.resume(id, context());

    assert.deepEqual(records(), [...before, ...made]);
    assert.equal((await harness.journal(id)).domain, 'www.example.com');
    await operator.clusters.destroy(id, context());
    assert.deepEqual(records(), before);
  });

  it('Configure Platform that failed to delete the old DNS records deletes them when it is repeated', async () => {
    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);
    const toOwn = { domain: 'apps.example.org', dnsZone: null };
    harness.world.cloud.fail('deleteDomainRecord', 'tokenForbidden');

    await assert.rejects(operator.platformConfig.change(id, toOwn, context()));
    await operator.platformConfig.change(id, toOwn, context());

    assert.deepEqual(records(), before);
  });

  it('A destroy with the token of another team does not take the records for deleted', async () => {
    const { cloud } = harness.world;
    cloud.team = { uuid: 'team-1', name: 'Blue' };
    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);
    const zones = new Map(cloud.domains);
    let back: (() => void) | undefined;
    cloud.onCall = (method) => {
      if (method === 'listDomainRecords' && back === undefined) {
        cloud.domains.clear();
        back = cloud.switchTeam('Red');
      }
    };

    await assert.rejects(operator.clusters.destroy(id, context()), code('wrongAccount'));
    back?.();
    zones.forEach((kept, zone) => cloud.domains.set(zone, kept));
    await operator.clusters.destroy(id, context());

    assert.deepEqual(records(), before);
  });

  it('The records no longer name a node whose router keeps crashing', async () => {
    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);
    const journal = await harness.journal(id);
    const [record = assert.fail('no record')] = journal.dnsRecords ?? [];
    const nodes = journal.nodes.slice(0, 2).map(({ name, instanceId = 0, publicAddress = '' }) => {
      return { name, instanceId, publicAddress, state: 'ready' as const, vote: 'member' as const };
    });
    const dnsRecords = nodes.map(({ publicAddress }) => ({ ...record, data: publicAddress }));
    const isOutdated = (second: { active: string; sub: string; restartingSince?: number }): boolean =>
      areRecordsOutdated(
        { ...journal, dnsRecords },
        {
          software: DEIS,
          state: 'degraded',
          nodes,
          units: [{ active: 'active', sub: 'running' }, second].map((row, i) => ({
            ...row,
            name: `deis-router@${i + 1}.service`,
            node: nodes[i]?.name ?? '',
            machineId: String(i),
            load: 'loaded',
            hash: '',
            isGlobal: false,
            isStale: false,
          })),
        },
      );

    assert.ok(!isOutdated({ active: 'active', sub: 'running' }));
    assert.ok(!isOutdated({ active: 'activating', sub: 'start-pre' }), 'it is starting');
    assert.ok(isOutdated({ active: 'activating', sub: 'auto-restart' }));
    assert.ok(isOutdated({ active: 'active', sub: 'running', restartingSince: 1 }), 'between two crashes');
  });

  it('A cluster can be destroyed after an earlier version has dropped the DNS fields of its journal', async () => {
    const { id } = await operator.clusters.create(WITH_RECORDS, context(), OWN_KEY);
    const journal = JSON.parse(await readFile(harness.fileOf(id), 'utf8')) as Record<string, unknown>;

    assert.equal(journal['version'], 1);
    // What an earlier version writes back lacks the new fields.
    delete journal['dnsRecords'];
    delete (journal['spec'] as Record<string, unknown>)['dnsZone'];
    await writeFile(harness.fileOf(id), JSON.stringify(journal));
    await operator.clusters.destroy(id, context());
    assert.deepEqual(operator.snapshots(), []);
  });
});

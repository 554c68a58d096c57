import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { after, describe, it } from 'node:test';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';
import { Computer, context } from '../core/window';
import { openReadyCluster } from '../readyCluster';

const addressesOf = ({ nodes }: Pick<ClusterSnapshot, 'nodes'>): string[] =>
  nodes.flatMap(({ publicAddress }) => publicAddress ?? []);

/** The public addresses of the nodes on which a router runs. */
const routersOf = ({ nodes, units }: ClusterSnapshot): string[] => {
  const routers = units.filter(({ name }) => name.startsWith('deis-router@')).map(({ node }) => node);
  return addressesOf({ nodes: nodes.filter(({ name }) => routers.includes(name)) });
};
const sorted = (values: readonly string[] = []): string[] => values.toSorted();

describe('DNS records at DigitalOcean, on the practice cloud', SUITE_LIMIT, () => {
  const computer = new Computer();
  after(() => computer.dispose());

  it('With three routers on five nodes, a setup makes records for these three, Check DNS finds them, and a destroy deletes the records', async () => {
    const operator = await computer.open();
    const { dns } = operator;
    const [dnsZone = ''] = await dns.listZones('practice');
    const domain = await dns.suggestDomain('practice', dnsZone);

    const cluster = await operator.clusters.create({ ...PRACTICE_SPEC, routerMeshSize: 3, domain, dnsZone }, context());
    const report = await dns.check(cluster.id);
    const taken = await dns.problemOf('practice', { domain, dnsZone });

    assert.equal(domain, 'apps.practice.example');
    assert.equal(cluster.steps.find(({ id }) => id === 'dnsRecords')?.state, 'done');
    assert.deepEqual([report.state, report.servers.length], ['working', 3], report.message);
    assert.deepEqual(
      report.names.map(({ addresses }) => sorted(addresses)),
      [sorted(routersOf(cluster)), sorted(routersOf(cluster))],
    );
    assert.match(taken ?? '', /^apps\.practice\.example is taken: .* such as apps2\.practice\.example/);

    await operator.clusters.destroy(cluster.id, context());

    assert.equal(await dns.problemOf('practice', { domain, dnsZone }), undefined);
  });
});

describe('The DNS commands on a practice cluster', SUITE_LIMIT, () => {
  let computer: Computer | undefined;
  let second: Computer | undefined;
  after(async () => {
    await computer?.dispose();
    await second?.dispose();
  });

  it('Configure Platform moves a cluster from sslip.io to DigitalOcean records and back, and the records follow', async () => {
    const ready = await openReadyCluster();
    const { operator, id } = ready;
    computer = ready.computer;
    const { dns, platformConfig } = operator;
    const settings = await platformConfig.read(id, new AbortController().signal);
    const automatic = await dns.check(id);
    const [dnsZone = ''] = await dns.listZones('practice');

    await platformConfig.change(id, { domain: `paas.${dnsZone}`, dnsZone }, context());
    const managed = await dns.check(id);
    const hosts = await dns.hosts(id);
    const records = await dns.records(id);
    await platformConfig.change(id, { domain: settings.automaticDomain ?? '', dnsZone: null }, context());

    assert.equal(automatic.state, 'limited');
    assert.match(automatic.message, /point to deis-1\. They can't be reached while this node is down/);
    assert.deepEqual([managed.state, managed.domain], ['working', 'paas.practice.example'], managed.message);
    assert.match(hosts, /^127\.0\.0\.1 deis\.paas\.practice\.example$/m);
    assert.equal(records.match(/^paas\.practice\.example\. 60 IN A [\d.]+$/gm)?.length, 5);
    assert.match(records, /^\*\.paas\.practice\.example\. 60 IN CNAME paas\.practice\.example\.$/m);
    assert.equal(await dns.suggestDomain('practice', dnsZone), 'apps.practice.example');
    assert.equal(await dns.problemOf('practice', { domain: `paas.${dnsZone}`, dnsZone }), undefined);
    assert.equal((await dns.check(id)).domain, settings.domain);
  });

  it('The records drop a node that loses power and get the address of the node that replaces it', async () => {
    const ready = await openReadyCluster();
    const { operator, id } = ready;
    second = ready.computer;
    const [dnsZone = ''] = await operator.dns.listZones('practice');
    await operator.platformConfig.change(id, { domain: `paas.${dnsZone}`, dnsZone }, context());
    const journal = path.join(second.folder, 'clusters', `${id}.json`);
    const countAddresses = (): number => readFileSync(journal, 'utf8').match(/"type": "A"/g)?.length ?? 0;
    assert.equal(countAddresses(), 5);

    await operator.nodes.power(id, 'deis-2', 'power_off', context());
    await new Promise<void>((resolve) => {
      const watching = operator.watch();
      const subscription = operator.onDidChange(() => {
        if (countAddresses() !== 4) return;
        subscription.dispose();
        watching.dispose();
        resolve();
      });
    });
    const without = await operator.dns.check(id);
    const { cluster, advice } = await operator.members.replace(id, 'deis-2', context());
    const whole = await operator.dns.check(id);

    assert.deepEqual(sorted(without.servers.map(({ node = '' }) => node)), ['deis-1', 'deis-3', 'deis-4', 'deis-5']);
    assert.deepEqual([whole.state, advice], ['working', undefined], whole.message);
    assert.deepEqual(sorted(whole.names[0]?.addresses), sorted(addressesOf(cluster)));
  });
});

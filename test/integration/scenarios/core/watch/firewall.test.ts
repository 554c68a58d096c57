import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FirewallRule } from '../../../../../src/core/model/machines/cloud';
import { Bench } from '../../../../unit/core/watch/bench';

const bench = new Bench();

const change = (edit: (rules: readonly FirewallRule[]) => readonly FirewallRule[]): void => {
  bench.world.firewalls = bench.world.firewalls.map((one) => ({ ...one, inbound: edit(one.inbound) }));
};
/** The list is read once a minute. */
const aMinute = (): Promise<void> => bench.world.time.advance(75_000);

describe('The cloud firewall of a cluster', () => {
  bench.renewForEachTest();

  it('a cluster with its original firewall is healthy, and the check makes one list call a minute', async () => {
    await bench.watch();
    assert.deepEqual([bench.cluster.state, bench.cluster.problem], ['healthy', undefined]);

    const before = bench.world.count('listFirewalls');
    await bench.world.time.advance(10 * 60_000);

    const calls = bench.world.count('listFirewalls') - before;
    assert.ok(calls >= 8 && calls <= 10, `${calls} calls in ten minutes`);
  });

  it('a deleted firewall is reported with the ports that are open to the Internet', async () => {
    await bench.watch();
    bench.world.firewalls = [];
    await aMinute();

    assert.equal(bench.cluster.state, 'degraded');
    assert.match(
      bench.cluster.problem ?? '',
      /^Open to the Internet: etcd 2379\/2380\/4001, registry 5000, database 5432, .*\. No cloud firewall protects deis-1, .*deis-5\. Run Repair Cluster/,
    );
    assert.equal(bench.cluster.isRepairable, true);
  });

  it('a droplet that the firewall does not cover is named', async () => {
    await bench.watch();
    bench.world.droplets = bench.world.droplets.map((one) => (one.name === 'deis-3' ? { ...one, tags: [] } : one));
    await bench.nextLook();

    assert.match(bench.cluster.summary, /; no cloud firewall protects deis-3$/);
  });

  it('a rule that opens etcd to the Internet is reported and not changed', async () => {
    await bench.watch();
    change((rules) => [...rules, { protocol: 'tcp', ports: '2300-2400', addresses: ['0.0.0.0/0'] }]);
    await aMinute();

    assert.equal(bench.cluster.state, 'degraded');
    assert.match(bench.cluster.problem ?? '', /opens etcd 2379\/2380 to the Internet\. If this is not intended/);
    assert.equal(bench.cluster.isRepairable, undefined);
  });

  const isInside = ({ protocol, tags, ports }: FirewallRule): boolean =>
    protocol !== 'icmp' && tags !== undefined && ports === '0';

  it('a firewall that has lost the rules for traffic between the nodes is reported with Repair Cluster', async () => {
    await bench.watch();
    change((rules) => rules.filter((rule) => !isInside(rule)));
    await aMinute();

    const fact = 'the cloud firewall blocks traffic between the nodes';
    assert.deepEqual([bench.cluster.state, bench.cluster.trouble], ['degraded', fact]);
    assert.match(bench.cluster.problem ?? '', /between the nodes, .*\. Run Repair Cluster to restore the rules\.$/);
    assert.equal(bench.cluster.isRepairable, true);

    bench.world.nodes.forEach((node) => (node.etcd = 'noQuorum'));
    await aMinute();
    assert.equal(bench.cluster.state, 'noQuorum');
    assert.ok(bench.cluster.summary.endsWith(fact), bench.cluster.summary);
  });

  const replacements: readonly (readonly [name: string, rules: readonly FirewallRule[]])[] = [
    ['the private network', [{ protocol: 'tcp', ports: '2379-7100', addresses: ['10.0.0.0/16'] }]],
    ['each droplet', [{ protocol: 'tcp', ports: '0', instanceIds: [1, 2, 3, 4, 5] }]],
    ["the user's own tag", [{ protocol: 'tcp', ports: '0', tags: ['shop'] }]],
  ];
  for (const [name, rules] of replacements) {
    it(`a firewall in which the user has narrowed the traffic between the nodes to ${name} is not reported`, async () => {
      bench.world.droplets = bench.world.droplets.map((one) => ({ ...one, tags: [...one.tags, 'shop'] }));
      change((before) => [...before.filter((rule) => !isInside(rule) || rule.protocol === 'udp'), ...rules]);
      await bench.watch();

      assert.deepEqual([bench.cluster.state, bench.cluster.problem], ['healthy', undefined]);
    });
  }

  it('traffic between the nodes that another firewall of the user allows is not reported as blocked', async () => {
    const [ours] = bench.world.firewalls;
    assert.ok(ours);
    const inbound = ours.inbound.filter(isInside);
    change((rules) => rules.filter((rule) => !isInside(rule)));
    bench.world.firewalls.push({ ...ours, id: 'fw-2', name: 'inside', inbound });
    await bench.watch();

    assert.deepEqual([bench.cluster.state, bench.cluster.problem], ['healthy', undefined]);
  });

  it('a node that has lost its tag is reported for that, not as blocked by the firewall', async () => {
    const [ours] = bench.world.firewalls;
    assert.ok(ours);
    bench.world.firewalls.push({ ...ours, id: 'fw-2', name: 'office', tags: [], instanceIds: [3] });
    bench.world.droplets = bench.world.droplets.map((one) => (one.id === 3 ? { ...one, tags: [] } : one));
    await bench.watch();

    assert.equal(bench.cluster.problem, undefined);
  });

  it('a cluster with a firewall of the user is healthy', async () => {
    const [ours] = bench.world.firewalls;
    assert.ok(ours);
    const inbound = [{ protocol: 'tcp', ports: '22', addresses: ['203.0.113.0/24'] }];
    bench.world.firewalls = [{ ...ours, name: 'office', tags: [], instanceIds: [1, 2, 3, 4, 5], inbound }];
    await bench.watch();

    assert.deepEqual([bench.cluster.state, bench.cluster.problem], ['healthy', undefined]);
  });

  it('a rule that limits SSH is reported if no node answers', async () => {
    change((rules) => rules.map((rule) => (rule.ports === '22' ? { ...rule, addresses: ['203.0.113.7'] } : rule)));
    await bench.watch();
    assert.equal(bench.cluster.problem, undefined, 'it answers here');

    bench.world.nodes.forEach((node) => (node.ssh = 'mute'));
    await aMinute();

    const words = 'the cloud firewall allows SSH from 203.0.113.7 only';
    assert.equal(bench.cluster.summary, `None of the 5 nodes answers; ${words}`);
  });
});

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { Firewall } from '../../../../../src/core/model/machines/cloud';
import { clusterTag } from '../../../../../src/core/model/cluster/cluster';
import { context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';
import { SPEC } from '../../../../samples';

const NO_SWAP = { ...SPEC, swapSizeMb: 0 };

describe('Cloud firewall', () => {
  let harness: Harness;
  beforeEach(async () => (harness = await Harness.create()));
  afterEach(() => harness.dispose());

  const change = (edit: (firewall: Firewall) => Firewall): void => {
    harness.world.cloud.firewalls = harness.world.cloud.firewalls.map(edit);
  };

  it('No command changes firewall rules that the user has restricted, deleted or added', async () => {
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    change((firewall) => ({
      ...firewall,
      inbound: [
        ...firewall.inbound.filter(({ ports }) => !['22', '2222'].includes(ports)),
        { protocol: 'tcp', ports: '22', addresses: ['203.0.113.7'] },
        { protocol: 'tcp', ports: '9100', addresses: ['203.0.113.8'] },
      ],
    }));
    const before = structuredClone(harness.world.cloud.firewalls);

    await operator.clusters.resume(id, context());
    for (const verb of ['configure', 'install', 'stop', 'start'] as const) {
      await operator.installation.run(id, verb, context());
    }

    assert.deepEqual(harness.world.cloud.firewalls, before);
  });

  it('Open Router Ports opens a port to the Internet that the user had opened to one address, and keeps that rule', async () => {
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    const own = { protocol: 'tcp', ports: '80', addresses: ['203.0.113.7'] };
    change((firewall) => ({
      ...firewall,
      inbound: firewall.inbound.map((rule) => (rule.ports === '80' ? own : rule)),
    }));
    const before = harness.world.cloud.firewalls[0]?.inbound ?? [];

    await operator.admin.openPorts(id, context());

    const world = { protocol: 'tcp', ports: '80', addresses: ['0.0.0.0/0', '::/0'] };
    assert.deepEqual(harness.world.cloud.firewalls[0]?.inbound, [...before, world]);
  });

  it('Ports that the user closed after a setup by an earlier version stay closed', async () => {
    const first = await harness.open();
    const { id } = await first.operator.clusters.create(SPEC, context(), OWN_KEY);
    const { arePortsOpened, ...old } = await harness.journal(id);
    assert.equal(arePortsOpened, true);
    await writeFile(harness.fileOf(id), JSON.stringify(old));
    change((firewall) => ({ ...firewall, inbound: firewall.inbound.filter(({ ports }) => ports !== '80') }));

    await (await harness.open()).operator.clusters.resume(id, context());

    assert.ok(!harness.world.cloud.firewalls[0]?.inbound.some(({ ports }) => ports === '80'));
  });

  it('A firewall that was deleted after the setup is created again with open public ports', async () => {
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    harness.world.cloud.firewalls = [];

    await operator.clusters.resume(id, context());

    const ports = harness.world.cloud.firewalls[0]?.inbound.map((rule) => `${rule.protocol} ${rule.ports}`);
    assert.deepEqual(ports, ['tcp 22', 'tcp 80', 'tcp 443', 'tcp 2222', 'icmp 0', 'tcp 0', 'udp 0']);
  });

  it('No droplet is created that the own firewall of the user would not cover', async () => {
    const { operator } = await harness.open();
    const { cloud } = harness.world;
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    const instanceIds = cloud.droplets.map((droplet) => droplet.id);
    change((firewall) => ({ ...firewall, id: 'own', name: 'office', tags: [], instanceIds }));

    await assert.rejects(
      operator.members.add(id, context()),
      new RegExp(`open to the Internet.* office .*Add the tag.*`),
    );

    assert.deepEqual([cloud.count('createMachines'), cloud.firewalls.length], [1, 1]);
  });

  /** Replaces the rule for all TCP traffic between the nodes. */
  const narrowTcp = (...rules: Firewall['inbound']): void =>
    change((firewall) => ({
      ...firewall,
      inbound: [...firewall.inbound.filter(({ protocol, ports }) => protocol !== 'tcp' || ports !== '0'), ...rules],
    }));

  const own: readonly (readonly [rule: string, ports: string, address: string])[] = [
    ['that opens only the database', '5432', '10.132.0.0/16'],
    ['for the office', '0', '10.8.0.0/16'],
  ];
  for (const [rule, ports, address] of own) {
    it(`Repair Cluster restores the rule for traffic between the nodes, although the user has a private rule ${rule}`, async () => {
      const { operator } = await harness.open();
      const { id } = await operator.clusters.create(NO_SWAP, context(), OWN_KEY);
      narrowTcp({ protocol: 'tcp', ports, addresses: [address] });

      const { missing } = await operator.repairs.restore(id, context());

      assert.deepEqual(missing, ['the firewall rules for traffic between the nodes']);
      assert.deepEqual((await operator.repairs.restore(id, context())).missing, []);
    });
  }

  it('Repair Cluster accepts rules of the user that let all nodes reach etcd, by address or by droplet', async () => {
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(NO_SWAP, context(), OWN_KEY);
    const [first, ...others] = harness.world.cloud.droplets;
    narrowTcp(
      { protocol: 'tcp', ports: '2379-2380', addresses: [first?.privateAddress ?? ''] },
      { protocol: 'tcp', ports: '0', instanceIds: others.map((droplet) => droplet.id) },
    );

    assert.deepEqual((await operator.repairs.restore(id, context())).missing, []);
  });

  it('A new node reaches the others, although the user had allowed only the existing droplets', async () => {
    const { operator } = await harness.open();
    const { cloud } = harness.world;
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    narrowTcp({ protocol: 'tcp', ports: '0', instanceIds: cloud.droplets.map((droplet) => droplet.id) });
    const controller = new AbortController();
    cloud.onCall = (method) => {
      if (method === 'createMachines') controller.abort();
    };

    await assert.rejects(operator.members.add(id, context(controller)), { name: 'AbortError' });

    const inside = { protocol: 'tcp', ports: '0', tags: [clusterTag(id)] };
    assert.deepEqual(cloud.firewalls[0]?.inbound.at(-1), inside);
  });

  it('The error names the firewall when it blocks SSH from this computer', async () => {
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    change((firewall) => ({
      ...firewall,
      inbound: firewall.inbound.map((rule) => (rule.ports === '22' ? { ...rule, addresses: ['203.0.113.7'] } : rule)),
    }));
    for (const { name } of harness.world.cloud.droplets) harness.world.mute.add(name);

    await assert.rejects(
      operator.installation.run(id, 'stop', context()),
      /the cloud firewall allows SSH from 203\.0\.113\.7 only/,
    );
  });

  it("A firewall without the cluster's tag gets the tag again and keeps its rules", async () => {
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(SPEC, context(), OWN_KEY);
    const before = structuredClone(harness.world.cloud.firewalls);
    change((firewall) => ({ ...firewall, tags: [] }));

    await operator.clusters.resume(id, context());

    assert.deepEqual(harness.world.cloud.firewalls, before);
  });
});

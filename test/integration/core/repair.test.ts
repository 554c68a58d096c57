import assert from 'node:assert/strict';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { inspect, isDeepStrictEqual } from 'node:util';
import { clusterTag } from '../../../src/core/model/cluster/cluster';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import type { Operator } from '../../../src/core/operator';
import { SMALL, World } from '../faults/world';
import { at, listAt, MAX_WAIT_MS } from '../../../practice/test/integration/support';
import { PRACTICE_SPEC } from '../../samples';
import { SUITE_LIMIT } from '../../suiteLimit';
import { context } from './window';

describe('Repair Cluster', SUITE_LIMIT, () => {
  const world = new World();
  let operator: Operator;
  let id = '';
  before(async () => {
    ({ operator, id } = await world.openReady({ ...SMALL, installPlatform: true }));
  });
  after(() => world.dispose());

  const refresh = async (): Promise<ClusterSnapshot> => {
    await operator.refresh(id);
    const found = operator.snapshots().find((cluster) => cluster.id === id);
    assert.ok(found);
    return found;
  };
  const run = async (node: string, ...command: string[]): Promise<void> => {
    const connection = await operator.nodes.connect(id, node);
    const { exitCode, stderr } = await connection.exec(command);
    connection.dispose();
    assert.equal(exitCode, 0, stderr);
  };
  const firewall = async (): Promise<unknown> => at(await world.call('GET', '/v2/firewalls'), 'firewalls.0');

  /** Waits until a look shows it. On a busy machine a refresh may end before its look. */
  const shows = async (words: RegExp): Promise<ClusterSnapshot> => {
    for (const end = performance.now() + MAX_WAIT_MS; ;) {
      const cluster = await refresh();
      if (words.test(cluster.problem ?? '') || performance.now() > end) return cluster;
    }
  };

  /** fleet is silent for more than a minute after a lost quorum, and a test that failed may have left something missing. */
  let isNew = true;
  beforeEach(async () => {
    if (isNew) {
      isNew = false; // The first test sees the cluster as it was created.
      return;
    }
    for (const end = performance.now() + MAX_WAIT_MS; ;) {
      const found: unknown = await operator.repairs.restore(id, context()).catch((error: unknown) => error);
      if (isDeepStrictEqual(found, { missing: [], left: [] }) && (await refresh()).problem === undefined) return;
      assert.ok(performance.now() < end, inspect(found));
      await pause(100);
    }
  });

  it('Repair Cluster changes nothing on a complete cluster', async () => {
    const before = await firewall();

    assert.deepEqual(await operator.repairs.restore(id, context()), { missing: [], left: [] });

    assert.deepEqual(await firewall(), before);
  });

  it('Repair Cluster restores a deleted firewall; until then the tree names the ports open to the Internet', async () => {
    await world.call('DELETE', `/v2/firewalls/${String(at(await firewall(), 'id'))}`);
    const open = /Open to the Internet: etcd 2379.*database 5432/;
    const exposed = await shows(open);
    assert.match(exposed.problem ?? '', open);
    assert.notEqual(exposed.state, 'healthy');

    const { missing } = await operator.repairs.restore(id, context());

    assert.deepEqual(missing, ['the cloud firewall, with port 22 open to the Internet']);
    assert.equal((await shows(/^$/)).problem, undefined);
  });

  it('Repair Cluster restores the firewall rules by which the nodes reach each other; until then the tree says that they are missing', async () => {
    const sources = { tags: [clusterTag(id)] };
    const inside = ['tcp', 'udp'].map((protocol) => ({ protocol, ports: '0', sources }));
    await world.call('DELETE', `/v2/firewalls/${String(at(await firewall(), 'id'))}/rules`, { inbound_rules: inside });
    const blocked = /^The cloud firewall blocks traffic between the nodes, .* Run Repair Cluster/;
    assert.match((await shows(blocked)).problem ?? '', blocked);

    const { missing } = await operator.repairs.restore(id, context());

    assert.ok(missing.includes('the firewall rules for traffic between the nodes'), missing.join('; '));
    assert.doesNotMatch((await shows(/^(?!The cloud firewall blocks)/)).problem ?? '', blocked);
  });

  it('Repair Cluster restores the tag of droplets and firewall, and keeps the owner’s rules', async () => {
    const office = { protocol: 'tcp', ports: '9100', sources: { addresses: ['203.0.113.7'] } };
    await world.call('POST', `/v2/firewalls/${String(at(await firewall(), 'id'))}/rules`, { inbound_rules: [office] });
    const before = listAt(await firewall(), 'inbound_rules');
    await world.call('DELETE', `/v2/tags/${clusterTag(id)}`);

    await operator.repairs.restore(id, context());

    const restored = await firewall();
    assert.deepEqual([at(restored, 'tags'), listAt(restored, 'inbound_rules')], [[clusterTag(id)], before]);
    assert.equal((await shows(/^$/)).problem, undefined);
  });

  it('Repair Cluster starts units that were destroyed or stopped, swapon.service included', async () => {
    await run('small-1', 'fleetctl', 'destroy', 'deis-router@2.service');
    await run('small-1', 'fleetctl', 'stop', 'deis-controller.service');
    await run('small-1', 'fleetctl', 'destroy', 'swapon.service');
    const incomplete = /swapon\.service is missing from fleet; .*Run Repair Cluster to restore/;
    assert.match((await shows(incomplete)).problem ?? '', incomplete);

    const { missing } = await operator.repairs.restore(id, context());

    for (const what of ['deis-router@2.service, which was destroyed', 'deis-controller.service, which was stopped']) {
      assert.ok(missing.includes(what), missing.join('; '));
    }
    assert.ok(missing.includes('swapon.service in fleet'), missing.join('; '));
    assert.deepEqual(await operator.repairs.find(id, context()), { missing: [], left: [] });
  });

  it('A destroyed last router is missed and restored, also after deisctl scale, whose number stays', async () => {
    for (const routers of [2, 3]) {
      await run('small-1', '/opt/bin/deisctl', 'scale', `router=${routers}`);
      assert.deepEqual(await operator.repairs.restore(id, context()), { missing: [], left: [] });
      assert.deepEqual((await shows(/^$/)).platform?.missing, []);
      const last = `deis-router@${routers}.service`;
      await run('small-1', 'fleetctl', 'destroy', last);
      assert.deepEqual((await shows(/is missing from the platform/)).platform?.missing, [last]);

      const { missing } = await operator.repairs.restore(id, context());

      assert.deepEqual(missing, [`${last}, which was destroyed`]);
      assert.deepEqual((await shows(/^$/)).platform, { state: 'complete', missing: [], stopped: [] });
    }
  });

  it('Repair Cluster activates swap where it is off, and starts its unit', async () => {
    await operator.installation.run(id, 'stop', context()); // Linux keeps swap on whose content does not fit into memory.
    await run('small-2', 'sudo', 'swapoff', '/var/vm/swap-4096mb');
    await run('small-3', 'sudo', 'systemctl', 'stop', 'swapon.service');
    const inactive = /small-3.*Run Repair Cluster to restore/;
    assert.match((await shows(inactive)).problem ?? '', inactive);

    const { missing } = await operator.repairs.restore(id, context());

    assert.deepEqual(missing, ['swap on small-2', 'swap on small-3']);
    for (const node of ['small-2', 'small-3']) await run(node, 'grep', '-q', '^/var/vm/swap-4096mb ', '/proc/swaps');
    assert.equal((await shows(/^$/)).problem, undefined);
    await operator.installation.run(id, 'start', context());
  });

  it('Repair Cluster starts a stopped swapon.service whose swap is still active', async () => {
    await run('small-2', 'sudo', 'systemctl', 'stop', 'swapon.service');
    const stopped = /^swapon\.service is not running on small-2\. Run Repair Cluster to restore/;
    assert.match((await shows(stopped)).problem ?? '', stopped);

    const { missing } = await operator.repairs.restore(id, context());

    assert.deepEqual(missing, ['swapon.service on small-2, which was stopped there']);
    assert.equal((await shows(/^$/)).problem, undefined);
  });

  it('Repair Cluster brings back a node on which fleet was stopped; until then the tree names the node', async () => {
    await run('small-2', 'sudo', 'systemctl', 'stop', 'fleet.socket', 'fleet.service');
    const named = /small-2 is not in fleet/;
    assert.match((await shows(named)).problem ?? '', named);

    const { missing } = await operator.repairs.restore(id, context());

    assert.equal(missing[0], 'fleet on small-2');
    assert.equal((await shows(/^$/)).problem, undefined);
  });

  it('Repair Cluster does not start a platform that was stopped as a whole', async () => {
    await operator.installation.run(id, 'stop', context());

    assert.deepEqual(await operator.repairs.find(id, context()), { missing: [], left: [] });
  });

  it('Repair Cluster restores the firewall without quorum, and names what it can’t check', async () => {
    await world.call('DELETE', `/v2/firewalls/${String(at(await firewall(), 'id'))}`);
    for (const node of ['small-2', 'small-3']) {
      await operator.nodes.power(id, node, 'power_off', context(), { breakQuorum: true });
    }

    const { missing, left } = await operator.repairs.restore(id, context());

    assert.equal(missing.length, 1);
    assert.match(left.join(' '), /Can't check swap and the platform's units: etcd has no quorum/);
    assert.match(String(at(await firewall(), 'name')), /^deis-cluster-small-/);
  });
});

describe('A platform with open ports whose last router is gone', SUITE_LIMIT, () => {
  let world: World;
  let operator: Operator;
  let id = '';
  beforeEach(async () => {
    world = new World();
    ({ operator, id } = await world.openReady(PRACTICE_SPEC));
    const connection = await operator.nodes.connect(id, 'deis-1');
    await connection.exec(['fleetctl', 'destroy', 'deis-router@5.service']);
    connection.dispose();
  });
  afterEach(() => world.dispose());

  it('After Keep 4 Routers, Resume Setup neither adds a router nor blames the firewall', async () => {
    await operator.repairs.keepRouters(id, context());

    const { problem, units } = await operator.clusters.resume(id, context());

    assert.equal(problem, undefined);
    assert.ok(!units.some(({ name }) => name === 'deis-router@5.service'));
  });

  it('Repair Cluster restores the router, and does not wait for a node that is off to run it', async () => {
    await operator.nodes.power(id, 'deis-5', 'power_off', context());

    const { missing } = await operator.repairs.restore(id, context());

    assert.ok(missing.includes('deis-router@5.service, which was destroyed'), missing.join('; '));
  });
});

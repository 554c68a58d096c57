import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { isCancelled } from '../../../src/core/model/errors';
import { clusterTag } from '../../../src/core/model/cluster/cluster';
import { isRouter, routerNumber } from '../../../src/platforms/deis/model/platformUnits';
import type { ClusterSnapshot } from '../../../src/core/model/cluster/snapshot';
import { isRunning } from '../../../src/core/model/cluster/units';
import type { Operator } from '../../../src/core/operator';
import type { OperationContext } from '../../../src/core/model/cluster/requests';
import { onMessage } from '../../onMessage';
import { BARE } from '../readyCluster';
import { context } from '../core/window';
import { fails, one, SMALL, World } from '../faults/world';
import { at, listAt, MAX_WAIT_MS } from '../../../practice/test/integration/support';
import { SUITE_LIMIT } from '../../suiteLimit';

/** Each node's part in etcd, by its name. */
const members = ({ nodes }: ClusterSnapshot): string[] =>
  nodes.filter(({ vote }) => vote === 'leader' || vote === 'follower').map(({ name }) => name);

async function runOn(operator: Operator, id: string, name: string, command: readonly string[]): Promise<string> {
  const node = await operator.nodes.connect(id, name);
  const { stdout } = await node.exec(command);
  node.dispose();
  return stdout.trim();
}

const LOCK = '/deis/store/monSetupLock';
const founder = (operator: Operator, id: string): Promise<string> =>
  runOn(operator, id, 'small-3', ['etcdctl', 'get', LOCK]);

describe('a node of a cluster that serves', SUITE_LIMIT, () => {
  let world: World;
  beforeEach(() => {
    world = new World();
  });
  afterEach(() => world.dispose());

  const lose = async (name: string): Promise<void> => {
    await world.call('DELETE', `/v2/droplets/${await world.dropletId(name)}`);
  };
  /** Cancels the operation when the step begins. */
  const cancelAt = async (title: string, work: (run: OperationContext) => Promise<unknown>): Promise<void> => {
    const controller = new AbortController();
    const report = onMessage((message) => {
      if (message === title) controller.abort();
    });
    await assert.rejects(work({ signal: controller.signal, report }), isCancelled);
  };
  const rebuild = async (name: string): Promise<void> => {
    const body = { type: 'rebuild', image: BARE.image };
    await world.call('POST', `/v2/droplets/${await world.dropletId(name)}/actions`, body);
  };
  const makeAgain = async (id: string, name: string): Promise<number> => {
    await lose(name);
    const request = {
      name,
      region: SMALL.regionSlug,
      size: SMALL.sizeSlug,
      image: SMALL.image,
      tags: [clusterTag(id)],
    };
    return Number(at(await world.call('POST', '/v2/droplets', request), 'droplet.id'));
  };
  const powerOff = (operator: Operator, id: string, name: string): Promise<void> =>
    operator.nodes.power(id, name, 'power_off', context());

  it('Replace Node works for a node that is gone, rebuilt or off, and two others may fail afterwards', async () => {
    const { operator, id } = await world.openReady(BARE);

    await lose('deis-3');
    await operator.members.replace(id, 'deis-3', context());
    await rebuild('deis-1');
    await operator.members.replace(id, 'deis-1', context());
    await powerOff(operator, id, 'deis-3');
    const { cluster } = await operator.members.replace(id, 'deis-3', context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
    assert.deepEqual(await world.holdings(), one(BARE));
    await operator.nodes.power(id, 'deis-3', 'reboot', context()); // Its user data is applied again: it must stay a member.
    await Promise.all(['deis-4', 'deis-5'].map((name) => powerOff(operator, id, name)));
    await operator.installation.run(id, 'configure', context()); // Writes to etcd.
    await operator.clusters.destroy(id, context());
  });

  it("Replace Node deletes a droplet that was made by hand under the node's name, also after Resume Setup", async () => {
    const { operator, id } = await world.openReady(SMALL);
    const made = await makeAgain(id, 'small-2');
    await fails(operator.clusters.resume(id, context()), 'notFound', /small-2.* Run Replace Node/);
    assert.deepEqual((await operator.members.forecast(id, 'replace', 'small-2')).namesakeIds, [made]);

    const { cluster } = await operator.members.replace(id, 'small-2', context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
    assert.equal(cluster.quorum?.members, 3);
    assert.deepEqual(await world.holdings(), one(SMALL));
    assert.notEqual(await world.dropletId('small-2'), made);
  });

  it('Replace Node removes the old member also if an earlier version has recorded the droplet that was made by hand', async () => {
    const { operator, id } = await world.openReady(SMALL);
    const dropletId = await makeAgain(id, 'small-2');
    const file = path.join(world.computer.folder, 'clusters', `${id}.json`);
    const journal = JSON.parse(await readFile(file, 'utf8')) as { nodes: object[] };
    journal.nodes[1] = { name: 'small-2', dropletId, privateAddress: '10.132.0.200', hostKeys: [] };
    await writeFile(file, JSON.stringify(journal));
    assert.equal((await operator.members.forecast(id, 'replace', 'small-2')).refusal, undefined);

    const { cluster } = await operator.members.replace(id, 'small-2', context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
    assert.equal(cluster.quorum?.members, 3);
    assert.deepEqual(await world.holdings(), one(SMALL));
  });

  it('With the platform on three nodes, Replace Node works for a node that serves, and for one that also refuses SSH', async () => {
    const spec = { ...SMALL, installPlatform: true };
    const { operator, id } = await world.openReady(spec);

    // Each time it is the node that a new monitor of Ceph takes for the founder.
    await operator.members.replace(id, await founder(operator, id), context());
    const second = await founder(operator, id);
    await world.fault({ kind: 'ssh-refuses', dropletId: await world.dropletId(second) });
    const { cluster } = await operator.members.replace(id, second, context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
    assert.deepEqual(await world.holdings(), one(spec));
    const node = await operator.nodes.connect(id, 'small-3');
    const { stdout } = await node.exec(['docker', 'exec', 'deis-store-monitor', 'ceph', 'status']);
    node.dispose();
    assert.match(stdout, /3 osds: 3 up, 3 in/);
    assert.match(stdout, /3 mons at/);
  });

  it('If another node is deleted before a serving node has left etcd, the serving one stays, and both can be replaced', async () => {
    const spec = { ...SMALL, installPlatform: true };
    const { operator, id } = await world.openReady(spec);
    await cancelAt('Remove small-1 from etcd', (run) => operator.members.replace(id, 'small-1', run)); // fleet has stopped there.
    await lose('small-3');

    await fails(
      operator.clusters.resume(id, context()),
      'notFound',
      /^Deleted or rebuilt: small-3\..*Run Replace Node on small-3 first\.$/,
    );
    const { cluster } = await operator.members.replace(id, 'small-3', context());
    assert.equal(cluster.state, 'healthy', cluster.summary);
    const again = await operator.members.replace(id, 'small-1', context());

    assert.equal(again.cluster.state, 'healthy', again.cluster.summary);
    assert.deepEqual(await world.holdings(), one(spec));
  });

  it('On four nodes with the platform, a serving node can be removed while another one is deleted, unless that would stop Ceph', async () => {
    const { operator, id } = await world.openReady({ ...SMALL, installPlatform: true });
    await operator.members.add(id, context());
    await lose('small-4');
    await operator.members.remove(id, 'small-1', context());
    await operator.members.replace(id, 'small-4', context());
    await operator.members.add(id, context());

    await cancelAt('Remove small-2 from etcd', (run) => operator.members.remove(id, 'small-2', run));
    await lose('small-4');
    await fails(operator.clusters.resume(id, context()), 'notFound', /Run Replace Node on small-4 first/);
    const { cluster } = await operator.members.remove(id, 'small-4', context());

    assert.deepEqual(members(cluster).sort(), ['small-1', 'small-2', 'small-3']);
    assert.equal(cluster.state, 'healthy', cluster.summary);
  });

  it('On four nodes with the platform, Remove Node that was cancelled after the node left etcd ends while another one is deleted', async () => {
    const { operator, id } = await world.openReady({ ...SMALL, installPlatform: true });
    await operator.members.add(id, context());
    await cancelAt('Remove small-1 from Ceph', (run) => operator.members.remove(id, 'small-1', run));
    await lose('small-4');

    await operator.clusters.resume(id, context());
    const { cluster } = await operator.members.replace(id, 'small-4', context());

    assert.deepEqual(members(cluster), ['small-2', 'small-3', 'small-4']);
    assert.equal(cluster.state, 'healthy', cluster.summary);
  });

  it('After Recover Quorum, a serving node with the only copy of some data is not replaced before the deleted ones', async () => {
    const { operator, id } = await world.openReady({ ...SMALL, installPlatform: true });
    await operator.members.add(id, context());
    const title = 'Move the units and data of small-1 to other nodes';
    await cancelAt(title, (run) => operator.members.replace(id, 'small-1', run));
    await Promise.all(['small-2', 'small-3'].map(lose));
    await operator.recovery.recover(id, context());

    await fails(operator.clusters.resume(id, context()), 'notFound', /Run Replace Node on small-2, small-3 first/);
    await operator.members.replace(id, 'small-2', context());
    await operator.members.replace(id, 'small-3', context());
    const { cluster } = await operator.members.replace(id, 'small-1', context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
  });

  it('If another node is deleted and the serving one also refuses SSH, the error leads to Recover Quorum', async () => {
    const { operator, id } = await world.openReady(SMALL);
    await cancelAt('Remove small-1 from etcd', (run) => operator.members.replace(id, 'small-1', run));
    await world.fault({ kind: 'ssh-refuses', dropletId: await world.dropletId('small-1') });
    await lose('small-3');

    await fails(
      operator.clusters.resume(id, context()),
      'quorumLost',
      /small-1 does not answer\..*run Recover Quorum\.$/,
    );
    await operator.nodes.power(id, 'small-1', 'power_off', context(), { breakQuorum: true });
    await operator.recovery.recover(id, context(), { force: true });
    await operator.clusters.resume(id, context());
    const { cluster } = await operator.members.replace(id, 'small-3', context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
    assert.deepEqual(await world.holdings(), one(SMALL));
  });

  it('If another node is deleted right after a serving node has left etcd, Recover Quorum and Resume Setup bring the cluster back', async () => {
    const spec = { ...SMALL, installPlatform: true };
    const { operator, id } = await world.openReady(spec);
    await cancelAt('Remove small-1 from Ceph', (run) => operator.members.replace(id, 'small-1', run));
    await lose('small-3');

    await fails(operator.clusters.resume(id, context()), 'quorumLost', /Run Recover Quorum/);
    await operator.recovery.recover(id, context());
    await operator.clusters.resume(id, context());
    const { cluster } = await operator.members.replace(id, 'small-3', context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
    assert.deepEqual(await world.holdings(), one(spec));
  });

  it("Replace Node uses the cluster's private network, also if another one has become the region's default", async () => {
    const { operator, id } = await world.openReady(SMALL);
    const made = await world.call('POST', '/v2/vpcs', { name: 'another', region: SMALL.regionSlug });
    await world.call('PATCH', `/v2/vpcs/${String(at(made, 'vpc.id'))}`, { default: true });
    await lose('small-2');

    const { cluster } = await operator.members.replace(id, 'small-2', context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
  });

  it('If each node has a router, a node that is added gets one too, also after Remove Node', async () => {
    const { operator, id } = await world.openReady({ ...SMALL, installPlatform: true });
    const routersOf = ({ units }: ClusterSnapshot): unknown[] =>
      units.filter(({ name }) => name.startsWith('deis-router@')).map(({ node }) => node);
    const all = ['small-1', 'small-2', 'small-3', 'small-4'];

    const { cluster } = await operator.members.add(id, context());
    await operator.members.remove(id, 'small-2', context());
    // Earlier versions left the name of a removed founder in the key.
    await runOn(operator, id, 'small-3', ['etcdctl', 'set', LOCK, 'small-2']);
    const again = await operator.members.add(id, context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
    assert.deepEqual(routersOf(cluster).sort(), all);
    assert.deepEqual(routersOf(again.cluster).sort(), all);
    const status = await runOn(operator, id, 'small-3', ['docker', 'exec', 'deis-store-monitor', 'ceph', 'status']);
    assert.match(status, /4 mons at/);
  });

  it('Remove Node ends when the router of the node runs on another one, so that the DNS records name all nodes', async () => {
    const { operator, id } = await world.openReady({ ...SMALL, installPlatform: true });
    const [dnsZone = ''] = await operator.dns.listZones('practice');
    await operator.platformConfig.change(id, { domain: `paas.${dnsZone}`, dnsZone }, context());
    await operator.members.add(id, context());
    await cancelAt('Remove surplus routers', (run) => operator.members.remove(id, 'small-1', run));
    await operator.speeds.change('practice', 5); // At a high speed, the router moves between two calls.

    const { cluster } = await operator.members.remove(id, 'small-1', context());

    const routers = cluster.units.filter((unit) => isRouter(unit.name) && isRunning(unit));
    assert.deepEqual(routers.map(({ name }) => routerNumber(name)).sort(), [1, 2, 3], cluster.summary);
    const records = listAt(await world.call('GET', `/v2/domains/${dnsZone}/records?type=A`), 'domain_records');
    assert.deepEqual(
      new Set(
        records.filter((record) => String(at(record, 'name')).endsWith('paas')).map((record) => at(record, 'data')),
      ),
      new Set(cluster.nodes.map(({ publicAddress }) => publicAddress)),
    );
  });

  it('After all nodes were off, they can be powered on one after the other', async () => {
    const { operator, id } = await world.openReady(SMALL);
    const names = ['small-1', 'small-2', 'small-3'];
    for (const name of names) await operator.nodes.power(id, name, 'power_off', context(), { breakQuorum: true });

    for (const name of names) await operator.nodes.power(id, name, 'power_on', context());

    // The first node is back in fleet some time after the quorum.
    const read = (): ClusterSnapshot | undefined => operator.snapshots().find((each) => each.id === id);
    const end = performance.now() + MAX_WAIT_MS;
    while (read()?.state !== 'healthy' && performance.now() < end) await operator.refresh(id);
    assert.equal(read()?.state, 'healthy', read()?.summary);
  });

  it('Replace Node creates one node, however often it is interrupted', async () => {
    const { operator, id } = await world.openReady(SMALL);
    await lose('small-2');

    const begun = new Set<string>();
    for (let isDone = false, tries = 0; !isDone; tries++) {
      const controller = new AbortController();
      const report = onMessage((message) => {
        const [title = ''] = message.split(':');
        if (!begun.has(title)) controller.abort();
        begun.add(title);
      });
      const run = { signal: controller.signal, report };
      const work = tries % 2 === 0 ? operator.members.replace(id, 'small-2', run) : operator.clusters.resume(id, run);
      isDone = await work.then(
        () => true,
        (error: unknown) => {
          assert.ok(isCancelled(error), String(error));
          return false;
        },
      );
    }

    await operator.refresh(id);
    const cluster = operator.snapshots().find((each) => each.id === id);
    assert.deepEqual(cluster === undefined ? [] : members(cluster), ['small-1', 'small-2', 'small-3']);
    assert.equal(cluster?.state, 'healthy', cluster?.summary);
    assert.deepEqual(await world.holdings(), one(SMALL));
    await operator.clusters.destroy(id, context());
  });

  it('If another node is deleted before a new one has joined etcd, Remove Node on the new one and then Replace Node make the cluster healthy', async () => {
    const { operator, id } = await world.openReady(SMALL);
    await cancelAt('Add small-4 to etcd', (run) => operator.members.add(id, run));
    await lose('small-2');

    await fails(
      operator.clusters.resume(id, context()),
      'quorumLost',
      /run Remove Node on small-4 instead, then Replace Node/,
    );
    await operator.members.remove(id, 'small-4', context());
    const { cluster } = await operator.members.replace(id, 'small-2', context());

    assert.equal(cluster.state, 'healthy', cluster.summary);
    assert.deepEqual(await world.holdings(), one(SMALL));
  });

  it('If the droplet of an interrupted Add Node is deleted, Resume Setup leaves no vote of it', async () => {
    const { operator, id } = await world.openReady({ ...SMALL, installPlatform: false, openPorts: false });
    await cancelAt('Update the records', (run) => operator.members.add(id, run));
    await lose('small-4');

    const { state, summary, quorum } = await operator.clusters.resume(id, context());

    assert.deepEqual([state, quorum?.members, quorum?.up], ['healthy', 4, 4], summary);
  });

  it('Add Node and Remove Node keep at least three nodes, and refuse what would stop etcd', async () => {
    const { operator, id } = await world.openReady(SMALL);

    await fails(operator.members.remove(id, 'small-1', context()), 'invalidInput', /Deis needs 3/);
    await powerOff(operator, id, 'small-2');
    await fails(operator.members.add(id, context()), 'quorumLost', /only 2 of 3 members are up.*Nothing was changed/);
    assert.deepEqual(await world.holdings(), one(SMALL));
    await operator.nodes.power(id, 'small-2', 'power_on', context());
    assert.equal((await operator.members.add(id, context())).node, 'small-4');
    await powerOff(operator, id, 'small-2');
    const { cluster } = await operator.members.remove(id, 'small-2', context());

    assert.deepEqual(members(cluster), ['small-1', 'small-3', 'small-4']);
    assert.equal(cluster.state, 'healthy', cluster.summary);
    assert.deepEqual((await world.holdings()).droplets, ['small-1', 'small-3', 'small-4']);
    await operator.clusters.resume(id, context());
    assert.deepEqual((await world.holdings()).droplets, ['small-1', 'small-3', 'small-4']);
    await operator.clusters.destroy(id, context());
  });
});

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterError } from '../../../../../src/core/model/errors';
import { SPEC } from '../../../../samples';
import { Bench } from '../../../../unit/core/watch/bench';

const bench = new Bench();

describe('The droplets of a cluster', () => {
  bench.renewForEachTest();

  it('droplets with the tag that are not in the journal are reported', async () => {
    const nodes = bench.world.cluster().nodes.slice(0, 4);
    await bench.watch({ nodes });

    assert.match(bench.node('deis-5').problem ?? '', /^Unexpected droplet/);
    assert.match(bench.cluster.problem ?? '', /^Unexpected droplets with the cluster's tag: deis-5/);
    assert.equal(bench.cluster.cost.monthly, 25, 'it costs all the same');
    assert.equal(bench.world.count('connect deis-5'), 0);

    bench.world.setStatus('deis-1', 'off');
    bench.observer.track(bench.world.cluster({ nodes, spec: { ...SPEC, installPlatform: false } }));
    await bench.nextLook();
    assert.match(bench.node('deis-5').problem ?? '', /^Unexpected droplet.* It is billed/);
    assert.equal(bench.node('deis-1').problem, 'Powered off, but still billed.');
  });

  it('a node that another computer has added is not to be deleted: the records are brought up to date', async () => {
    const nodes = bench.world.cluster().nodes.slice(0, 4);
    await bench.watch({ nodes, spec: { ...SPEC, instances: 4 } });

    assert.match(bench.node('deis-5').problem ?? '', /records on this computer are outdated.*Import Access here/);
    assert.doesNotMatch(bench.node('deis-5').problem ?? '', /Delete/);
  });

  it('droplets that are being created are not reported as unexpected', async () => {
    await bench.watch({
      nodes: [],
      activity: 'creating',
      steps: [{ id: 'droplets', title: 'Create the droplets', state: 'running' }],
    });
    assert.equal(bench.cluster.nodes.length, 5);
    assert.equal(bench.cluster.problem, undefined);
    assert.equal(bench.cluster.summary, 'Step 1 of 1: Create the droplets');
  });

  it('a rebuilt droplet can be replaced as soon as it answers with its new host key', async () => {
    await bench.watch();
    bench.world.powerOff('deis-3');
    await bench.nextLook();
    assert.equal(bench.node('deis-3').state, 'off');
    bench.world.setStatus('deis-3', 'active');
    await bench.nextLook();
    assert.equal(bench.node('deis-3').state, 'booting');

    bench.world.node('deis-3').ssh = 'otherKey';
    await bench.nextLook();
    assert.equal(bench.node('deis-3').state, 'unreachable');
    assert.match(bench.node('deis-3').problem ?? '', /host key of deis-3 has changed/);

    bench.observer.track(bench.world.cluster({ isBusy: true }));
    assert.equal(bench.node('deis-3').state, 'booting', 'a command is replacing it');
  });

  it('a deleted droplet is read once by id and costs nothing afterwards', async () => {
    bench.world.droplets = bench.world.droplets.map((droplet) => ({
      ...droplet,
      priceHourly: 7.44,
      priceMonthly: 5000,
    }));
    await bench.watch();
    await bench.world.time.advance(10 * 60_000);
    bench.world.droplets = bench.world.droplets.filter(({ name }) => name !== 'deis-2');
    await bench.nextLook();
    const costThen = bench.cluster.cost.sinceCreation;
    await bench.world.time.advance(10 * 60_000);

    assert.equal(bench.node('deis-2').state, 'gone');
    assert.match(bench.cluster.problem ?? '', /Deleted droplets: deis-2/);
    assert.equal(bench.world.count('getMachine 2'), 1);
    const rise = bench.cluster.cost.sinceCreation - costThen;
    assert.ok(rise > 4.7 && rise < 5.2, `four droplets for ten minutes, not ${rise}`);
    assert.equal(bench.cluster.cost.monthly, 20_000);
  });

  it('droplets that have lost their tag are still found', async () => {
    await bench.watch();
    bench.world.untagged = bench.world.droplets
      .filter(({ name }) => name === 'deis-2')
      .map((droplet) => ({ ...droplet, tags: [] }));
    bench.world.droplets = bench.world.droplets.filter(({ name }) => name !== 'deis-2');
    await bench.nextLook();
    assert.equal(bench.node('deis-2').state, 'ready');
    assert.match(bench.node('deis-2').problem ?? '', /lost the cluster's tag/);
  });

  it('a droplet that is missing in a list but has its tag is not reported', async () => {
    await bench.watch();
    const [hidden] = bench.world.droplets.filter(({ name }) => name === 'deis-2');
    assert.ok(hidden);
    bench.world.untagged = [{ ...hidden, tags: [`deis-cluster:${bench.cluster.id}`] }];
    bench.world.droplets = bench.world.droplets.filter(({ name }) => name !== 'deis-2');
    await bench.nextLook();
    assert.deepEqual([bench.node('deis-2').state, bench.node('deis-2').problem], ['ready', undefined]);
  });

  it('droplets do not count as deleted if the token is for another account', async () => {
    await bench.watch({ owner: { accountUuid: 'a' } });
    bench.world.droplets = [];
    bench.world.account = { ...bench.world.account, uuid: 'b', email: 'other@example.com' };
    await bench.nextLook();

    assert.equal(bench.node('deis-1').state, 'ready', 'SSH still answers');
    assert.match(bench.cluster.problem ?? '', /belongs to another account.*other@example\.com/);
    assert.equal(bench.world.count('getMachine'), 0);
    assert.equal(bench.cluster.cost.monthly, 25);
  });

  it('droplets keep their last state while the provider does not answer', async () => {
    await bench.watch();
    bench.world.cloudFailure = new ClusterError('DigitalOcean rejects the token.', {
      code: 'tokenRejected',
      remedy: 'setToken',
    });
    bench.world.node('deis-2').ssh = 'refused';
    await bench.nextLook();

    assert.equal(bench.cluster.problem, 'DigitalOcean rejects the token.');
    assert.equal(bench.node('deis-1').state, 'ready');
    assert.equal(bench.node('deis-2').state, 'unreachable');

    bench.world.cloudFailure = undefined;
    await bench.nextLook();
    assert.equal(bench.cluster.problem, undefined);
  });

  it('a node that is powered on while the provider does not answer is found', async () => {
    for (const name of ['deis-1', 'deis-2', 'deis-3']) bench.world.powerOff(name);
    await bench.watch();
    await bench.nextLook();
    assert.match(bench.cluster.summary, /^2 of 5 etcd members are up; 3 are needed/);

    bench.world.cloudFailure = new ClusterError('DigitalOcean rejects the token.', { code: 'tokenRejected' });
    await bench.nextLook();
    assert.equal(bench.node('deis-1').state, 'off');
    bench.world.nodes.forEach((node) => (node.ssh = 'open'));
    await bench.nextLook();

    assert.equal(bench.node('deis-1').state, 'ready');
    assert.match(bench.cluster.summary, /^5 of 5 etcd members are up/);
  });

  it('a slow provider does not delay the state of the nodes', async () => {
    bench.world.isCloudMute = true;
    await bench.watch();
    await bench.world.time.advance(2_000);
    assert.equal(bench.node('deis-1').state, 'ready');
    assert.equal(bench.cluster.units.length, 6);
  });

  it('the remaining droplets are counted during a destroy, and no node is contacted', async () => {
    await bench.watch({ activity: 'destroying' });
    assert.equal(bench.world.count('connect'), 0);
    bench.world.droplets = bench.world.droplets.slice(3);
    await bench.nextLook();
    assert.equal(bench.cluster.summary, 'Destroying: 2 of 5 droplets left');
    assert.equal(bench.cluster.problem, undefined);
  });
});

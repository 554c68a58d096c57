import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { applyServices } from '../../../../src/agent/apps/containers/services';
import { readApp, removeAppRecord, updateApp } from '../../../../src/agent/cluster/appRecord';
import { claimDomain } from '../../../../src/agent/cluster/domainRecord';
import { updateTurn } from '../../../../src/agent/cluster/turnRecord';
import { Reconciler } from '../../../../src/agent/daemon/reconcile';
import { LABEL } from '../../../../src/agent/docker/containers';
import { repeat, SECOND } from '../../../../src/agent/system/timing';
import { BUILD, FakeCluster } from '../../../unit/agent/fakes/fakeCluster';

/** Three nodes run the loop, and the leader has started one web process of `shop` on each. */
async function withShop(test: TestContext) {
  const cluster = new FakeCluster(test);
  const edit = (fields: object) => cluster.run(() => updateApp('shop', (app) => ({ ...app, ...fields })));
  await cluster.release('shop');
  const app = await edit({ scale: { web: 3 } });
  await cluster.start((agent) => {
    const reconciler = new Reconciler(agent);
    repeat('reconcile', 3 * SECOND, () => reconciler.run());
  });
  await cluster.pass(1);
  const { swarm } = cluster;
  return {
    cluster,
    swarm,
    edit,
    places: () => swarm.tasks.map(({ NodeID }) => NodeID).sort(),
    versions: () => swarm.tasks.map(({ Spec }) => Spec.ContainerSpec.Labels[LABEL.version]).join(),
    /** Does what a deploy on the last node does before it writes the record. */
    startDeploy: () =>
      cluster.on(cluster.nodes[2], async ({ changes }) => {
        changes.add('next');
        await updateApp('shop', (record) => ({ ...record, change: { id: 'next', node: 'node-3', job: 'deploy' } }));
        const next = { ...app, releases: [{ id: 'next', version: 2, summary: '', createdAt: 0 }] };
        await applyServices(next, { config: {}, build: BUILD });
      }),
  };
}

const SPREAD = ['node-1', 'node-2', 'node-3'];

describe("The leader's loop for apps", () => {
  it('runs on the leader only, creates a missing service, and then writes nothing', async (test) => {
    const { cluster, places } = await withShop(test);
    await cluster.pass(30);
    assert.deepEqual(places(), SPREAD);
    assert.deepEqual(
      cluster.writes.filter((line) => !line.includes('/configs')),
      ['POST /services/create', 'POST /swarm/update'],
    );
  });

  it('rests while nothing happens, and wakes when a node reports news, falls silent, or a record changes', async (test) => {
    const { cluster, edit } = await withShop(test);
    const [, , node] = cluster.nodes;
    let rounds = 0;
    cluster.intercept(/^GET \/services$/, (send) => ++rounds && send());
    const roundsAfter = async (event: () => unknown): Promise<number> => {
      await cluster.pass(65);
      await event();
      await cluster.pass(6);
      rounds = 0;
      await cluster.pass(15);
      return rounds;
    };
    assert.equal(await roundsAfter(() => undefined), 1);
    assert.equal(await roundsAfter(() => (node.report = { isFull: false })), 5);
    assert.equal(await roundsAfter(() => edit({ configNames: ['A'] })), 5);
    assert.equal(await roundsAfter(() => (node.isStalled = true)), 5);
    assert.equal(await roundsAfter(() => undefined), 5);
  });

  it("removes the services and domains of a destroyed app, but not the owner's own service", async (test) => {
    const { cluster, swarm } = await withShop(test);
    swarm.services.add({ ...swarm.services.find('shop_web').Spec, Name: 'own', Labels: {} });
    await cluster.release('blog');
    await cluster.run(() => Promise.all(['shop', 'blog'].map((app) => claimDomain(`${app}.example`, app))));
    await cluster.run(() => removeAppRecord('shop'));
    await cluster.pass(6);
    assert.deepEqual(swarm.services.names, ['blog_web', 'own']);
    assert.deepEqual(
      cluster.nodes[0].agent.view.known.state.domains.map(({ app }) => app),
      ['blog'],
    );
  });

  it('keeps the service of an app whose record is unreadable', async (test) => {
    const { cluster, places } = await withShop(test);
    cluster.makeUnreadable('deis.app.shop');
    await cluster.pass(15);
    assert.deepEqual(places(), SPREAD);
  });

  it('leaves a deploy alone while its node lives, and undoes it when that node dies', async (test) => {
    const { cluster, versions, startDeploy } = await withShop(test);
    await startDeploy();
    await cluster.pass(30);
    assert.equal(versions(), '2,2,2');
    cluster.nodes[2].isOn = false;
    await cluster.pass(25);
    assert.equal(versions(), '1,1,1');
    assert.equal((await cluster.run(() => readApp('shop'))).change, undefined);
    const kept = cluster.nodes.flatMap(({ keptLines }) => keptLines).join('\n');
    assert.match(kept, /^shop deploy v2: \[deis\] The deploy was interrupted.* returns to v1\.$/);
  });

  it('waits a minute before it undoes the deploy of a silent agent whose node Swarm still reaches', async (test) => {
    const { cluster, versions, startDeploy } = await withShop(test);
    await startDeploy();
    cluster.nodes[2].isStalled = true;
    await cluster.pass(55);
    assert.equal(versions(), '2,2,2');
    await cluster.pass(25);
    assert.equal(versions(), '1,1,1');
  });

  for (const [moment, line] of Object.entries({
    'lists the services': /^GET \/services/,
    'prepares a write': /^GET \/configs\/deis\.release/,
  }))
    it(`does not overwrite a deploy that begins while it ${moment}`, async (test) => {
      const { cluster, edit, versions, startDeploy } = await withShop(test);
      await edit({ scale: { web: 1 } });
      cluster.interceptOnce(line, (send) => startDeploy().then(send));
      await cluster.pass(6);
      assert.equal(versions(), '2,2,2');
    });

  it('starts the other apps if the release of one is missing', async (test) => {
    const { cluster, swarm } = await withShop(test);
    const { releases } = await cluster.release('blog');
    swarm.configs.rows = swarm.configs.rows.filter(({ Spec }) => Spec.Name !== `deis.release.${releases[0]?.id}`);
    await cluster.release('wiki');
    await cluster.pass(3);
    assert.deepEqual(swarm.services.names, ['shop_web', 'wiki_web']);
  });

  it('spreads gathered processes once every node has the images, and never runs too few', async (test) => {
    const { cluster, swarm, places } = await withShop(test);
    cluster.nodes[2].report = { missingImages: 1 };
    for (const task of swarm.tasks) task.NodeID = 'node-1';
    await cluster.pass(20);
    assert.deepEqual(places(), ['node-1', 'node-1', 'node-1']);
    cluster.nodes[2].report = {};
    await cluster.until(() => swarm.tasks.length < 3 || places().join() === SPREAD.join());
    assert.deepEqual(places(), SPREAD);
  });

  it('does not spread processes that have data on their disks', async (test) => {
    const { cluster, swarm, places } = await withShop(test);
    const findings = [{ kind: 'sqlite', subject: '/app/shop.db', text: '' }];
    const checks = { version: 1, findings, isPageSettled: true, dismissed: [] };
    await cluster.run(() => updateApp('shop', (app) => ({ ...app, checks })));
    for (const task of swarm.tasks) task.NodeID = 'node-1';
    await cluster.pass(60);
    assert.deepEqual(places(), ['node-1', 'node-1', 'node-1']);
  });

  it('replaces a task that its node has accepted and then forgotten', async (test) => {
    const { cluster, swarm } = await withShop(test);
    (swarm.tasks[0] ?? assert.fail()).Status.State = 'accepted';
    await cluster.pass(60);
    assert.deepEqual(
      swarm.tasks.map(({ Status }) => Status.State),
      ['running', 'running', 'running'],
    );
  });

  it('drains a node only when its web process has a running twin elsewhere', async (test) => {
    const { cluster, swarm } = await withShop(test);
    const availability = () => swarm.nodes.find('node-3').Spec['Availability'];
    swarm.onTask = ({ Status }) => (Status.State = 'starting');
    await cluster.run(() => updateTurn((turn) => ({ ...turn, address: 'node-3', purposes: ['reboot'], drains: true })));
    await cluster.pass(15);
    assert.deepEqual([availability(), swarm.tasks.length], ['pause', 4]);
    for (const { Status } of swarm.tasks) Status.State = 'running';
    await cluster.pass(4);
    assert.equal(availability(), 'drain');
  });
});

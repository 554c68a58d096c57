import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { DrillRecords } from '../../../../../src/core/drill/recordDrill';
import type { Operator } from '../../../../../src/core/operator';
import { SPEC } from '../../../../samples';
import { context, Harness } from '../../../../unit/fakes/harness';

describe('A fault drill whose window was killed', () => {
  let harness: Harness;
  let operator: Operator;
  let records: DrillRecords;
  let id: string;
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false }));
    records = new DrillRecords(harness.folder);
  });
  afterEach(() => harness.dispose());

  const nodesOn = (): boolean[] => harness.world.cloud.droplets.map(({ isOn }) => isOn);

  /** Resolves when a new window has removed the record. */
  async function openNextWindow(): Promise<Operator> {
    const next = (await harness.open()).operator;
    const watching = next.watch();
    while ((await records.clusterIds()).length > 0) await new Promise((resolve) => setImmediate(resolve));
    watching.dispose();
    return next;
  }

  it('A fault drill whose window was killed has its nodes powered on by the next window', async () => {
    await operator.nodes.power(id, 'deis-2', 'power_off', context());
    await operator.nodes.power(id, 'deis-4', 'power_off', context());
    await records.write(id, { nodes: ['deis-2', 'deis-4'], requestedAt: harness.world.cloud.clock.now() });

    const next = await openNextWindow();

    assert.deepEqual(nodesOn(), Array(5).fill(true));
    const notice = `A fault drill on ${SPEC.prefix} was interrupted. deis-2 and deis-4 are powered on again.`;
    assert.deepEqual([next.drills.takeNotices(), next.drills.takeNotices()], [[notice], []]);
  });

  it('A fault drill whose window was killed has a node powered on whose power-off took effect only after the next window had opened', async () => {
    await records.write(id, { nodes: ['deis-2'], requestedAt: harness.world.cloud.clock.now() });
    const droplet = harness.world.cloud.droplets.find(({ name }) => name === 'deis-2');
    assert.ok(droplet !== undefined);
    setImmediate(() => (droplet.isOn = false));

    await openNextWindow();

    assert.deepEqual(nodesOn(), Array(5).fill(true));
  });

  it('A fault drill whose window was killed has a node powered on that goes off long after the first request, because retries took minutes', async () => {
    const { cloud } = harness.world;
    await records.write(id, { nodes: ['deis-2'], requestedAt: cloud.clock.now() - 5 * 60_000 });
    const droplet = cloud.droplets.find(({ name }) => name === 'deis-2');
    assert.ok(droplet !== undefined);
    let looks = 0;
    cloud.onCall = (method) => {
      if (method === 'getMachine' && ++looks === 3) droplet.isOn = false;
    };

    await openNextWindow();

    assert.ok(looks >= 3, 'the power-off has taken effect');
    assert.deepEqual(nodesOn(), Array(5).fill(true));
  });

  it('A fault drill whose window was killed is over although one of its droplets was deleted, and Replace Node is recommended', async () => {
    const { cloud } = harness.world;
    await operator.nodes.power(id, 'deis-2', 'power_off', context());
    cloud.droplets = cloud.droplets.filter(({ name }) => name !== 'deis-4');
    await records.write(id, { nodes: ['deis-2', 'deis-4'], requestedAt: cloud.clock.now() });

    const next = await openNextWindow();

    const state = 'deis-2 is powered on again. The droplet of deis-4 no longer exists. Run Replace Node.';
    assert.deepEqual(next.drills.takeNotices(), [`A fault drill on ${SPEC.prefix} was interrupted. ${state}`]);
  });

  it('A node that a fault drill could not power on is not tried again at once, and its other node stays off when the owner powers it off', async () => {
    const { cloud } = harness.world;
    await operator.nodes.power(id, 'deis-4', 'power_off', context());
    await records.write(id, { nodes: ['deis-2', 'deis-4'], requestedAt: cloud.clock.now() });
    cloud.fail('actOnMachine', 'cloudRefused', { times: 2 });
    const next = (await harness.open()).operator;
    while ((await records.read(id))?.nodes.length !== 1) await new Promise((resolve) => setImmediate(resolve));
    await lookAgain(next);

    await next.nodes.power(id, 'deis-2', 'power_off', context());
    await lookAgain(next);

    assert.deepEqual((await records.read(id))?.nodes, ['deis-4']);
    assert.equal(nodesOn().filter((isOn) => !isOn).length, 2);
  });

  /** Resolves when the window has looked at all records again. A look that had begun before may have missed the first new record. */
  async function lookAgain(window: Operator): Promise<void> {
    for (const unknown of ['deis-zzzzy', 'deis-zzzzz']) {
      await records.write(unknown, { nodes: [], requestedAt: 0 });
      while ((await records.clusterIds()).includes(unknown)) {
        window.watch().dispose();
        await new Promise((resolve) => setImmediate(resolve));
      }
    }
  }

  it("A fault drill whose window was killed has Ceph's flag noout unset by the next window", async () => {
    const { cluster, cloud } = harness.world;
    cluster.units.set('deis-store-monitor.service', { desiredState: 'launched', options: [] });
    cluster.etcdKeys.set('/deis/store/monSetupComplete', 'true');
    await records.write(id, { nodes: [], requestedAt: cloud.clock.now(), hasNoout: true });

    const next = await openNextWindow();

    const commands = cluster.running().flatMap((node) => node.commands);
    assert.ok(commands.includes('docker exec deis-store-monitor ceph osd unset noout'), commands.join('\n'));
    assert.deepEqual(next.drills.takeNotices(), [], 'no node was off');
  });

  it('A fault drill whose window was killed is forgotten when its cluster no longer exists', async () => {
    await records.write('deis-zzzzz', { nodes: ['deis-2'], requestedAt: 0 });
    await openNextWindow();
    assert.deepEqual(await records.clusterIds(), []);
  });
});

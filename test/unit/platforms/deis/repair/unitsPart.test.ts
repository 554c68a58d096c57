import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { isStateful, platformUnits } from '../../../../../src/platforms/deis/model/platformUnits';
import type { Operator } from '../../../../../src/core/operator';
import { SPEC } from '../../../../samples';
import { context, Harness, OWN_KEY } from '../../../fakes/harness';

describe('Repair Cluster while fleet does not answer', () => {
  it('Repair Cluster restores the firewall, and says what it can’t check', async () => {
    const harness = await Harness.create();
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(
      { ...SPEC, installPlatform: false, openPorts: false },
      context(),
      OWN_KEY,
    );
    const { cloud, cluster } = harness.world;
    cloud.firewalls = [];
    cluster.silentUntil = Infinity;

    const { missing, left } = await operator.repairs.restore(id, context());

    assert.deepEqual([missing.length, cloud.firewalls.length], [1, 1]);
    assert.match(left.join(), /^Can't check swap and the platform's units: fleet does not answer\./);
    await harness.dispose();
  });
});

describe('Repair Cluster on a platform that its owner installed with "deisctl install stateless-platform"', () => {
  let harness: Harness;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    ({ harness, operator, id } = await Harness.withCluster({ ...SPEC, installPlatform: false, openPorts: false }));
    for (const { name, isGlobal } of platformUnits(5).filter((unit) => !isStateful(unit.name))) {
      const options = isGlobal ? [{ section: 'X-Fleet', name: 'Global', value: 'true' }] : [];
      harness.world.cluster.units.set(name, { desiredState: 'launched', options });
    }
  });
  afterEach(() => harness.dispose());

  it('Repair Cluster does not install database and store on a stateless platform', async () => {
    const { units } = harness.world.cluster;
    const before = [...units.keys()];

    assert.deepEqual(await operator.repairs.restore(id, context()), { missing: [], left: [] });
    units.delete('deis-router@2.service');
    const { missing, left } = await operator.repairs.restore(id, context());

    assert.deepEqual(missing, []);
    assert.match(left.join(), /^deis-router@2\.service was destroyed\. Run "deisctl install router@2"/);
    assert.deepEqual([...units.keys(), 'deis-router@2.service'].toSorted(), before.toSorted());
  });

  it('Repair Cluster starts a stopped unit of a stateless platform', async () => {
    const logger = harness.world.cluster.units.get('deis-logger.service') ?? assert.fail('no unit');
    logger.desiredState = 'loaded';

    const { missing } = await operator.repairs.restore(id, context());

    assert.deepEqual(missing, ['deis-logger.service, which was stopped']);
    assert.equal(harness.world.cluster.units.get('deis-logger.service')?.desiredState, 'launched');
  });
});

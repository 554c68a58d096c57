import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { clusterTag } from '../../../../src/core/model/cluster/cluster';
import { context, Harness, OWN_KEY } from '../../fakes/harness';
import { SPEC } from '../../../samples';

const BARE = { ...SPEC, installPlatform: false, openPorts: false };

describe('Deleted tag', () => {
  let harness: Harness;
  beforeEach(async () => {
    harness = await Harness.create();
  });
  afterEach(() => harness.dispose());

  it('Resume Setup creates a deleted tag again and adds it to the droplets and the firewall', async () => {
    const { operator } = await harness.open();
    const { id } = await operator.clusters.create(BARE, context(), OWN_KEY);
    const { cloud } = harness.world;
    await cloud.api.deleteTag(clusterTag(id));

    await operator.clusters.resume(id, context());

    const tags = [clusterTag(id)];
    assert.deepEqual(
      cloud.droplets.map((droplet) => droplet.tags),
      [tags, tags, tags, tags, tags],
    );
    assert.deepEqual(
      cloud.firewalls.map((firewall) => firewall.tags),
      [tags],
    );
    assert.equal(cloud.count('createMachines'), 1);
  });
});

import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { context, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';
import { SPEC } from '../../../../../samples';

describe('Check of the open ports', () => {
  let harness: Harness;
  beforeEach(async () => (harness = await Harness.create()));
  afterEach(() => harness.dispose());

  it('New firewall rules get time to take effect', async () => {
    const { cloud, clock } = harness.world;
    cloud.onCall = (method) => {
      harness.world.rulesCountFrom =
        method === 'addFirewallRules' ? clock.now() + 20_000 : harness.world.rulesCountFrom;
    };
    const { operator } = await harness.open();

    const cluster = await operator.clusters.create(SPEC, context(), OWN_KEY);

    assert.equal(cluster.problem, undefined);
  });

  it('Open ports that do not answer are reported without failing the create', async () => {
    harness.world.silent.add('deis-4:80');
    const { operator } = await harness.open();

    const cluster = await operator.clusters.create(SPEC, context(), OWN_KEY);

    assert.match(cluster.problem ?? '', /deis-4 does not answer from the Internet on port 80/);
    assert.ok(cluster.steps.every(({ state }) => state === 'done'));
  });

  it('A node without a router needs no web ports', async () => {
    harness.world.silent.add('deis-4:80');
    harness.world.cluster.routers = 3;
    const { operator } = await harness.open();

    const cluster = await operator.clusters.create({ ...SPEC, routerMeshSize: 3 }, context(), OWN_KEY);

    assert.equal(cluster.problem, undefined);
  });
});

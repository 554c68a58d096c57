import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../../../src/core/model/errors';
import { context, Harness, OWN_KEY } from '../../../../../unit/fakes/harness';
import { SPEC } from '../../../../../samples';

const DEBIAN = { ...SPEC, image: 'debian-13-x64', bootstrap: 'static' } as const;

describe('Setup of Debian nodes', () => {
  let harness: Harness;
  beforeEach(async () => {
    harness = await Harness.create();
  });
  afterEach(() => harness.dispose());

  it('The progress shows the stage of each node, and the setup continues when all are ready', async () => {
    const { operator } = await harness.open();
    const { cluster } = harness.world;
    cluster.stages.set('deis-2', ['fetching docker', 'fetching docker', 'ready']);
    cluster.stages.set('deis-4', ['booting once more', '', 'fetching docker', 'ready']);
    const progress = context();

    const { steps } = await operator.clusters.create(DEBIAN, progress, OWN_KEY);

    assert.ok(steps.every(({ state }) => state === 'done'));
    assert.ok(
      progress.reports.some((report) => /[34] of 5 ready; .*fetching docker: deis-(?:2|4)/.test(report)),
      progress.reports.join('\n'),
    );
  });

  it('A failed node setup is reported at once with its reason, and Resume Setup starts it again', async () => {
    const { operator } = await harness.open();
    const { clock, cluster } = harness.world;
    cluster.stages.set('deis-3', ['fetching fleet', 'failed: https://example.org/fleet.tgz cannot be downloaded', '']);
    const before = clock.now();

    await assert.rejects(operator.clusters.create(DEBIAN, context(), OWN_KEY), (error: unknown) => {
      assert.ok(ClusterError.is(error));
      assert.match(error.message, /deis-3 failed: https:\/\/example\.org\/fleet\.tgz cannot be downloaded\./);
      return error.remedy === 'resumeSetup';
    });
    assert.ok(clock.now() - before < 2 * 60_000);

    const id = operator.snapshots()[0]?.id ?? '';
    const { steps } = await operator.clusters.resume(id, context());
    assert.ok(steps.every(({ state }) => state === 'done'));
  });

  it('All nodes get the same checksum of the fleet archive, also after Resume Setup', async () => {
    const { operator } = await harness.open();
    const { cloud } = harness.world;
    cloud.fail('createMachines', 'cloudRefused');
    await assert.rejects(operator.clusters.create(DEBIAN, context(), OWN_KEY));
    const id = operator.snapshots()[0]?.id ?? '';
    const { fleetSha256 = '' } = await harness.journal(id);
    harness.world.provider.outside.sha256 = () => Promise.reject(new Error('asked again'));

    await operator.clusters.resume(id, context());

    assert.match(fleetSha256, /^[0-9a-f]{64}$/);
    assert.ok(cloud.droplets.every(({ userData }) => userData.includes(`fleet ${fleetSha256} https://`)));
  });
});

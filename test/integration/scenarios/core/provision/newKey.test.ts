import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ClusterError } from '../../../../../src/core/model/errors';
import type { Operator } from '../../../../../src/core/operator';
import { onMessage } from '../../../../onMessage';
import { SPEC } from '../../../../samples';
import { context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';

const BARE = { ...SPEC, instances: 3, installPlatform: false };

describe('An account that needs time to know a new SSH key', () => {
  let harness: Harness;
  let operator: Operator;
  let id = '';
  beforeEach(async () => {
    harness = await Harness.create();
    ({ operator } = await harness.open());
  });
  afterEach(() => harness.dispose());

  const count = (method: string): number => harness.world.cloud.calls.filter((each) => each === method).length;
  const create = (given = context()) =>
    operator.clusters.create(BARE, { ...given, onCreated: (created) => void (id = created) }, OWN_KEY);

  async function cancelWhileWaiting(): Promise<void> {
    const cancel = new AbortController();
    const report = onMessage((message) => message.includes('knows the new SSH key') && cancel.abort());
    await assert.rejects(create({ ...context(cancel), report }), { name: 'AbortError' });
  }

  it('The setup waits, uploads the key once, and creates each droplet once', async () => {
    const { cloud } = harness.world;
    cloud.keyDelay = { readMs: 100_000, useMs: 119_000 };

    await create();

    assert.deepEqual([count('createSshKey'), cloud.keys.length, cloud.droplets.length], [1, 1, 3]);
    assert.ok(count('createMachines') > 1);
  });

  it('A key whose upload had no reply is waited for, and Destroy Cluster deletes it', async () => {
    const { cloud } = harness.world;
    cloud.keyDelay = { readMs: 30_000, useMs: 30_000 };
    cloud.fail('createSshKey', 'outcomeUnknown', { isAfterEffect: true });

    await create();
    await operator.clusters.destroy(id, context());

    assert.deepEqual(cloud.keys, []);
  });

  it('Destroy Cluster deletes a key that the account did not show yet at the cancel', async () => {
    harness.world.cloud.keyDelay = { readMs: 60_000, useMs: 60_000 };
    await cancelWhileWaiting();

    await operator.clusters.destroy(id, context());

    assert.deepEqual(harness.world.cloud.keys, []);
  });

  for (const [what, keyDelay] of Object.entries({
    shows: { readMs: 200_000, useMs: 0 },
    accepts: { readMs: 0, useMs: 200_000 },
  })) {
    it(`The setup stops if the account ${what} no key after two minutes, and Resume Setup continues`, async () => {
      const { cloud, clock } = harness.world;
      cloud.keyDelay = keyDelay;
      const start = clock.now();

      await assert.rejects(create(), (error) => ClusterError.is(error) && error.remedy === 'resumeSetup');
      assert.ok(clock.now() - start >= 120_000 && cloud.droplets.length === 0);

      await operator.clusters.resume(id, context());
      assert.deepEqual([cloud.keys.length, cloud.droplets.length], [1, 3]);
    });
  }

  it('Another refusal of the droplets is not repeated', async () => {
    harness.world.cloud.fail('createMachines', 'cloudRefused');

    await assert.rejects(create(), { code: 'cloudRefused' });

    assert.equal(count('createMachines'), 1);
  });
});

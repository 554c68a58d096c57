import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, it } from 'node:test';
import type { Operator } from '../../../../../src/core/operator';
import type { FakeCloud } from '../../../../unit/fakes/fakeCloud';
import { code, context, Harness, OWN_KEY } from '../../../../unit/fakes/harness';
import { SPEC } from '../../../../samples';

const BARE = { ...SPEC, installPlatform: false, openPorts: false };
const ALWAYS = { times: 1_000 };

describe('Failed destroy', () => {
  let harness: Harness;
  let cloud: FakeCloud;
  let operator: Operator;
  let id: string;
  beforeEach(async () => {
    harness = await Harness.create();
    cloud = harness.world.cloud;
    ({ operator } = await harness.open());
    ({ id } = await operator.clusters.create(BARE, context(), OWN_KEY));
  });
  afterEach(() => harness.dispose());

  const shown = (of = operator): unknown => of.snapshots().map(({ steps, problem }) => ({ steps, problem }));

  const causes: readonly (readonly [cause: string, arrange: (cancel: AbortController) => void])[] = [
    ['the token has expired', () => cloud.fail('getAccount', 'tokenRejected', ALWAYS)],
    ['the token expires after the first request', () => cloud.fail('deleteMachine', 'tokenRejected', ALWAYS)],
    ['the token may not delete', () => cloud.fail('deleteMachine', 'tokenForbidden', ALWAYS)],
    ['the API answers 503 to every list', () => cloud.fail('listMachinesByTag', 'cloudUnavailable', ALWAYS)],
    ['the API answers 503 to every delete', () => cloud.fail('deleteMachine', 'cloudUnavailable', ALWAYS)],
    [
      'it is cancelled while the API answers 503',
      (cancel) => {
        cloud.fail('deleteMachine', 'cloudUnavailable', ALWAYS);
        cloud.onCall = () => {
          if (cloud.count('deleteMachine') > 5) cancel.abort();
        };
      },
    ],
    [
      'it is cancelled at once',
      (cancel) =>
        (cloud.onCall = (method) => {
          if (method === 'listMachinesByTag') cancel.abort();
        }),
    ],
  ];
  for (const [cause, arrange] of causes) {
    it(`A destroy that deletes nothing, because ${cause}, does not change the cluster`, async () => {
      const before = [shown(), await harness.journal(id)];
      const cancel = new AbortController();
      arrange(cancel);

      await assert.rejects(operator.clusters.destroy(id, context(cancel)));

      assert.deepEqual([shown(), await harness.journal(id)], before);
      assert.equal(cloud.droplets.length, 5);
    });
  }

  it('A destroy that deletes nothing does not change a cluster that had lost a droplet and its firewall before', async () => {
    cloud.droplets.pop();
    cloud.firewalls = [];
    const before = [shown(), await harness.journal(id)];
    cloud.fail('deleteMachine', 'cloudUnavailable', ALWAYS);

    await assert.rejects(operator.clusters.destroy(id, context()));

    assert.deepEqual([shown(), await harness.journal(id)], before);
  });

  it('A refusal names only its droplet, although the account still lists the deleted ones', async () => {
    const listed = [...cloud.droplets];
    cloud.fail('deleteMachine', 'tokenForbidden');
    cloud.onCall = (method) => {
      if (method !== 'deleteMachine') cloud.droplets = [...listed];
    };

    await assert.rejects(operator.clusters.destroy(id, context()), {
      message: /^deis-\d could not be deleted.* is still billed/,
    });
  });

  it('A cluster may be partly deleted when the account does not answer after a delete call', async () => {
    cloud.fail('deleteMachine', 'cloudUnavailable', ALWAYS);
    cloud.onCall = () => {
      if (cloud.count('deleteMachine') === 5) cloud.fail('getMachine', 'cloudUnavailable', ALWAYS);
    };

    await assert.rejects(operator.clusters.destroy(id, context()));

    assert.match(operator.snapshots()[0]?.problem ?? '', / may be partly deleted\. Run Destroy Cluster again/);
  });

  it('A cluster without droplets stays partly deleted when a second destroy fails as well', async () => {
    cloud.fail('deleteFirewall', 'tokenForbidden', ALWAYS);

    for (const attempt of ['first', 'second']) {
      await assert.rejects(operator.clusters.destroy(id, context()), code('tokenForbidden'));
      assert.match(operator.snapshots()[0]?.problem ?? '', /partly deleted/, attempt);
    }
    await assert.rejects(operator.clusters.resume(id, context()), /partly deleted/);
  });

  it('After a destroy that is cancelled with one droplet left, the cluster is partly deleted', async () => {
    const cancel = new AbortController();
    cloud.undeletable.add('deis-2');
    cloud.onCall = (method) => {
      if (method === 'listMachinesByTag' && cloud.droplets.length === 1) cancel.abort();
    };

    await assert.rejects(operator.clusters.destroy(id, context(cancel)));

    const [cluster] = operator.snapshots();
    assert.equal(cluster?.problem, 'This cluster is partly deleted. Run Destroy Cluster again to finish.');
    assert.deepEqual(cluster.steps, []);
    await assert.rejects(operator.clusters.resume(id, context()), code('invalidInput'));
  });

  it('A destroy whose window is killed before the first delete call does not change the cluster', async () => {
    const before = shown();
    const journal = await harness.journal(id);
    const steps = [{ id: 'deleteDroplets', title: 'Delete the droplets', state: 'running' }];
    await writeFile(harness.fileOf(id), JSON.stringify({ ...journal, steps, beforeDestroy: { steps: journal.steps } }));

    assert.deepEqual(shown((await harness.open()).operator), before);
  });

  it('Resume Setup restores a complete cluster that an earlier version has marked as half destroyed', async () => {
    const problem = 'The cluster is half destroyed. The token was refused.';
    await writeFile(
      harness.fileOf(id),
      JSON.stringify({ ...(await harness.journal(id)), isDestroying: true, steps: [], problem }),
    );
    const window = await harness.open();

    const { steps, problem: left } = await window.operator.clusters.resume(id, context());

    assert.equal(left, undefined);
    assert.ok(steps.length > 5 && steps.every(({ state }) => state === 'done'));
    assert.equal(cloud.count('createMachines'), 1);
  });

  it('Repair Cluster accepts four healthy nodes that an earlier version has marked as partly deleted', async () => {
    const mark = async (): Promise<void> => {
      const journal = await harness.journal(id);
      await writeFile(harness.fileOf(id), JSON.stringify({ ...journal, isDestroying: true, steps: [] }));
    };
    cloud.droplets.pop();
    await mark();

    await operator.repairs.find(id, context());
    assert.equal((await harness.journal(id)).isDestroying, false);

    cloud.droplets.splice(2);
    await mark();
    await assert.rejects(operator.repairs.find(id, context()), /partly deleted/);
  });
});

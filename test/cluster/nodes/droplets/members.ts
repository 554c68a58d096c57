/** Replace Node, Add Node and Remove Node. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { TestContext } from 'node:test';
import type { OperationContext } from '../../../../src/core/model/cluster/requests';
import { deletingData, waitForDatabase } from '../../rig/database';
import { eventuallyInCloud } from '../../rig/eventually';
import { context } from '../../rig/window';
import { assertFormed } from '../../setup/formed';
import { readNames } from '../shell';
import { assertKnowsDroplets, deleteDroplet, findNode, OWNER, type Ocean } from './ocean';
import { assignAddress } from './reservedIp';

const ADDED = 'ocean-4';

export async function replaceFromTwoComputers(ocean: Ocean, t: TestContext): Promise<void> {
  const { operator, id, rig } = ocean;
  const second = await ocean.importAs('bob', t);
  const { name, instanceId } = await findNode(ocean, (await waitForDatabase(ocean)).primary);
  await assignAddress(ocean, instanceId);

  await t.test('both have the same list for production', async () => {
    await second.operator.production.change(id, { dismiss: 'drill' }, context);
    for (const computer of [second, ocean]) {
      const { production } = await computer.look();
      assert.deepEqual(production?.dismissed, ['drill']);
      assert.deepEqual(new Set(production.accessNodes), new Set(rig.machines.keys()));
    }
  });

  await t.test('the second is refused while the first works', async () => {
    const begun = new AbortController();
    const cancel = new AbortController();
    const report: OperationContext['report'] = (_step, _done, { stepId } = {}) => {
      if (stepId === `${name}.leaveSwarm`) begun.abort();
      // The new droplet exists, and has no agent yet.
      if (stepId === `${name}.base`) cancel.abort();
    };
    const replacing = operator.members.replace(id, name, { signal: cancel.signal, report });
    const cancelled = assert.rejects(replacing, { name: 'AbortError' });
    await Promise.race([once(begun.signal, 'abort'), cancelled]);
    const busy = new RegExp(String.raw`busy: \S+@\S* is running Replace Node for ${name}`);
    try {
      await assert.rejects(second.operator.members.replace(id, name, context), busy);
      await assert.rejects(second.operator.clusters.destroy(id, deletingData), busy);
    } finally {
      await cancelled;
    }
  });

  await t.test('the second finishes what the first has cancelled, and creates no further droplet', async () => {
    const droplets = [...rig.machines.keys()];
    assert.ok(!droplets.includes(instanceId), 'The old droplet still exists.');

    await second.operator.clusters.resume(id, context);

    const names = await readNames(second);
    await eventuallyInCloud(() => assertFormed(ocean, names), 60_000);
    assert.deepEqual([...rig.machines.keys()], droplets);
    for (const user of [OWNER, 'bob']) await assertKnowsDroplets(ocean, user);
    assert.equal((await ocean.api.listSshKeys()).length, 1);
  });
}

export async function addNode(ocean: Ocean): Promise<void> {
  const { operator, id } = ocean;
  assert.equal((await operator.members.add(id, context)).node, ADDED);
  await assertKnowsDroplets(ocean, OWNER);
}

/** Right after its death the node still counts as living, so the change begins to drain it. */
export async function removeDeletedNode(ocean: Ocean): Promise<void> {
  const { operator, id } = ocean;
  if (!(await readNames(ocean)).includes(ADDED)) await addNode(ocean);
  await deleteDroplet(ocean, (await findNode(ocean, ADDED)).instanceId);

  await operator.members.remove(id, ADDED, context);

  await assertKnowsDroplets(ocean, OWNER);
  assert.deepEqual((await operator.repairs.find(id, context)).missing, []);
}
